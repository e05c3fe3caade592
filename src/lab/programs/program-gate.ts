/**
 * Everything that the replicas of a program ask their cluster passes here. The gate recognizes each request, and makes
 * the faults of the run happen: those at a request, dropped watch events, a stale cache, and a replica that is cut off.
 */

import { buffer } from 'node:stream/consumers';
import { utf8Text } from '../../base/bytes.ts';
import type { StatusError } from '../../kubernetes/api/status.ts';
import { expired, invalidObject } from '../../kubernetes/api/status-errors.ts';
import { watchListIsOff } from '../../kubernetes/http/options.ts';
import { flagOf } from '../../kubernetes/http/query.ts';
import type { Lease } from '../../kubernetes/kinds/lease/strategy.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import {
  describeRequest,
  exactlyAt,
  type InjectionPoint,
  oldestAllowed,
  PointCounter,
  type ProgramRequest,
  pointText,
  requestText,
} from '../core/programs/injection-point.ts';
import { isRestless } from '../core/programs/object-history.ts';
import type { ProgramFault } from '../core/programs/program-fault.ts';
import type { TraceEntry } from '../core/programs/trace.ts';
import { type Document, documentOf, isWrite } from '../core/replay/messages/api-messages.ts';
import { type ProxiedExchange, refuse } from './proxied-exchange.ts';
import type { Replica } from './replica.ts';
import type { RunContext } from './run-context.ts';

export type FaultAtRequest = Extract<ProgramFault, { readonly point: InjectionPoint }>;

/** Is called when the request of a fault has come, before or after the cluster gets it. */
type OnFault = (fault: FaultAtRequest, replica: Replica) => Promise<void>;

/** A request for a resource. */
interface Call {
  readonly exchange: ProxiedExchange;
  readonly replica: Replica;
  readonly asked: ResourceRequest;
  readonly request: ProgramRequest;
}

/** A program that repeats a request more often is polling. That does not keep the cluster from its rest. */
const repetitionsMax = 3;

export class ProgramGate {
  /** The requests that have changed something. */
  readonly writes: InjectionPoint[] = [];
  /** When the cluster has accepted each write of a leader. */
  readonly leaderWritesMs: number[] = [];
  readonly watched = new Set<string>();
  /** Whether a replica has asked for more than a Lease. */
  hasWorked = false;
  /** Resources whose changes the program has missed. It has to list them before it can watch them again. */
  readonly missed = new Set<string>();
  /** The resources whose watch events are dropped. */
  readonly dropped = new Set<string>();
  /** The cache of an API server that is behind. Without a resource, all are stale. */
  stale: { readonly revision: number; readonly resource: string | null } | null = null;
  /** The number of a replica whose writes wait, except for those of Leases and Events. */
  delayed: number | null = null;
  readonly #context: RunContext;
  readonly #faults: readonly FaultAtRequest[];
  readonly #onFault: OnFault;
  readonly #counter = new PointCounter();
  readonly #watches = new Set<Call>();
  /** The requests that wait. */
  readonly #waiting: (() => void)[] = [];

  constructor(context: RunContext, faults: readonly ProgramFault[], onFault: OnFault) {
    this.#context = context;
    this.#faults = faults.filter((fault) => 'point' in fault);
    this.#onFault = onFault;
  }

  /** Holds back or releases requests and watches. Must be called when a disruption has begun or ended. */
  update(): void {
    for (const watch of this.#watches) watch.exchange.hold(this.#isHeld(watch));
    for (const proceed of this.#waiting.splice(0)) proceed();
  }

  /** Ends the watches whose events were dropped, so that the program has to list their resource. */
  endDropping(resource: string): void {
    this.dropped.delete(resource);
    for (const { exchange } of [...this.#watches].filter(({ request }) => request.resource === resource)) {
      this.missed.add(resource);
      exchange.response.end();
    }
  }

  /** Forwards a request or answers it. Rejects if a connection breaks. */
  async take(exchange: ProxiedExchange, replica: Replica): Promise<void> {
    const { asked } = exchange;
    // Reviews ask who a user is and what it may do. Even a former leader records an event, which says that it stops.
    if (asked === null || asked.resource === 'events' || asked.resource.endsWith('reviews'))
      return this.#pass({ exchange, replica });
    const request = { step: this.#context.history.step, ...describeRequest(asked) };
    const call: Call = { exchange, replica, asked, request };
    if (request.resource === 'leases') return this.#lease(call);
    const isWork = !isRestless(asked.resource);
    if (isWork && request.verb !== 'get') this.#noteWork(call);
    if (isWrite(request)) return this.#write(call, isWork ? this.#counter.next(request) : null);
    if (request.verb === 'watch') return this.#watch(call);
    return isWork && request.verb === 'list' ? this.#list(call) : this.#pass(call);
  }

  #noteWork({ replica, request }: Call): void {
    this.hasWorked = true;
    if (replica.state === 'starting') replica.state = 'working';
    const text = requestText(request);
    const count = (replica.repetitions.get(text) ?? 0) + 1;
    replica.repetitions.set(text, count);
    if (count <= repetitionsMax) this.#context.activeMs = this.#context.cluster.nowMs();
  }

  async #pass(call: Pick<Call, 'exchange' | 'replica'>): Promise<void> {
    await this.#untilConnected(call);
    call.exchange.pass(await call.exchange.send());
  }

  /** Waits while a request is held up. Rejects if the replica has given it up by then. */
  async #untilConnected({ exchange, replica }: Pick<Call, 'exchange' | 'replica'>, isWork = false): Promise<void> {
    const isHeld = (): boolean => replica.isCutOff || (isWork && this.delayed === replica.number);
    if (!isHeld()) return;
    while (isHeld()) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (exchange.isAbandoned) throw Object.assign(new Error('the program has gone'), { code: 'ECONNRESET' });
  }

  /** `point` is null for the writes of restless resources. */
  async #write(call: Call, point: InjectionPoint | null): Promise<void> {
    const { exchange, replica, request } = call;
    const { cluster, history, election } = this.#context;
    const entry = this.#trace(call);
    const sent = election.writeBegun(replica.number, requestText(request), cluster.nowMs());
    const fault = this.#faults.find((each) => point !== null && pointText(each.point) === pointText(point));
    if (fault?.type === 'crashBefore') return this.#onFault(fault, replica);
    if (fault?.type === 'failover') await this.#onFault(fault, replica);
    if (replica.isCutOff || this.delayed === replica.number) entry.annotation = 'held up';
    await this.#untilConnected(call, true);
    sent(cluster.nowMs());
    const outcome = entry.annotation === '' ? entry : this.#trace(call, ' arrives');
    const { revision } = history;
    const answer = await exchange.send();
    const body = await buffer(answer);
    const { statusCode = 0, statusMessage = '' } = answer;
    if (statusCode >= 400) outcome.annotation = `${statusCode} ${statusMessage}`.trim();
    else if (point !== null && hasChanged(request, documentOf(utf8Text(body)), revision)) this.writes.push(point);
    else outcome.isIdle = outcome === entry && election.deadlineMs(replica.number) === null;
    const isLeader = replica.number === election.leader && !replica.isCutOff;
    if (statusCode < 400 && isLeader) this.leaderWritesMs.push(cluster.nowMs());
    if (fault === undefined || fault.type === 'failover') return exchange.pass(answer, body);
    await this.#onFault(fault, replica);
    exchange.cut();
  }

  async #lease(call: Call): Promise<void> {
    const { exchange, replica, request } = call;
    const { setup, cluster, election, trace } = this.#context;
    const { object: lease, verb } = request;
    const { number, leases } = replica;
    election.asked(number, lease);
    // Waiting for the Lease is all that a second replica has to do.
    if (setup.replicas > 1 && replica.state === 'starting') replica.state = 'working';
    if (verb === 'get' && !leases.has(lease)) leases.set(lease, false);
    if (!isWrite(request)) return verb === 'watch' ? this.#watch(call) : this.#pass(call);
    await this.#untilConnected(call);
    // Clients that prefer protobuf accept JSON, too.
    const answer = await exchange.send(undefined, { accept: 'application/json' });
    const body = await buffer(answer);
    if ((answer.statusCode ?? 500) < 400) {
      leases.set(lease, true);
      const { spec = {} } = (verb === 'delete' ? {} : documentOf(utf8Text(body))) as Pick<Lease, 'spec'>;
      const record = { holder: spec.holderIdentity ?? '', durationMs: (spec.leaseDurationSeconds ?? 15) * 1_000 };
      const former = election.leader;
      election.leaseWritten(number, lease, record, cluster.nowMs());
      if (former !== number && election.leader === number) trace.note(`replica ${number} holds the Lease ${lease}`);
    }
    exchange.pass(answer, body);
  }

  async #list(call: Call): Promise<void> {
    const { exchange, asked, request } = call;
    await this.#untilConnected(call);
    const entry = this.#trace(call);
    const stale = this.#staleRevision(request.resource);
    if (stale === null || stale < (oldestAllowed(asked) ?? Infinity)) {
      exchange.pass(await exchange.send());
      return void this.missed.delete(request.resource);
    }
    const lag = this.#context.history.lagAt(stale, request.resource);
    if (lag.length > 0) entry.annotation = `old, ${lag.join(', ')}`;
    exchange.pass(await exchange.send({ ...asked.parameters, ...exactlyAt(stale) }));
  }

  async #watch(call: Call): Promise<void> {
    const { exchange, asked, request } = call;
    await this.#untilConnected(call);
    if (!isRestless(request.resource)) this.watched.add(request.resource);
    // Many clusters do not have this feature. Without it, clients list first, also from a stale cache.
    if (flagOf(asked, 'sendInitialEvents')) return refuse(exchange.response, noInitialEvents());
    if (this.missed.has(request.resource)) return refuse(exchange.response, expired('too old resource version'));
    exchange.pass(await exchange.send());
    exchange.hold(this.#isHeld(call));
    this.#watches.add(call);
    exchange.response.once('close', () => this.#watches.delete(call));
  }

  #isHeld({ replica, request: { resource } }: Call): boolean {
    if (replica.isCutOff) return true;
    return !isRestless(resource) && (this.dropped.has(resource) || this.#staleRevision(resource) !== null);
  }

  /** Returns the revision of the stale cache of a resource, or null if it is current. */
  #staleRevision(resource: string): number | null {
    const { stale } = this;
    return stale !== null && (stale.resource ?? resource) === resource ? stale.revision : null;
  }

  #trace({ replica, request }: Call, suffix = ''): TraceEntry {
    const { setup, trace } = this.#context;
    return trace.request(
      `${setup.replicas === 1 ? '' : `replica ${replica.number}: `}${requestText(request)}${suffix}`,
    );
  }
}

/**
 * Whether an accepted write has changed anything after `revision`. The answer to a deletion has the version from before
 * it, and so has that to the removal of the last finalizer.
 */
function hasChanged({ verb }: ProgramRequest, { items, metadata = {} }: Document, revision: number): boolean {
  if (verb.startsWith('delete')) return !Array.isArray(items) || items.length > 0;
  const { resourceVersion = Infinity, deletionTimestamp, deletionGracePeriodSeconds, finalizers = [] } = metadata;
  const isGone = deletionTimestamp !== undefined && !deletionGracePeriodSeconds && finalizers.length === 0;
  return isGone || Number(resourceVersion) > revision;
}

function noInitialEvents(): StatusError {
  const kind = { group: 'meta.k8s.io', kind: 'ListOptions' };
  return invalidObject(kind, '', [watchListIsOff()]);
}
