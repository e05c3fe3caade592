/**
 * Everything that the replicas of a program ask their cluster passes here. The gate recognizes each request, and makes
 * the faults of the run happen: those at a request, dropped watch events, a stale cache, and a replica that is cut off.
 */

import { buffer } from 'node:stream/consumers';
import { utf8Text } from '../../../src/base/bytes.ts';
import { forbiddenField } from '../../../src/kubernetes/api/field-error.ts';
import { isJsonObject, type JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { readJson } from '../../../src/kubernetes/api/json/json-text.ts';
import type { Query } from '../../../src/kubernetes/api/request.ts';
import { StatusError } from '../../../src/kubernetes/api/status.ts';
import { expired, invalidObject } from '../../../src/kubernetes/api/status-errors.ts';
import { parseTarget } from '../../../src/kubernetes/http/path.ts';
import { flagOf, valueOf } from '../../../src/kubernetes/http/query.ts';
import type { Lease } from '../../../src/kubernetes/kinds/lease/strategy.ts';
import type { Election } from '../../../src/tools/lab/programs/election.ts';
import {
  describeRequest,
  type InjectionPoint,
  isWrite,
  PointCounter,
  type ProgramRequest,
  pointText,
  requestText,
} from '../../../src/tools/lab/programs/injection-point.ts';
import { isRestless, lagOf, metadataOf, type ObjectHistory } from '../../../src/tools/lab/programs/object-history.ts';
import type { ProgramFault } from '../../../src/tools/lab/programs/program-fault.ts';
import type { Trace, TraceEntry } from '../../../src/tools/lab/programs/trace.ts';
import type { ProxiedExchange } from './proxied-exchange.ts';

export type RequestFault = Extract<ProgramFault, { readonly point: InjectionPoint }>;

/** What is wrong between the replicas and the cluster. Replicas have numbers from 1. */
export interface Disruptions {
  /** The resources whose watch events are dropped. */
  readonly dropped: readonly string[];
  /** The cache of an API server that is behind. Without a resource, all are stale. */
  readonly stale: { readonly revision: number; readonly resource: string | null } | null;
  /** A replica whose writes wait, except for those of Leases and Events. */
  readonly delayed: number | null;
  /** A replica whose requests and watch events wait. */
  readonly cutOff: number | null;
}

export interface GateOptions {
  readonly history: ObjectHistory;
  readonly trace: Trace;
  /** Null for a single replica. */
  readonly election: Election | null;
  readonly faults: readonly RequestFault[];
  readonly nowMs: () => number;
  /** Is called at each request that shows that a replica is at work, or that it waits for a Lease. */
  readonly onRequest: (replica: number, request: ProgramRequest) => void;
  /** Is called when the cluster has accepted a write. */
  readonly onWritten: (replica: number) => void;
  /** Is called when the request of a fault has come, before or after the cluster gets it. */
  readonly onFault: (fault: RequestFault, replica: number) => Promise<void>;
}

/** A request for a resource. */
interface Call {
  readonly exchange: ProxiedExchange;
  readonly replica: number;
  readonly request: ProgramRequest;
  readonly query: Query;
}

export class ProgramGate {
  /** The requests that have changed something. */
  readonly writes: InjectionPoint[] = [];
  readonly watched = new Set<string>();
  /** The leases that the program has asked for, as `namespace/name`, and whether it has written them. */
  readonly leases = new Map<string, boolean>();
  readonly #options: GateOptions;
  readonly #counter = new PointCounter();
  readonly #watches = new Set<Call>();
  /** Resources whose changes the program has missed. It has to list them before it can watch them again. */
  readonly #missed = new Set<string>();
  /** The requests that wait. */
  readonly #waiting: (() => void)[] = [];
  #disruptions: Disruptions = { dropped: [], stale: null, delayed: null, cutOff: null };

  constructor(options: GateOptions) {
    this.#options = options;
  }

  /** Whether the program still has to list a resource whose changes it has missed. */
  get isBehind(): boolean {
    return this.#missed.size > 0;
  }

  get disruptions(): Disruptions {
    return this.#disruptions;
  }

  /** Begins or ends disruptions. After dropped events, the program has to list their resource. */
  disrupt(change: Partial<Disruptions>): void {
    const ended = new Set(this.#disruptions.dropped.filter((resource) => change.dropped?.includes(resource) === false));
    this.#disruptions = { ...this.#disruptions, ...change };
    for (const watch of this.#watches) {
      if (ended.has(watch.request.resource)) {
        this.#missed.add(watch.request.resource);
        watch.exchange.end();
      } else watch.exchange.hold(this.#isHeld(watch));
    }
    for (const proceed of this.#waiting.splice(0)) proceed();
  }

  /** Forwards a request or answers it. Rejects if a connection breaks. */
  async take(exchange: ProxiedExchange, replica: number): Promise<void> {
    const parsed = parsedTargetOf(exchange);
    if (parsed === null || parsed.info.type === 'nonResource') return this.#pass({ exchange, replica });
    const { info, query } = parsed;
    const body = { encoding: exchange.contentType, bytes: exchange.body };
    const request = { step: this.#options.history.step, ...describeRequest(info, body) };
    const { verb, resource } = request;
    const call: Call = { exchange, replica, request, query };
    if (resource === 'leases') return this.#lease(call);
    // Reviews ask who a user is and what it may do. Even a former leader records an event, which says that it stops.
    if (resource === 'events' || resource.endsWith('reviews')) return this.#pass(call);
    const isWork = !isRestless(info.resource);
    if (isWork && verb !== 'get') this.#options.onRequest(replica, request);
    if (isWrite(request)) return this.#write(call, isWork ? this.#counter.next(request) : null);
    if (verb === 'watch') return this.#watch(call);
    return isWork && verb === 'list' ? this.#list(call) : this.#pass(call);
  }

  async #pass(call: Pick<Call, 'exchange' | 'replica'>): Promise<void> {
    await this.#untilConnected(call);
    call.exchange.pass(await call.exchange.send());
  }

  /** Waits while a request is held up. Rejects if the replica has given it up by then. */
  async #untilConnected({ exchange, replica }: Pick<Call, 'exchange' | 'replica'>, isWork = false): Promise<void> {
    const isHeld = (): boolean =>
      this.#disruptions.cutOff === replica || (isWork && this.#disruptions.delayed === replica);
    if (!isHeld()) return;
    while (isHeld()) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (exchange.isAbandoned) throw Object.assign(new Error('the program has gone'), { code: 'ECONNRESET' });
  }

  /** `point` is null for the writes of restless resources. */
  async #write(call: Call, point: InjectionPoint | null): Promise<void> {
    const { exchange, replica, request } = call;
    const { history, election, faults, nowMs, onFault, onWritten } = this.#options;
    const entry = this.#trace(call);
    const sent = election?.writeBegun(replica, requestText(request), nowMs());
    const fault = faults.find((each) => point !== null && pointText(each.point) === pointText(point));
    if (fault?.type === 'crashBefore') return onFault(fault, replica);
    if (fault?.type === 'failover') await onFault(fault, replica);
    const { cutOff, delayed } = this.#disruptions;
    entry.annotation = cutOff === replica || delayed === replica ? 'held up' : '';
    await this.#untilConnected(call, true);
    sent?.(nowMs());
    const outcome = entry.annotation === '' ? entry : this.#trace(call, ' arrives');
    const { revision } = history;
    const answer = await exchange.send();
    const body = await buffer(answer);
    const { statusCode = 0, statusMessage = '' } = answer;
    if (statusCode >= 400) outcome.annotation = `${statusCode} ${statusMessage}`.trim();
    else if (point !== null && hasChanged(request, parsedBody(body), revision)) this.writes.push(point);
    else outcome.isIdle = outcome === entry && (election?.deadlineMs(replica) ?? null) === null;
    if (statusCode < 400) onWritten(replica);
    if (fault === undefined || fault.type === 'failover') return exchange.answer(answer, body);
    await onFault(fault, replica);
    exchange.cut();
  }

  async #lease(call: Call): Promise<void> {
    const { exchange, replica, request } = call;
    const { election, trace, nowMs, onRequest } = this.#options;
    const { object: lease, verb } = request;
    election?.asked(replica, lease);
    onRequest(replica, request);
    if (verb === 'get' && !this.leases.has(lease)) this.leases.set(lease, false);
    if (verb === 'watch') return this.#watch(call);
    if (!isWrite(request)) return this.#pass(call);
    await this.#untilConnected(call);
    // Clients that prefer protobuf accept JSON, too.
    const answer = await exchange.send(exchange.target, { accept: 'application/json' });
    const body = await buffer(answer);
    if ((answer.statusCode ?? 500) < 400) {
      this.leases.set(lease, true);
      const { spec = {} } = (verb === 'delete' ? {} : parsedBody(body)) as Pick<Lease, 'spec'>;
      const record = { holder: spec.holderIdentity ?? '', durationMs: (spec.leaseDurationSeconds ?? 15) * 1_000 };
      const former = election?.leader;
      election?.leaseWritten(replica, lease, record, nowMs());
      if (former !== replica && election?.leader === replica) trace.note(`replica ${replica} holds the Lease ${lease}`);
    }
    exchange.answer(answer, body);
  }

  async #list(call: Call): Promise<void> {
    const { exchange, request, query } = call;
    const { history } = this.#options;
    await this.#untilConnected(call);
    const entry = this.#trace(call);
    const stale = this.#staleRevision(request.resource);
    const isStale = stale !== null && allowsOldState(query, stale);
    if (isStale) {
      const lag = lagOf(history.at(stale, request.resource), history.at(Number.POSITIVE_INFINITY, request.resource));
      if (lag.length > 0) entry.annotation = `old, ${lag.join(', ')}`;
    }
    const answer = await exchange.send(isStale ? targetAt(exchange.target, stale) : exchange.target);
    if (!isStale) this.#missed.delete(request.resource);
    exchange.pass(answer);
  }

  async #watch(call: Call): Promise<void> {
    const { exchange, request, query } = call;
    await this.#untilConnected(call);
    if (!isRestless(request.resource)) this.watched.add(request.resource);
    // Many clusters do not have this feature. Without it, clients list first, also from a stale cache.
    if (flagOf(query, 'sendInitialEvents')) return exchange.refuse(noInitialEvents());
    if (this.#missed.has(request.resource)) return exchange.refuse(expired('too old resource version'));
    const answer = await exchange.send();
    this.#watches.add(call);
    exchange.onEnd(() => this.#watches.delete(call));
    exchange.hold(this.#isHeld(call));
    exchange.pass(answer);
  }

  #isHeld({ replica, request: { resource } }: Call): boolean {
    const { dropped, cutOff } = this.#disruptions;
    if (replica === cutOff || isRestless(resource)) return replica === cutOff;
    return dropped.includes(resource) || this.#staleRevision(resource) !== null;
  }

  /** Returns the revision of the stale cache of a resource, or null if it is current. */
  #staleRevision(resource: string): number | null {
    const { stale } = this.#disruptions;
    return stale !== null && (stale.resource ?? resource) === resource ? stale.revision : null;
  }

  #trace({ replica, request }: Call, suffix = ''): TraceEntry {
    const { trace, election } = this.#options;
    return trace.request(`${election === null ? '' : `replica ${replica}: `}${requestText(request)}${suffix}`);
  }
}

function parsedTargetOf({ method, target }: ProxiedExchange): ReturnType<typeof parseTarget> | null {
  try {
    return parseTarget(method, target);
  } catch (error) {
    // The API server will refuse it.
    if (error instanceof StatusError) return null;
    throw error;
  }
}

/**
 * Whether an accepted write has changed anything after `revision`. The answer to a deletion has the version from before
 * it, and so has that to the removal of the last finalizer.
 */
function hasChanged({ verb }: ProgramRequest, answer: JsonObject, revision: number): boolean {
  const { items } = answer;
  if (verb.startsWith('delete')) return !Array.isArray(items) || items.length > 0;
  const { resourceVersion = Infinity, deletionTimestamp, deletionGracePeriodSeconds, finalizers } = metadataOf(answer);
  const isFree = !Array.isArray(finalizers) || finalizers.length === 0;
  return (
    Number(resourceVersion) > revision || (deletionTimestamp !== undefined && !deletionGracePeriodSeconds && isFree)
  );
}

/** Whether a list may be answered from a cache with this revision. Without a version, it must be current. */
function allowsOldState(query: Query, revision: number): boolean {
  const version = valueOf(query, 'resourceVersion');
  const isExact = valueOf(query, 'resourceVersionMatch') === 'Exact';
  return version !== '' && !isExact && valueOf(query, 'continue') === '' && Number(version) <= revision;
}

/** Returns the target of a list that shows the state at a revision. */
function targetAt(target: string, revision: number): string {
  const [path = '', query = ''] = target.split('?', 2);
  const parameters = new URLSearchParams(query);
  parameters.set('resourceVersion', String(revision));
  parameters.set('resourceVersionMatch', 'Exact');
  return `${path}?${parameters}`;
}

function noInitialEvents(): StatusError {
  const reason = 'sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled';
  const kind = { group: 'meta.k8s.io', kind: 'ListOptions' };
  return invalidObject(kind, '', [forbiddenField('sendInitialEvents', reason)]);
}

/** Returns the object in an answer. It is empty if the answer is not JSON. */
function parsedBody(body: Uint8Array): JsonObject {
  try {
    const object = readJson(utf8Text(body));
    return isJsonObject(object) ? object : {};
  } catch {
    return {};
  }
}
