/** Writes the changes of a kubelet's pods to the API. Each write is retried until an API server responds. */
import { EMPTY, finalize, mergeMap, type Observable, of, tap } from 'rxjs';
import type { ApiServerClient } from '../../src/kubernetes/client/api-client.ts';
import type { NumberedTokenRequest } from '../../src/node/kubelet/context/kubelet-work.ts';
import type { Kubelet } from '../../src/node/kubelet/kubelet.ts';
import type { KubeletLimits } from '../../src/node/kubelet/limits.ts';
import { keepMirrors } from '../../src/node/kubelet/node/static-pods.ts';
import { syncPodStatus } from '../../src/node/kubelet/status/status-flow.ts';
import { requestToken } from '../../src/node/kubelet/volumes/token-flow.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';

export class ApiWrites {
  readonly #api: ApiServerClient;
  readonly #kubelet: Kubelet;
  readonly #retryMs: number;
  readonly #context: StreamContext;
  /** The uids of pods whose status is being written, and `mirrors`. */
  readonly #underWay = new Set<string>();

  constructor(api: ApiServerClient, kubelet: Kubelet, { apiRetryMs }: KubeletLimits, context: StreamContext) {
    this.#api = api;
    this.#kubelet = kubelet;
    this.#retryMs = apiRetryMs;
    this.#context = context;
  }

  /**
   * Writes the status of a pod. Deletes the pod's object when all its containers have ended after
   * its deletion.
   */
  status$(uid: string): Observable<Effect> {
    return this.#unlessUnderWay$(uid, () => this.#status$(uid));
  }

  /** Creates and removes mirror pods, which represent static pods in the API. */
  mirrors$(): Observable<void> {
    const steps = (): ReturnType<Kubelet['mirrorSteps']> => this.#kubelet.mirrorSteps();
    return this.#unlessUnderWay$('mirrors', () =>
      this.#context.run$(() => keepMirrors(this.#api, steps, this.#retryMs)),
    );
  }

  /** Requests a token for a pod's service account, and passes it to the pod. */
  token$({ id, request }: NumberedTokenRequest): Observable<unknown> {
    const { run$, now } = this.#context;
    return run$(() => requestToken(this.#api, request, this.#retryMs)).pipe(
      tap((reply) => this.#kubelet.replied(id, reply, now())),
    );
  }

  /** A running flow also writes the changes that have happened since its start. */
  #unlessUnderWay$<T>(key: string, write$: () => Observable<T>): Observable<T> {
    if (this.#underWay.has(key)) return EMPTY;
    this.#underWay.add(key);
    return write$().pipe(finalize(() => this.#underWay.delete(key)));
  }

  #status$(uid: string): Observable<Effect> {
    const kubelet = this.#kubelet;
    const desired = (): ReturnType<Kubelet['desired']> => kubelet.desired(uid);
    const onWritten = (revision: number): void => kubelet.statusWritten(uid, revision);
    return this.#context
      .run$(() => syncPodStatus(this.#api, desired, this.#retryMs, onWritten))
      .pipe(
        mergeMap((end) => {
          if (end.type === 'synced') return EMPTY;
          const fields = { uid, reason: end.message };
          return of<Effect>({
            type: 'log',
            level: 'warn',
            message: 'the API server refused the status of a pod',
            fields,
          });
        }),
      );
  }
}
