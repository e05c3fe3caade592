/**
 * One life of a controller, from its start to its end. All its requests go through here, so that nothing has an effect
 * after the end of the life: requests are not answered, and watches deliver nothing. Code of the controller that still
 * runs in this process is then as harmless as a killed process.
 */
import { Observable, Subscription } from 'rxjs';
import { errorResponse } from '../../../src/control-plane/apiserver/objects/calls/answer.ts';
import { conflict, internalError, timeout } from '../../../src/kubernetes/api/status-errors.ts';
import type { ApiRequest, ApiResponse, ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { CrashPoint } from '../../../src/tools/lab/crashes/crash-point.ts';
import type { ApiGate } from '../../cluster/api/api-gate.ts';
import type { Fabric } from '../../cluster/fabric/fabric.ts';
import type { StaleReads } from './stale-reads.ts';

export interface LifeOptions {
  readonly fabric: Fabric;
  /** Records a request or a watch, and returns the fault that happens to it, or null. */
  readonly onRequest: (request: ResourceRequest) => CrashPoint | null;
  readonly onWatch: (resource: string) => CrashPoint | null;
  readonly staleReads: StaleReads;
  /** Is called when a fault of a request crashes the controller. */
  readonly onCrash: () => void;
}

/** The delay of a late watch. */
const watchLagMs = 1_000;

export class ControllerLife implements ApiGate {
  readonly #options: LifeOptions;
  readonly #watches = new Subscription();
  readonly #end = new AbortController();

  constructor(options: LifeOptions) {
    this.#options = options;
  }

  /** Aborted at the end of this life. */
  get signal(): AbortSignal {
    return this.#end.signal;
  }

  end(): void {
    this.#watches.unsubscribe();
    this.#end.abort();
  }

  /** Resolves like the promise, unless this life ends before. */
  async ifAlive<T>(promise: Promise<T>): Promise<T> {
    const value = await promise;
    return this.signal.aborted ? never() : value;
  }

  call(request: ApiRequest, send: () => Promise<ApiResponse>): Promise<ApiResponse> {
    if (this.signal.aborted) return never();
    if (request.type !== 'resource') return this.ifAlive(send());
    const point = this.#options.onRequest(request);
    return this.ifAlive(point === null ? send() : this.#answer(point, request, send));
  }

  async #answer(
    { type: trouble, behind = 0 }: CrashPoint,
    request: ResourceRequest,
    send: () => Promise<ApiResponse>,
  ): Promise<ApiResponse> {
    if (trouble === 'staleRead') return this.#options.staleReads.answer(request, behind);
    if (trouble === 'conflict') return errorResponse(conflict(request, request.name));
    if (trouble === 'refusal') return errorResponse(internalError('the lab refused this request'));
    if (trouble === 'crashBefore') {
      this.#options.onCrash();
      return never();
    }
    const response = await send();
    if (trouble === 'crashAfter') this.#options.onCrash();
    if (trouble === 'lostAnswer') return errorResponse(timeout('the lab lost the answer to this request'));
    return response;
  }

  watch<Item extends { readonly type: string }>(resource: string, items$: Observable<Item>): Observable<Item> {
    return new Observable((subscriber) => {
      if (this.signal.aborted) return;
      const isLate = this.#options.onWatch(resource) !== null;
      // The initial state is not delayed. It ends with the first bookmark, or for client-node, which lists first, with
      // the head of the answer.
      let isNews = false;
      const pass = (run: () => void): void => {
        if (isLate && isNews) this.#options.fabric.after(watchLagMs, () => !this.signal.aborted && run());
        else run();
      };
      const subscription = items$.subscribe({
        next: (item) => {
          pass(() => subscriber.next(item));
          isNews ||= item.type === 'BOOKMARK' || item.type === 'head';
        },
        error: (error: unknown) => pass(() => subscriber.error(error)),
        complete: () => pass(() => subscriber.complete()),
      });
      this.#watches.add(subscription);
      return subscription;
    });
  }
}

function never(): Promise<never> {
  return new Promise(() => {});
}
