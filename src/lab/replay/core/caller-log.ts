/**
 * Records the calls of the user's code as their callers see them. It supplies what `MessageLog` cannot learn from the
 * messages of a run: calls that were never sent, and failures that no message carries, such as a timeout.
 */
import { isWithin } from '../../../runtime/actor/address.ts';
import type { InputBody } from '../../../runtime/actor/input.ts';
import type { CallFailure, RunMessage } from './run-message.ts';

/** An attempt at a call. */
export interface Attempt {
  /** Returns the call as a message without a number of its own. */
  readonly unsent: () => RunMessage;
  /** The number of its message, once that is sent. */
  number?: number | undefined;
  failure?: CallFailure | undefined;
}

export class CallerLog {
  readonly #attempts: Attempt[] = [];
  /** The asks without an outcome, by the path of their caller and its number for them. */
  readonly #open = new Map<string, Map<number, Attempt>>();

  /** The calls that have not left their callers. */
  get unsent(): readonly RunMessage[] {
    const unsent = this.#attempts.filter(({ number }) => number === undefined);
    return unsent.map((attempt, index) => {
      const message = withFailure(attempt.unsent(), attempt.failure);
      return { ...message, number: message.number + (index + 1) / (unsent.length + 1) };
    });
  }

  add(attempt: Attempt): Attempt {
    this.#attempts.push(attempt);
    return attempt;
  }

  /** Takes the outcome of an ask from the inputs of its caller. */
  follow(attempt: Attempt, path: string, id: number): void {
    this.#open.set(path, (this.#open.get(path) ?? new Map<number, Attempt>()).set(id, attempt));
  }

  take(path: string, input: InputBody, atMs: number): void {
    if (input.type === 'reply') this.close(path, input.id);
    else if (input.type === 'askFailed') this.close(path, input.id, { code: input.failure.code, atMs });
    else if (input.type === 'started') this.#open.delete(path);
  }

  close(path: string, id: number, failure?: CallFailure): void {
    const attempt = this.#open.get(path)?.get(id);
    if (attempt !== undefined) attempt.failure ??= failure;
    this.#open.get(path)?.delete(id);
  }

  /** Ends the asks of an actor and of its children. */
  callerEnded(ancestor: string, atMs: number): void {
    for (const [path, asks] of this.#open)
      if (isWithin(path, ancestor)) for (const id of asks.keys()) this.close(path, id, { code: 'callerEnded', atMs });
  }

  /** Returns the messages of the run with the failures of their calls. */
  completed(messages: readonly RunMessage[]): readonly RunMessage[] {
    const failures = new Map(this.#attempts.map(({ number, failure }) => [number, failure]));
    for (const { answers, type, fault } of messages)
      if (answers !== undefined && fault !== 'lost' && type === `failed: ${failures.get(answers)?.code}`)
        failures.delete(answers);
    return messages.map((message) => withFailure(message, failures.get(message.number)));
  }
}

function withFailure(message: RunMessage, failure: CallFailure | undefined): RunMessage {
  return failure === undefined ? message : { ...message, failure };
}
