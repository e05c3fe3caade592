/** Runs an actor that a user wrote: loads its module, gives it a context, and carries out its effects. */

import { defer, EMPTY, from, ignoreElements, map, merge, type Observable, switchMap, take, tap } from 'rxjs';
import { shown } from '../../base/argument-checks.ts';
import { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { StoreRef } from '../../kubernetes/protocol/store.ts';
import type { Actor, StreamContext } from '../../runtime/actor/actor.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { Input } from '../../runtime/actor/input.ts';
import { eventsOf, ofType, tells } from '../../runtime/actor/inputs.ts';
import { mailboxInputsMax } from '../../runtime/actor/limits.ts';
import { type Question, tell } from '../../runtime/actor/messages.ts';
import { type AnyProtocol, actorAt } from '../../runtime/actor/protocol.ts';
import { answers } from '../../runtime/actor/serving.ts';
import { Source } from '../../runtime/actor/source.ts';
import type { ModulesArgs, ModulesEvent } from '../../runtime/ports/modules-port.ts';
import type { CustomActor, CustomActorContext, CustomEffect } from './custom-actor.ts';
import { ActorLocks } from './locks.ts';
import { checkEffect, checkQuestion } from './messages.ts';

export interface CustomArgs extends ModulesArgs {
  /** The one module whose default export is the actor. */
  readonly modules: readonly [string];
  /** The value of `context.args`. */
  readonly args: unknown;
  /** Paths of API servers, the preferred ones first. */
  readonly apiServers: readonly ApiServerRef[];
  readonly replicas: readonly StoreRef[];
}

const effectTypes: ReadonlySet<unknown> = new Set<CustomEffect['type']>(['log', 'send', 'reply']);

export const hostActor: Actor<CustomArgs, AnyProtocol, { readonly modules: ModulesEvent }> = (inputs$, context) => {
  const messages = new Messages();
  const connection = connect(context);
  const holds = new ActorLocks(connection, context, inputs$.pipe(ofType('stop')));
  const customContext = contextFor(messages.received$, holds, context);
  const taken$ = inputs$.pipe(
    tap((input) => messages.take(input)),
    ignoreElements(),
  );
  const effects$ = eventsOf(inputs$, 'modules').pipe(
    take(1),
    map(actorOf),
    switchMap((actor) => merge(actor(customContext), messages.release$)),
    map(checked),
  );
  // Others can take over at once if the actor gives up its locks and leaderships before it ends.
  const stopped$ = holds.released$.pipe(map((): Effect => ({ type: 'stop' })));
  return merge(connection.upkeep$, holds.upkeep$, taken$, effects$, stopped$);
};

/** Holds the messages for the user's code until that code is loaded and has subscribed to them. */
class Messages {
  readonly received$ = new Source<Input>();
  /** Passes the waiting messages on, in order, when it is subscribed to. Emits nothing. */
  readonly release$: Observable<never> = defer(() => {
    const waiting = this.#waiting ?? [];
    this.#waiting = null;
    for (const input of waiting) this.received$.feed(input);
    return EMPTY;
  });
  /** Null once the user's code runs. */
  #waiting: Input[] | null = [];

  take(input: Input): void {
    if (input.type !== 'tell' && input.type !== 'ask' && input.type !== 'cancelled') return;
    if (this.#waiting === null) {
      this.received$.feed(input);
      return;
    }
    if (this.#waiting.length === mailboxInputsMax) throw new RangeError('too many messages wait for the module');
    this.#waiting.push(input);
  }
}

/** Returns the actor that a module exports. Throws an error that says what is wrong with the module. */
export function actorOf(event: ModulesEvent): CustomActor {
  if (event.type === 'failed') throw new TypeError(`${event.url} cannot be imported: ${event.message}`);
  const [module] = event.modules;
  const actor = module?.exports['default'];
  if (typeof actor === 'function') return actor as CustomActor;
  throw new TypeError(`the default export of ${module?.url} must be a function (the actor), but is ${typeof actor}`);
}

function connect(context: StreamContext<CustomArgs>): ApiConnection {
  const { path } = context.self;
  const servers$ = context.args$.pipe(map(({ apiServers }) => apiServers));
  const credentials = { type: 'component', user: `threemaster:actor:${path}`, groups: ['system:masters'] } as const;
  return new ApiConnection({ servers$, credentials, userAgent: `threemaster-actor/${path}` }, context);
}

function contextFor(
  messages$: Observable<Input>,
  holds: ActorLocks,
  context: StreamContext<CustomArgs>,
): CustomActorContext {
  const { args, self, random, scheduler, ask$, now } = context;
  return {
    name: self.path,
    args: args.args,
    random,
    scheduler,
    ask$: <Reply>(question: Question<Reply>) =>
      defer(() => {
        checkQuestion(question);
        return ask$<Reply>(question);
      }),
    api: holds.api(),
    nowMs: () => now().wallMs,
    leads$: (name) => holds.leads$(name),
    leadership$: (name) => holds.leadership$(name),
    lock$: (name) => holds.lock$(name),
    tell: (to, type, message) => tell(actorAt<AnyProtocol>(to), type, message),
    tells$: (type) => tells(messages$, type) as Observable<never>,
    answers$: (type, answer) =>
      answers(messages$, type, (request) => from(answer(request as never))) as Observable<CustomEffect>,
  };
}

/** Throws if the effect is of another type. Actors in plain JavaScript can emit anything. */
function checked(effect: CustomEffect): CustomEffect {
  if (effectTypes.has((effect as CustomEffect | null)?.type)) {
    checkEffect(effect);
    return effect;
  }
  throw new TypeError(
    `an actor emits effects of type log, send or reply, not ${shown(effect)}: add ignoreElements() to streams that emit no effects`,
  );
}
