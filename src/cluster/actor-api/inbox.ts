/** The messages to an actor of the user. They wait until its code is loaded and has subscribed to them. */
import { defer, finalize, from, map, mergeMap, type Observable } from 'rxjs';
import { plainData, requireArgument } from '../../base/argument-checks.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { Input } from '../../runtime/actor/input.ts';
import { tells } from '../../runtime/actor/inputs.ts';
import { mailboxInputsMax } from '../../runtime/actor/limits.ts';
import { replies } from '../../runtime/actor/serving.ts';
import { Source } from '../../runtime/actor/source.ts';
import { decodePayload, encodePayload } from './payloads.ts';

export class Inbox {
  readonly #received$ = new Source<Input>();
  /** The type of each subscription to `answers$`. */
  readonly #answered: string[] = [];
  /** Null once the user's code runs. */
  #waiting: Input[] | null = [];

  /** Passes the waiting messages on, in order, when it is subscribed to. Emits the effects of `take`. */
  readonly release$: Observable<Effect> = defer(() => {
    const waiting = this.#waiting ?? [];
    this.#waiting = null;
    return from(waiting).pipe(mergeMap((input) => this.take(input)));
  });

  /** Returns the refusal of a request that nothing answers. */
  take(input: Input): readonly Effect[] {
    if (input.type !== 'tell' && input.type !== 'ask' && input.type !== 'cancelled') return [];
    if (this.#waiting !== null) {
      if (this.#waiting.push(input) > mailboxInputsMax)
        throw new RangeError('too many messages are queued while the actor starts');
      return [];
    }
    if (input.type === 'ask' && !this.#answered.includes(input.body.type)) {
      const message = `it has no handler for "${input.body.type}"; it handles ${this.#answered.join(', ') || 'no requests'}`;
      const cause = { name: 'TypeError', message, stack: `TypeError: ${message}` };
      return [{ type: 'refuse', request: input.request, code: 'unknownQuestion', cause }];
    }
    this.#received$.feed(input);
    return [];
  }

  tells$(type: string): Observable<never> {
    return tells(this.#received$, type).pipe(map((message) => decodePayload(message) as never));
  }

  answers$(
    type: string,
    respond: (request: never) => Observable<unknown>,
    onError: 'fail' | 'refuse',
  ): Observable<Effect> {
    const reply$ = (request: unknown): Observable<unknown> =>
      defer(() => respond(decodePayload(request) as never)).pipe(
        map((reply) => {
          requireArgument(`the reply to ${type}`, plainData, reply);
          return encodePayload(reply);
        }),
      );
    return defer(() => {
      this.#answered.push(type);
      return replies(this.#received$, type, reply$, onError);
    }).pipe(finalize(() => this.#answered.splice(this.#answered.indexOf(type), 1)));
  }
}
