/**
 * Passes on logs and sessions of containers from the runtime to the clients of the kubelet. The client's credit is
 * passed on to the runtime, and each chunk of input is a request to the runtime. Nothing is buffered.
 */

import { catchError, concat, finalize, map, type Observable, of, throwError } from 'rxjs';
import { utf8 } from '../../src/base/bytes.ts';
import { onNoReply } from '../../src/kubernetes/informers/operators.ts';
import type { KubeletLogsItem, KubeletLogsRequest } from '../../src/kubernetes/protocol/kubelet.ts';
import type { RuntimeFailure, RuntimeRef } from '../../src/kubernetes/protocol/runtime.ts';
import {
  type KubeletSessionItem,
  noSession,
  type SessionInput,
  type SessionInputOutcome,
  type SessionRequest,
  type SessionSize,
  sessionInputTimeoutMs,
} from '../../src/kubernetes/protocol/session.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import { logSourceOf, stagedLogSourceOf } from '../../src/node/kubelet/node/log-source.ts';
import { sessionSourceOf, stagedSessionSourceOf } from '../../src/node/kubelet/node/session-source.ts';
import type { StagedPods } from '../../src/node/kubelet/stages/staged-pods.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { StreamEndedError } from '../../src/runtime/actor/failure.ts';
import { askRequest, reliably, subscription, tell } from '../../src/runtime/actor/messages.ts';
import type { Subscription } from '../../src/runtime/actor/serving.ts';

const unanswered: RuntimeFailure = {
  type: 'failed',
  code: 'timedOut',
  message: 'the input of the session was not read in time',
};

export class Relays {
  readonly #runtime: RuntimeRef;
  readonly #kubelet: Kubelet;
  readonly #staged: StagedPods;
  readonly #context: StreamContext;
  /** Ids of sessions that are open. */
  readonly #sessions = new Set<string>();

  /** `runtime`: the path of the container runtime. */
  constructor(runtime: RuntimeRef, kubelet: Kubelet, staged: StagedPods, context: StreamContext) {
    this.#runtime = runtime;
    this.#kubelet = kubelet;
    this.#staged = staged;
    this.#context = context;
  }

  logs$({ request, credit, more$ }: Subscription<KubeletLogsRequest>): Observable<KubeletLogsItem> {
    const { namespace, pod, uid } = request;
    const source = this.#staged.has(namespace, pod)
      ? stagedLogSourceOf(request)
      : logSourceOf(request, this.#kubelet.find(namespace, pod, uid), this.#context.now().wallMs);
    if (source.type === 'refused') return of({ bytes: utf8(`${source.message}\n`), status: source.status });
    const { containerId, options } = source;
    return this.#context
      .stream$({ ...reliably(subscription(this.#runtime, 'logs', { containerId, options }, credit)), more$ })
      .pipe(
        map(({ bytes }) => ({ bytes, status: 200 })),
        catchError((error: unknown) => {
          // The runtime has forgotten the container, as after a restart of the node.
          if (!(error instanceof StreamEndedError && error.reason === 'rejected')) throw error;
          const message = `unable to retrieve container logs for ${containerId}: the node no longer has that container`;
          return of({ bytes: utf8(`${message}\n`), status: 400 });
        }),
      );
  }

  session$({ request, credit, more$ }: Subscription<SessionRequest>): Observable<KubeletSessionItem> {
    const { sessionId, namespace, pod, uid } = request;
    if (credit < 1) return this.#reject$();
    const source = this.#staged.has(namespace, pod)
      ? stagedSessionSourceOf(request)
      : sessionSourceOf(request, this.#kubelet.find(namespace, pod, uid));
    const accepted$ = of<KubeletSessionItem>({ type: 'accepted' });
    if (source.type === 'reached') return accepted$;
    if (source.type === 'refused') return of(source);
    if (this.#sessions.has(sessionId)) return this.#reject$();
    this.#sessions.add(sessionId);
    const { body } = source;
    const opened = reliably(subscription(this.#runtime, body.type, body.request, credit - 1));
    const output$ = this.#context.stream$({ ...opened, more$ });
    return concat(accepted$, output$).pipe(finalize(() => this.#sessions.delete(sessionId)));
  }

  input$(request: SessionInput): Observable<SessionInputOutcome> {
    if (!this.#sessions.has(request.sessionId)) return of(noSession(request.sessionId));
    return this.#context
      .ask$(reliably(askRequest(this.#runtime, 'sendInput', request, sessionInputTimeoutMs)))
      .pipe(onNoReply(() => of(unanswered)));
  }

  resize(size: SessionSize): readonly Effect[] {
    if (!this.#sessions.has(size.sessionId)) return [];
    return [tell(this.#runtime, 'resizeSession', size, { coalesce: size.sessionId })];
  }

  #reject$(): Observable<never> {
    return throwError(() => new StreamEndedError(this.#context.self.path, 'rejected'));
  }
}
