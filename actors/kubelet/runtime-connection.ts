/**
 * The kubelet actor's connection to the actor of its container runtime. It subscribes to container changes, and sends
 * the requests of the kubelet's pods. If the subscription breaks, the kubelet lists all containers again to catch up.
 * While the runtime is down, requests fail at once, and the connection restarts when it is back.
 */

import {
  BehaviorSubject,
  concat,
  defer,
  distinctUntilChanged,
  EMPTY,
  map,
  type Observable,
  repeat,
  skip,
  switchMap,
  tap,
  throwError,
  timer,
} from 'rxjs';
import { AutoResetEvent } from '../../src/kubernetes/informers/auto-reset-event.ts';
import { onNoReply, retryAfter, silently } from '../../src/kubernetes/informers/operators.ts';
import { type RuntimeRef, runtimeCallTimeoutMs } from '../../src/kubernetes/protocol/runtime.ts';
import type { NumberedCall } from '../../src/node/kubelet/context/kubelet-work.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import type { RuntimeHealth } from '../../src/node/kubelet/node/node-object.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import { StreamEndedError } from '../../src/runtime/actor/failure.ts';
import { askRequest, reliably, subscription } from '../../src/runtime/actor/messages.ts';

const unknownRuntime: RuntimeHealth = { name: 'threemaster', version: '0.0.0', isReachable: false };
/** The number of changes that the runtime may send in advance. */
const changesCredit = 1_024;
/** How often a node for Linux containers checks whether it can run them. */
const toolsCheckMs = 10_000;

export class RuntimeConnection {
  readonly path: RuntimeRef;
  readonly #kubelet: Kubelet;
  readonly #context: StreamContext;
  readonly #retryMs: number;
  readonly #health$ = new BehaviorSubject(unknownRuntime);
  readonly #listIsDue = new AutoResetEvent();

  constructor(path: RuntimeRef, kubelet: Kubelet, retryMs: number, context: StreamContext) {
    this.path = path;
    this.#kubelet = kubelet;
    this.#retryMs = retryMs;
    this.#context = context;
  }

  get health(): RuntimeHealth {
    return this.#health$.value;
  }

  /** Emits when the runtime becomes available or unavailable. */
  get reachabilityChanges$(): Observable<boolean> {
    return this.#health$.pipe(
      map(({ isReachable }) => isReachable),
      distinctUntilChanged(),
      skip(1),
    );
  }

  /** Passes the state of the runtime to the kubelet. Never completes. */
  get changes$(): Observable<unknown> {
    return this.#context.watch$(this.path).pipe(
      tap(({ status }) => {
        if (status !== 'terminated') return;
        this.#kubelet.runtimeEnded();
        this.#health$.next({ ...this.health, isReachable: false });
      }),
      switchMap(({ status }) => (status === 'running' ? this.#connected$() : EMPTY)),
    );
  }

  /** Requests a complete list. Changes that are already on their way may be too old. */
  list(): void {
    this.#listIsDue.set();
  }

  /** Sends the request of a pod to the runtime, and passes the reply to the pod. */
  call$({ id, type, request, timeoutMs }: NumberedCall): Observable<unknown> {
    return this.#context.ask$(askRequest(this.path, type, request, timeoutMs)).pipe(
      tap((reply) => this.#kubelet.replied(id, reply, this.#context.now())),
      onNoReply(() => {
        this.#kubelet.unanswered(id, this.#context.now());
        return EMPTY;
      }),
    );
  }

  #connected$(): Observable<unknown> {
    const { ask$, stream$, now, scheduler } = this.#context;
    // Subscribe with reliable delivery, because the stream has no heartbeat that would reveal a lost last change.
    const changes$ = stream$(reliably(subscription(this.path, 'events', null, changesCredit))).pipe(
      tap((container) => (container === null ? this.list() : this.#kubelet.containerChanged(container, now()))),
    );
    const ended$ = throwError(() => new StreamEndedError(this.path, 'completed'));
    const named$ = ask$(askRequest(this.path, 'version', null, runtimeCallTimeoutMs)).pipe(
      tap((named) => {
        this.#kubelet.runtimeNamed(named.name);
        this.#health$.next({ ...named, isReachable: true });
      }),
      // Tools can be installed and removed while the node runs, and its network can fail.
      repeat({ delay: () => (this.health.blocker === undefined ? EMPTY : timer(toolsCheckMs, scheduler)) }),
    );
    const listed$ = this.#listIsDue.next$.pipe(
      switchMap(() => ask$(askRequest(this.path, 'list', null, runtimeCallTimeoutMs))),
      tap(({ sandboxes, containers }) => this.#kubelet.listed(sandboxes, containers, now())),
      repeat(),
    );
    return defer(() => {
      this.list();
      return silently(concat(changes$, ended$), named$, listed$);
    }).pipe(retryAfter(this.#retryMs, scheduler));
  }
}
