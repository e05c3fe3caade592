/**
 * Sends the requests of a user's controller during one term of its leadership. When the term ends, the pending ones
 * reject, and nothing more is sent.
 */
import { firstValueFrom, type Observable, ReplaySubject, takeUntil, throwIfEmpty, timer } from 'rxjs';
import type { Random } from '../../../base/random.ts';
import type { EventRecord } from '../../../control-plane/controllers/plan.ts';
import type { ControllerCaches } from '../../../control-plane/work-loop/caches.ts';
import { resourceKey } from '../../../control-plane/work-loop/revision-barrier.ts';
import type { ActorKinds } from '../../../kubernetes/actor-api/actor-kinds.ts';
import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { type KubeObject, labelsOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../kubernetes/api/selectors/label-selector-parser.ts';
import {
  type ApiIdentity,
  type RequestSubject,
  resourceRequest,
  responseOf,
  type ServerReply,
} from '../../../kubernetes/client/api-client.ts';
import { writeEvent } from '../../../kubernetes/client/event-flow.ts';
import type { NamedResource } from '../../../kubernetes/client/find-kind.ts';
import { findTarget, type Operation } from '../../../kubernetes/client/operations.ts';
import type { ApiConnection } from '../../../kubernetes/informers/api-connection.ts';
import { EventRecorder } from '../../../kubernetes/kinds/event/event-recorder.ts';
import type { ApiResponse, Fence, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { isFenceRefusal } from '../../../kubernetes/protocol/fence-refusal.ts';
import type { StreamContext } from '../../../runtime/actor/actor.ts';
import type { ServicesHost } from '../../../runtime/spawned/services.ts';
import type { ControllerGate } from './controller-gate.ts';
import type { WatchedKinds } from './watched-kinds.ts';

/** The parts of a replica that outlast its terms. */
export interface Replica {
  readonly name: string;
  readonly context: StreamContext;
  readonly host: ServicesHost;
  readonly identity: Pick<ApiIdentity, 'credentials' | 'userAgent'>;
  readonly connection: ApiConnection;
  readonly known: ActorKinds;
  readonly gate: ControllerGate | undefined;
  /** Ends the leadership, after a write has shown that it is lost. */
  readonly onRefused: () => void;
}

export class TermClient {
  readonly name: string;
  readonly kinds: WatchedKinds;
  readonly fence: Fence | null;
  readonly random: Random;
  readonly #replica: Replica;
  readonly #caches: ControllerCaches;
  readonly #recorder: EventRecorder;
  readonly #abort = new AbortController();
  readonly #ended$ = new ReplaySubject<void>();

  constructor(replica: Replica, kinds: WatchedKinds, caches: ControllerCaches, fence: Fence | null) {
    this.name = replica.name;
    this.kinds = kinds;
    this.fence = fence;
    this.random = replica.context.random;
    this.#replica = replica;
    this.#caches = caches;
    this.#recorder = new EventRecorder({ component: replica.name, host: '' }, this.random);
  }

  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  end(): void {
    this.#abort.abort(new DOMException(`this replica of ${this.name} does not lead any more`, 'AbortError'));
    this.#ended$.next();
  }

  /** Ends the leadership, unless this term is over already. */
  refused(): void {
    if (!this.signal.aborted) this.#replica.onRefused();
  }

  find(operation: Operation): Promise<NamedResource> {
    return this.#first(this.#replica.known.find$(findTarget, operation));
  }

  sleep(durationMs: number): Promise<unknown> {
    return this.#first(timer(durationMs, this.#replica.context.scheduler));
  }

  async send(subject: RequestSubject): Promise<ServerReply> {
    const { gate, identity } = this.#replica;
    const request = resourceRequest(subject, identity);
    const reply = responseOf(await (gate?.call(request, () => this.#respond(request)) ?? this.#respond(request)));
    if (reply.type === 'refused' && isFenceRefusal(reply.status)) this.refused();
    return reply;
  }

  /** Sends a read of our own, into which the lab injects no fault. */
  async sendUnobserved(subject: RequestSubject): Promise<ServerReply> {
    return responseOf(await this.#respond(resourceRequest(subject, this.#replica.identity)));
  }

  /** Sends an Event once, without retrying. */
  recordEvent(event: EventRecord): void {
    const { context, connection, host } = this.#replica;
    const write = this.#recorder.record({ fieldPath: '', ...event }, context.now().wallMs);
    if (write === null || this.signal.aborted) return;
    host.keep(
      context.run$(() => writeEvent(write, (subject) => connection.client.call({ fence: this.fence, ...subject }))),
    );
  }

  hasCache(resource: GroupVersionResource): boolean {
    return this.#caches.of(resourceKey(resource)) !== undefined;
  }

  cached(resource: GroupVersionResource, key: string): KubeObject | undefined {
    return this.#caches.of(resourceKey(resource))?.get(key);
  }

  /** Returns whether a write reaches the cache. `written` is the object after it, or null if that is unknown. */
  willCache(resource: GroupVersionResource, key: string, written: KubeObject | null): boolean {
    if (this.cached(resource, key) !== undefined) return true;
    const selection = this.#caches.of(resourceKey(resource))?.selection;
    if (selection === undefined || written === null) return false;
    const { namespace = namespaceOf(written), labelSelector = '' } = selection;
    return namespace === namespaceOf(written) && matchesLabels(parseLabelSelector(labelSelector), labelsOf(written));
  }

  #respond(request: ResourceRequest): Promise<ApiResponse> {
    const { context, connection } = this.#replica;
    return this.#first(context.run$(() => connection.client.responseTo(request, () => context.now().monotonicMs)));
  }

  #first<T>(source$: Observable<T>): Promise<T> {
    return firstValueFrom(
      source$.pipe(
        takeUntil(this.#ended$),
        throwIfEmpty(() => this.signal.reason),
      ),
    );
  }
}
