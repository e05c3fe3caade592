/**
 * Recognizes writes that a client library sends again after an attempt with an unknown result. The library sends the
 * same request object each time, so equal requests of different calls are not confused.
 */
import type { ApiRequest, ApiResponse } from '../../../kubernetes/protocol/apiserver.ts';
import { sendFailures } from '../../../runtime/actor/failure.ts';
import { type Envelope, operation } from '../../../runtime/host/envelope.ts';

/** Statuses with which an API server says that it has done nothing. */
const notDone: ReadonlySet<number> = new Set([429, 503]);

export class Repetitions {
  /** The numbers of the attempts at each write that may have taken effect. */
  readonly #attempts = new WeakMap<ApiRequest, readonly number[]>();

  /** Adds an attempt at a write. Returns the last earlier one that may have taken effect, or null. */
  add(request: ApiRequest, number: number): number | null {
    const earlier = this.#attempts.get(request) ?? [];
    this.#attempts.set(request, [...earlier, number]);
    return earlier.at(-1) ?? null;
  }

  /** Forgets an attempt if its answer says that it had no effect. */
  answered(request: ApiRequest, number: number, answer: Envelope): void {
    const attempts = this.#attempts.get(request);
    if (attempts === undefined || !hadNoEffect(answer)) return;
    const others = attempts.filter((each) => each !== number);
    this.#attempts.set(request, others);
  }
}

function hadNoEffect(answer: Envelope): boolean {
  if (answer[0] === operation.askFailed) return sendFailures[answer[2]].definite;
  return answer[0] === operation.reply && notDone.has((answer[2] as ApiResponse).status);
}
