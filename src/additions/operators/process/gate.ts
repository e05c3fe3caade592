/**
 * Every request of the operator under test passes through this gate on its way from the proxy (proxy.ts) to the
 * cluster. The gate classifies and records each request, and injects the faults of the run: those at a specific
 * request, dropped watch events, a stale cache, and the partition of a replica. A companion is another local program,
 * such as a webhook server, which gets no faults.
 */

import type { IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { utf8Text } from '../../../base/bytes.ts';
import type { StatusError } from '../../../kubernetes/api/status.ts';
import { expired, internalError, invalidObject } from '../../../kubernetes/api/status-errors.ts';
import { watchListIsOff } from '../../../kubernetes/http/options.ts';
import { flagOf } from '../../../kubernetes/http/query.ts';
import type { Lease } from '../../../kubernetes/kinds/lease/strategy.ts';
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import {
  describeRequest,
  exactlyAt,
  type InjectionPoint,
  type OperatorRequest,
  oldestAllowed,
  PointCounter,
  pointText,
  requestText,
  sentObject,
} from '../../../lab/controllers/core/injection-point.ts';
import { type Document, documentOf, isWrite } from '../../../lab/replay/core/messages/api-messages.ts';
import { wallClockMs } from '../../../waiting/real-timers.ts';
import { conflictAnnotation } from '../core/compared-fields.ts';
import { steadyPath } from '../core/object-history.ts';
import type { OperatorFault } from '../core/operator-fault.ts';
import type { TraceEntry } from '../core/trace.ts';
import { requireBackend } from './companions.ts';
import { failWatch, type ProxiedExchange, refuse, throttle } from './proxied-exchange.ts';
import type { Replica } from './replica.ts';
import type { RunContext } from './run-context.ts';

export type FaultAtRequest = Extract<OperatorFault, { readonly point: InjectionPoint }>;

/** Is called when the request of a fault has come, before or after the cluster gets it. */
type OnFault = (fault: FaultAtRequest, replica: Replica, hasEffect?: boolean) => Promise<void>;

/** A request for a resource. */
interface Call {
  readonly exchange: ProxiedExchange;
  readonly replica: Replica;
  readonly asked: ResourceRequest;
  readonly request: OperatorRequest;
}

const missingRule = /User .* cannot \w+ (?:resource|path) .*|user .* is attempting to grant RBAC permissions/;

export class OperatorGate {
  /** The requests that have changed something. */
  readonly writes: InjectionPoint[] = [];
  readonly conditionalWrites: InjectionPoint[] = [];
  readonly reads: InjectionPoint[] = [];
  /** What RBAC has refused, and whether the scenario has needed it. */
  readonly forbidden = new Map<string, boolean>();
  /** When the cluster has accepted each write of a leader. */
  readonly leaderWritesMs: number[] = [];
  /** How often the operator has written Events and locks, which are not compared. */
  readonly exemptWrites = { events: 0, locks: 0 };
  /** The number of lists that were answered from a stale cache. */
  staleListCount = 0;
  readonly watched = new Set<string>();
  /** Whether a replica has asked for more than a Lease. */
  hasWorked = false;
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
  /** For resources whose changes the operator has missed: the oldest revision from which it can watch. */
  readonly #oldestRevisions = new Map<string, number>();
  #openCount = 0;
  /** The requests that wait. */
  readonly #waiting: (() => void)[] = [];

  constructor(context: RunContext, faults: readonly OperatorFault[], onFault: OnFault) {
    this.#context = context;
    this.#faults = faults.filter((fault) => 'point' in fault);
    this.#onFault = onFault;
  }

  /** Whether a request of the operator is waiting for the cluster's response. */
  get isBusy(): boolean {
    return this.#openCount > this.#waiting.length;
  }

  /** Whether the operator is kept from seeing the current state. */
  get isHiding(): boolean {
    return this.dropped.size > 0 || this.stale !== null;
  }

  /** Holds back or releases requests and watches. Must be called when a disruption has begun or ended. */
  update(): void {
    for (const watch of this.#watches) watch.exchange.hold(this.#isHeld(watch));
    for (const proceed of this.#waiting.splice(0)) proceed();
  }

  /** Ends the watches whose events were dropped, so that the operator has to list their resource. */
  endDropping(resource: string): void {
    this.dropped.delete(resource);
    const last = this.#context.history.changes.findLast((change) => change.resource === resource);
    this.#oldestRevisions.set(resource, last?.revision ?? 0);
    for (const { exchange, request } of this.#watches) if (request.resource === resource) exchange.response.end();
  }

  /** Forwards a request or responds to it. Rejects if a connection breaks. */
  async take(exchange: ProxiedExchange, replica: Replica): Promise<void> {
    this.#openCount += 1;
    try {
      await this.#route(exchange, replica);
    } finally {
      this.#openCount -= 1;
    }
  }

  #route(exchange: ProxiedExchange, replica: Replica): Promise<void> {
    const { history, activity, clock } = this.#context;
    const { asked } = exchange;
    if (asked?.resource === 'events' && isWrite(asked)) this.exemptWrites.events += 1;
    if (asked === null || isExempt(asked)) return this.#pass({ exchange, replica });
    const described = describeRequest(asked);
    if (replica.number === 0) {
      // A companion gets no faults, but what it writes is compared.
      if (isWrite(asked) && !this.#isOfLock(asked, described.object))
        history.willWrite(asked.resource, described.object);
      return this.#pass({ exchange, replica });
    }
    const request = { ...described, step: history.step, object: this.#steadyTarget(asked.resource, described.object) };
    const call: Call = { exchange, replica, asked, request };
    if (this.#isOfLock(asked, described.object)) return this.#lease(call);
    activity.requested(requestText(described), clock.nowMs);
    if (request.verb === 'get') return this.#get(call);
    this.hasWorked = true;
    if (replica.state === 'starting') replica.state = 'working';
    if (!isWrite(request)) return request.verb === 'watch' ? this.#watch(call) : this.#list(call);
    history.willWrite(asked.resource, described.object);
    return this.#write(call, this.#counter.next(request));
  }

  /** Returns the path of an object without its random parts. */
  #steadyTarget(resource: string, path: string): string {
    const { history, setup } = this.#context;
    const known = history.latest(resource, path);
    const steady = known === undefined ? path : steadyPath(known);
    return setup.reference?.maskTarget(`${resource} ${steady}`).slice(resource.length + 1) ?? steady;
  }

  /** A Lease is a lock, unless it was created without a time of renewal. Then it is an object like others. */
  #isOfLock(asked: ResourceRequest, path: string): boolean {
    if (asked.resource !== 'leases') return false;
    if ((sentObject(asked) as Partial<Lease>).spec?.renewTime) return true;
    const known = this.#context.history.latest('leases', path)?.object as Lease | undefined;
    return known === undefined ? asked.verb !== 'create' : known.spec?.renewTime !== undefined;
  }

  async #pass(call: Pick<Call, 'exchange' | 'replica'>): Promise<void> {
    await this.#untilConnected(call);
    await this.#respond(call.exchange, await call.exchange.send());
  }

  /** Gives the operator a response, and takes note if the request has lacked a permission or a backend. */
  async #respond(exchange: ProxiedExchange, response: IncomingMessage, read?: Uint8Array): Promise<void> {
    const { statusCode = 0 } = response;
    if (statusCode !== 403 && statusCode < 500) return exchange.pass(response, read);
    const body = read ?? (await buffer(response));
    const text = utf8Text(body);
    requireBackend(this.#context, exchange.asked, statusCode, text);
    // In protobuf, the message ends at a control character.
    const { message = text.replace(/\p{Cc}/gu, '\n') } = documentOf(text) as { readonly message?: string };
    const [rule] = missingRule.exec(message) ?? [];
    const isNeeded = this.#context.history.step > 0 && exchange.asked !== null && !isExempt(exchange.asked);
    if (rule !== undefined) this.forbidden.set(rule.replace(/(?<="|scope)"$/, ''), isNeeded);
    exchange.pass(response, body);
  }

  /** Waits while a request is held up. Rejects if the replica has given it up by then. */
  async #untilConnected({ exchange, replica }: Pick<Call, 'exchange' | 'replica'>, isWork = false): Promise<void> {
    const isHeld = (): boolean => replica.isCutOff || (isWork && this.delayed === replica.number);
    if (!isHeld()) return;
    while (isHeld()) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (exchange.isAbandoned) throw Object.assign(new Error('the operator has disconnected'), { code: 'ECONNRESET' });
  }

  #faultAt(point: InjectionPoint): FaultAtRequest | undefined {
    return this.#faults.find((fault) => pointText(fault.point) === pointText(point));
  }

  async #refuse({ exchange, replica }: Call, entry: TraceEntry, fault: FaultAtRequest): Promise<void> {
    entry.annotation = fault.type === 'throttling' ? '429 Too Many Requests' : '500 Internal Server Error';
    await this.#onFault(fault, replica);
    if (fault.type === 'throttling') throttle(exchange.response);
    else refuse(exchange.response, internalError('etcdserver: leader changed'));
  }

  /** Changes an object and takes the change back. So a conflict is real, and is followed by a watch event. */
  async #touch({ resource, version, group, name, namespace }: ResourceRequest): Promise<void> {
    const { api } = this.#context.cluster;
    for (const value of ['true', null]) {
      const patch = { metadata: { annotations: { [conflictAnnotation]: value } } };
      // If this is refused, there is no conflict, and the fault does not count.
      await api.patch(`${resource}.${version}.${group}/${name}`, patch, namespace ? { namespace } : {}).catch(() => {});
    }
  }

  /**
   * Only reads of existing objects are fault points. If an object does not exist, an operator that mistakes an error
   * for its absence is still right.
   */
  async #get(call: Call): Promise<void> {
    const { exchange, request } = call;
    await this.#untilConnected(call);
    const response = await exchange.send();
    const point = response.statusCode === 200 ? this.#counter.next(request) : null;
    if (point?.time === 1 && point.step > 0) this.reads.push(point);
    const fault = point === null ? undefined : this.#faultAt(point);
    if (fault?.type !== 'refusal' && fault?.type !== 'throttling') return this.#respond(exchange, response);
    response.resume();
    return this.#refuse(call, this.#trace(call), fault);
  }

  async #write(call: Call, point: InjectionPoint): Promise<void> {
    const { exchange, replica, asked, request } = call;
    const { cluster, history, election } = this.#context;
    const entry = this.#trace(call);
    const sent = election.writeBegun(replica.number, requestText(request), cluster.nowMs());
    const fault = this.#faultAt(point);
    if (fault?.type === 'crashBefore') return this.#onFault(fault, replica);
    if (fault?.type === 'refusal' || fault?.type === 'throttling') return this.#refuse(call, entry, fault);
    if (fault?.type === 'conflict') await this.#touch(asked);
    if (fault?.type === 'failover') await this.#onFault(fault, replica);
    if (replica.isCutOff || this.delayed === replica.number) entry.annotation = 'delayed';
    await this.#untilConnected(call, true);
    sent(cluster.nowMs());
    const outcome = entry.annotation === '' ? entry : this.#trace(call, ' arrives');
    const { revision } = history;
    const response = await exchange.sendForJson();
    const body = await buffer(response);
    const { statusCode = 0, statusMessage = '' } = response;
    const reply = documentOf(utf8Text(body));
    const hasEffect = statusCode < 400 && hasChanged(request, reply, revision);
    const written = Number(reply.metadata?.resourceVersion);
    if (hasEffect && written > revision) outcome.target = { ...targetOf(asked, reply), revision: written };
    if (statusCode >= 400) outcome.annotation = `${statusCode} ${statusMessage}`.trim();
    else if (hasEffect) this.#noteWrite(asked, point);
    else outcome.isIdle = outcome === entry && fault === undefined && election.deadlineMs(replica.number) === null;
    const isLeader = replica.number === election.leader && !replica.isCutOff;
    if (statusCode < 400 && isLeader) this.leaderWritesMs.push(cluster.nowMs());
    if (fault?.type === 'conflict' && statusCode === 409) await this.#onFault(fault, replica);
    if (fault?.type !== 'crashAfter' && fault?.type !== 'lostAnswer') return this.#respond(exchange, response, body);
    await this.#onFault(fault, replica, hasEffect);
    exchange.cut();
  }

  #noteWrite(asked: ResourceRequest, point: InjectionPoint): void {
    this.writes.push(point);
    if (asked.verb !== 'create' && sentObject(asked).metadata?.resourceVersion) this.conditionalWrites.push(point);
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
    this.exemptWrites.locks += 1;
    await this.#untilConnected(call);
    const response = await exchange.sendForJson();
    const body = await buffer(response);
    if ((response.statusCode ?? 500) < 400) {
      leases.set(lease, true);
      const { spec = {} } = (verb === 'delete' ? {} : documentOf(utf8Text(body))) as Pick<Lease, 'spec'>;
      const ageMs = Math.max(0, wallClockMs() - Date.parse(spec.renewTime ?? '') || 0);
      const record = {
        ageMs,
        holder: spec.holderIdentity ?? '',
        durationMs: (spec.leaseDurationSeconds ?? 15) * 1_000,
      };
      const former = election.leader;
      election.leaseWritten(number, lease, record, cluster.nowMs());
      if (former !== number && election.leader === number) trace.note(`replica ${number} holds the Lease ${lease}`);
    }
    return this.#respond(exchange, response, body);
  }

  async #list(call: Call): Promise<void> {
    const { exchange, asked, request } = call;
    await this.#untilConnected(call);
    const stale = this.#staleRevision(request.resource);
    if (stale === null || stale < (oldestAllowed(asked) ?? Infinity))
      return this.#respond(exchange, await exchange.send());
    this.staleListCount += 1;
    const lag = this.#context.history.lagAt(stale, request.resource);
    if (lag.length > 0) this.#trace(call).annotation = `old, ${lag.join(', ')}`;
    return this.#respond(exchange, await exchange.send({ ...asked.parameters, ...exactlyAt(stale) }));
  }

  async #watch(call: Call): Promise<void> {
    const { exchange, asked, request } = call;
    await this.#untilConnected(call);
    this.watched.add(request.resource);
    // Many clusters do not have this feature. Without it, clients list first, also from a stale cache.
    if (flagOf(asked, 'sendInitialEvents')) return refuse(exchange.response, noInitialEvents());
    const from = Number(asked.parameters['resourceVersion'] ?? 0);
    const oldest = this.#oldestRevisions.get(request.resource) ?? 0;
    if (from > 0 && from < oldest)
      return failWatch(exchange.response, expired(`too old resource version: ${from} (${oldest})`));
    const response = await exchange.send();
    if (response.statusCode !== 200) return this.#respond(exchange, response);
    exchange.pass(response);
    exchange.hold(this.#isHeld(call));
    this.#watches.add(call);
    exchange.response.once('close', () => this.#watches.delete(call));
  }

  #isHeld({ replica, request: { resource } }: Call): boolean {
    if (replica.isCutOff) return true;
    return resource !== 'leases' && (this.dropped.has(resource) || this.#staleRevision(resource) !== null);
  }

  /** Returns the revision of the stale cache of a resource, or null if it is current. */
  #staleRevision(resource: string): number | null {
    const { stale } = this;
    return stale !== null && (stale.resource ?? resource) === resource ? stale.revision : null;
  }

  #trace({ replica, request, asked }: Call, suffix = ''): TraceEntry {
    const { setup, trace } = this.#context;
    const sender = setup.replicas === 1 ? '' : `replica ${replica.number}`;
    return trace.request(`${requestText(request)}${suffix}`, sender, targetOf(asked, sentObject(asked)));
  }
}

/** `object` has the name if the request does not. */
function targetOf(
  { resource, namespace, name }: ResourceRequest,
  object: Pick<Document, 'metadata'>,
): { name: string } {
  return { name: [resource, namespace, name || object.metadata?.name].filter(Boolean).join('/') };
}

/**
 * Whether an accepted write has changed anything after `revision`. The response to a deletion has the version from
 * before it, and so has that to the removal of the last finalizer.
 */
function hasChanged({ verb }: OperatorRequest, { items, metadata = {} }: Document, revision: number): boolean {
  if (verb.startsWith('delete')) return !Array.isArray(items) || items.length > 0;
  const { resourceVersion = Infinity, deletionTimestamp, deletionGracePeriodSeconds, finalizers = [] } = metadata;
  const isGone = deletionTimestamp !== undefined && !deletionGracePeriodSeconds && finalizers.length === 0;
  return isGone || Number(resourceVersion) > revision;
}

/**
 * Whether a request is exempt from faults and checks: a review, which only asks who a user is and what it may do, a dry
 * run, or an Event, which even a former leader writes to say that it stops.
 */
function isExempt({ group, resource, parameters }: ResourceRequest): boolean {
  const isReview = group.endsWith('.k8s.io') && resource.endsWith('reviews');
  return isReview || resource === 'events' || parameters['dryRun'] !== undefined;
}

function noInitialEvents(): StatusError {
  const kind = { group: 'meta.k8s.io', kind: 'ListOptions' };
  return invalidObject(kind, '', [watchListIsOff()]);
}
