/**
 * Counts the requests to this API server, for `/metrics`. Each request finds the series of its labels without creating
 * texts or objects, because this code runs for every request.
 *
 * A series exists only for a resource and a subresource that are served, as in kube-apiserver. So clients cannot fill
 * the memory with requests for other names. Series of deleted custom resources are removed.
 * Models apiserver pkg/endpoints/metrics/metrics.go MonitorRequest and RecordLongRunning @ v1.36.
 */

import { isRead } from '../../../../kubernetes/client/retry.ts';
import { subresourceOf } from '../../../../kubernetes/kinds/registry.ts';
import type { ApiRequest, ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Catalog } from '../../objects/catalog/catalog.ts';
import { Peak } from './peak.ts';
import { type RequestLabels, Series } from './series.ts';

/** A watch or a session. It is counted when it ends. */
export interface OpenRequest {
  /** Counts events that were sent to the client of a watch. */
  sent(events: number): void;
  /** Must be called exactly once. */
  ended(code: number): void;
}

const verbs: Readonly<Record<ResourceRequest['verb'], string>> = {
  create: 'POST',
  delete: 'DELETE',
  deletecollection: 'DELETE',
  get: 'GET',
  list: 'LIST',
  options: 'other',
  patch: 'PATCH',
  update: 'PUT',
  watch: 'WATCH',
};

/** The subresources whose requests all have the verb CONNECT. */
const connections: ReadonlySet<string> = new Set(['log', 'exec', 'portforward', 'attach', 'proxy']);

/** The counted paths without a resource, with their component. */
const paths: readonly (readonly [string, string])[] = [
  ['/api', 'apiserver'],
  ['/apis', 'apiserver'],
  ['/healthz', ''],
  ['/livez', ''],
  ['/readyz', ''],
];

export class RequestMetrics {
  readonly #catalog: Catalog;
  readonly #nowMs: () => number;
  readonly #byResource = new Map<string, Series[]>();
  readonly #byPath: ReadonlyMap<string, Series> = new Map(
    paths.map(([path, component]) => [path, new Series({ ...noResource, subresource: path, component })]),
  );
  /** The epoch of the catalog when series were last removed. */
  #epoch = 0;
  readonly #reads = new Peak();
  readonly #writes = new Peak();

  /** `nowMs` returns the time of the input that is being handled. */
  constructor(catalog: Catalog, nowMs: () => number) {
    this.#catalog = catalog;
    this.#nowMs = nowMs;
  }

  /** Returns all series. Some may have no requests yet. */
  all(): readonly Series[] {
    return [...this.#byPath.values(), ...[...this.#byResource.values()].flat()];
  }

  /** Returns the highest numbers of reads and writes in progress in the last second. */
  inflight(): { readonly reads: number; readonly writes: number } {
    const nowMs = this.#nowMs();
    return { reads: this.#reads.at(nowMs), writes: this.#writes.at(nowMs) };
  }

  /** Counts a request as being in progress. Watches and sessions do not count, as in kube-apiserver. */
  began(api: ApiRequest): void {
    this.#inProgress(api).add(1, this.#nowMs());
  }

  /**
   * Counts the end of a request that `began` at `sinceMs`. `code` is null if the client has disconnected before the
   * response.
   */
  ended(api: ApiRequest, sinceMs: number, code: number | null): void {
    this.#inProgress(api).add(-1, this.#nowMs());
    if (code !== null) this.replied(api, sinceMs, code);
  }

  /** Counts a request by its response. */
  replied(api: ApiRequest, sinceMs: number, code: number): void {
    this.#seriesOf(api)?.count(code, (this.#nowMs() - sinceMs) / 1000);
  }

  /** Counts a watch or a session as open. */
  opened(api: ResourceRequest, sinceMs: number): OpenRequest {
    const series = this.#seriesOf(api);
    if (series === undefined) return uncounted;
    series.open += 1;
    return {
      sent: (events) => {
        series.events += events;
      },
      ended: (code) => {
        series.open -= 1;
        series.count(code, (this.#nowMs() - sinceMs) / 1000);
      },
    };
  }

  #inProgress(api: ApiRequest): Peak {
    return isRead(api) ? this.#reads : this.#writes;
  }

  /** Returns the series of a request; undefined if requests of this kind are not counted. */
  #seriesOf(api: ApiRequest): Series | undefined {
    if (api.type === 'nonResource') return this.#byPath.get(api.path);
    const verb = verbOf(api);
    const scope = scopeOf(api);
    const dryRun = dryRunOf(api, verb);
    for (const series of this.#byResource.get(api.resource) ?? []) {
      const { labels } = series;
      if (
        labels.verb === verb &&
        labels.scope === scope &&
        labels.dryRun === dryRun &&
        labels.subresource === api.subresource &&
        labels.group === api.group &&
        labels.version === api.version
      ) {
        return series;
      }
    }
    return this.#add(api, verb, scope, dryRun);
  }

  #add(api: ResourceRequest, verb: string, scope: string, dryRun: string): Series | undefined {
    const { group, version, resource, subresource } = api;
    const served = this.#catalog.served(api);
    if (served === undefined) return undefined;
    if (subresource !== '' && subresourceOf(served.info, subresource) === undefined) return undefined;
    this.#removeOld();
    const labels = { verb, dryRun, group, version, resource, subresource, scope, component: 'apiserver' };
    const series = new Series(labels);
    this.#byResource.set(resource, [...(this.#byResource.get(resource) ?? []), series]);
    return series;
  }

  /** Removes the series of resources that are no longer served. */
  #removeOld(): void {
    if (this.#epoch === this.#catalog.epoch) return;
    this.#epoch = this.#catalog.epoch;
    for (const [resource, all] of this.#byResource) {
      const left = all.filter(({ labels }) => this.#catalog.served(labels) !== undefined);
      if (left.length === 0) this.#byResource.delete(resource);
      else this.#byResource.set(resource, left);
    }
  }
}

const noResource: RequestLabels = {
  verb: 'GET',
  dryRun: '',
  group: '',
  version: '',
  resource: '',
  subresource: '',
  scope: '',
  component: '',
};

const uncounted: OpenRequest = { sent: () => undefined, ended: () => undefined };

function verbOf({ verb, subresource, body }: ResourceRequest): string {
  if (subresource !== '' && connections.has(subresource)) return 'CONNECT';
  return body?.patch === 'apply' ? 'APPLY' : verbs[verb];
}

function scopeOf({ verb, namespace, name }: ResourceRequest): string {
  if (name !== '' || verb === 'create') return 'resource';
  return namespace === '' ? 'cluster' : 'namespace';
}

/** Open requests have no dry run, so `apiserver_longrunning_requests` does not need this label. */
function dryRunOf({ parameters }: ResourceRequest, verb: string): string {
  const { dryRun } = parameters;
  if (dryRun === undefined || verb === 'WATCH' || verb === 'CONNECT') return '';
  return dryRun === 'All' ? 'All' : 'invalid';
}
