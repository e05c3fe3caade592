/**
 * Responds to /livez, /readyz and the older /healthz. Each check also has its own path. The parameter `verbose` lists
 * the checks. Models apiserver pkg/server/healthz/healthz.go.
 */

import { utf8 } from '../../../../base/bytes.ts';
import { hasShortcut } from '../../../../base/shortcuts.ts';
import type { Query } from '../../../../kubernetes/api/request.ts';
import { notServed } from '../../../../kubernetes/api/status-errors.ts';
import { hasParameter, valuesOf } from '../../../../kubernetes/http/query.ts';
import type { ApiResponse, ApiServerReadiness } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { StoreRef } from '../../../../store/protocol/store.ts';
import { isStoreHealthy } from '../../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../environment.ts';

interface Check {
  readonly name: string;
  readonly isPassed: (environment: RequestEnvironment) => boolean;
  /** In kube-apiserver, the check sends a request to the store. */
  readonly asksStore?: true;
  /** The reason that the path of the check gives. Default: `not ready`. */
  readonly reason?: string;
}

const ping: Check = { name: 'ping', isPassed: () => true };
const hasStore: Check['isPassed'] = ({ contact, stamp }) => !contact.isSilent(stamp.monotonicMs);
const etcd: Check = { name: 'etcd', isPassed: hasStore, asksStore: true };
/** These pass when the API server has started, whatever becomes of the store afterwards. */
const startChecks: readonly Check[] = [
  { name: 'informer-sync', isPassed: ({ cache }) => cache.isSynced },
  { name: 'poststarthook/bootstrap-objects', isPassed: ({ isBootstrapped }) => isBootstrapped },
  { name: 'poststarthook/rbac/bootstrap-roles', isPassed: ({ hasPermissions }) => hasPermissions },
];
const shutdown: Check = {
  name: 'shutdown',
  isPassed: ({ isShuttingDown }) => !isShuttingDown,
  reason: 'process is shutting down',
};
const roots = ['healthz', 'livez', 'readyz'];

/** An API server is ready if its cache follows a store that has a majority. */
function checksOf({ settings }: RequestEnvironment, root: string): readonly Check[] {
  if (root === 'readyz') return [ping, etcd, { ...etcd, name: 'etcd-readiness' }, ...startChecks, shutdown];
  return hasShortcut(settings, 'lenientHealth') ? [ping] : [ping, etcd];
}

export function isHealthPath(path: string): boolean {
  return /^\/(healthz|livez|readyz)(\/|$)/.test(path);
}

export function readinessOf(environment: RequestEnvironment): ApiServerReadiness {
  const isReady = startChecks.every(({ isPassed }) => isPassed(environment));
  const { contact, replicas, stamp, isShuttingDown } = environment;
  const isInContact = !contact.isLost(stamp.monotonicMs);
  return {
    isReady,
    isAtLeader: replicas.isPreferredLeading,
    hasStore: isInContact,
    ...(isShuttingDown && { isShuttingDown }),
  };
}

/** Responds to a path for which `isHealthPath` is true. Throws StatusError NotFound for an unknown check. */
export function* healthOf(environment: RequestEnvironment, path: string, query: Query): Flow<ApiResponse> {
  const [, root = '', ...rest] = path.split('/');
  const all = checksOf(environment, root);
  const round = new Round(environment, root);
  if (rest.length > 0) {
    const check = all.find(({ name }) => name === rest.join('/'));
    if (check === undefined) throw notServed();
    return (yield* round.passes(check))
      ? plainText(200, 'ok')
      : plainText(500, `internal server error: ${check.reason ?? 'not ready'}\n`);
  }
  const excluded = new Set(valuesOf(query, 'exclude'));
  const lines: string[] = [];
  let isPassed = true;
  for (const check of all) {
    if (excluded.delete(check.name)) lines.push(`[+]${check.name} excluded: ok`);
    else if (yield* round.passes(check)) lines.push(`[+]${check.name} ok`);
    else {
      lines.push(`[-]${check.name} failed: reason withheld`);
      isPassed = false;
    }
  }
  if (excluded.size > 0) {
    const names = [...excluded].sort().map((name) => JSON.stringify(name));
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names.join(',')}`);
  }
  if (isPassed && !hasParameter(query, 'verbose')) return plainText(200, 'ok');
  lines.push(`${root} check ${isPassed ? 'passed' : 'failed'}`);
  return plainText(isPassed ? 200 : 500, `${lines.join('\n')}\n`);
}

/** Responds to `/metrics/slis`. Runs all checks, because usually nobody else does so regularly. */
export function* healthMetrics(environment: RequestEnvironment): Flow<ApiResponse> {
  for (const root of roots) {
    const round = new Round(environment, root);
    for (const check of checksOf(environment, root)) yield* round.passes(check);
  }
  return plainText(200, environment.healthMetrics.page());
}

/**
 * Runs the health checks of one request. They all ask the same store replica, because in kube-apiserver each check has
 * its own round-robin etcd client, and these clients advance in lockstep.
 */
class Round {
  readonly #environment: RequestEnvironment;
  readonly #root: string;
  #replica: StoreRef | undefined;

  constructor(environment: RequestEnvironment, root: string) {
    this.#environment = environment;
    this.#root = root;
  }

  *passes({ name, isPassed, asksStore }: Check): Flow<boolean> {
    const environment = this.#environment;
    const mustAsk = asksStore === true && !hasShortcut(environment.settings, 'lenientHealth');
    if (mustAsk) this.#replica ??= environment.roundRobin?.next(this.#root);
    const result = mustAsk ? yield* isStoreHealthy(environment, this.#replica) : isPassed(environment);
    environment.healthMetrics.note(this.#root, name, result);
    return result;
  }
}

export function plainText(status: number, text: string): ApiResponse {
  return { status, contentType: 'text/plain; charset=utf-8', bytes: utf8(text), warnings: [], headers: {} };
}
