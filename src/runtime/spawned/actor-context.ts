/**
 * Builds the `context` object that the function of a spawned actor (an actor that a user has written) receives, with
 * members such as `spawn`, `actor`, `sleep` and `log`.
 */
import { defer, firstValueFrom, map, type Observable } from 'rxjs';
import { number, requireArgument, shown, text } from '../../base/argument-checks.ts';
import type { StreamContext } from '../actor/actor.ts';
import type { Effect } from '../actor/effect.ts';
import type { AskRequest } from '../actor/messages.ts';
import { decodePayload, encodePayload } from '../actor/payloads.ts';
import { sleep } from './actor-messenger.ts';
import { type Messenger, refTo } from './actor-ref.ts';
import { callSiteOf, markCallSite, traced } from './call-sites.ts';
import type { ChildSpawner } from './child-spawner.ts';
import type { CustomEffect } from './custom-effect.ts';
import type { ActorDefinition, AskOptions, CustomActorContext } from './define-actor.ts';
import { askTimeoutMs } from './define-actor.ts';
import type { Handlers } from './handlers.ts';
import { checkEffect, checkRequest } from './messages.ts';
import type { BuiltIns, ContextServices, Services } from './services.ts';
import type { SpawnedArgs } from './spawned-args.ts';

export interface ContextParts {
  readonly messenger: Messenger;
  readonly handlers: Handlers;
  readonly services: Services;
  readonly children: ChildSpawner;
  readonly stop: () => void;
  readonly signal: () => AbortSignal;
  readonly emit: (effect: Effect) => void;
}

const effectTypes: ReadonlySet<unknown> = new Set<CustomEffect['type']>(['log', 'send', 'reply']);

export function contextFor(context: StreamContext<SpawnedArgs>, parts: ContextParts): CustomActorContext {
  const { args, self, random, scheduler, now } = context;
  const { messenger, handlers, services, children, stop, signal, emit } = parts;
  const ask$ = <Reply>(query: AskRequest<Reply>): Observable<Reply> =>
    traced(() =>
      defer(() => {
        checkRequest(query, services);
        return reply$(context, messenger, query);
      }),
    );
  const actor = (to: string): object => {
    requireArgument('actor: name', text('the name of an actor'), to);
    if (!services.isBuiltIn(to)) return refTo(messenger, to);
    const ask = (type: string, request: unknown, { timeoutMs = askTimeoutMs }: AskOptions = {}): Promise<unknown> =>
      firstValueFrom(ask$({ to, body: { type, request }, timeoutMs }));
    return { ...refTo(messenger, to), ask };
  };
  const spawn = (name: string, definition: ActorDefinition, options?: object): Promise<object> =>
    children.spawn(name, definition, options);
  const own: Omit<CustomActorContext, keyof ContextServices> = {
    name: self.path,
    args: decodePayload(args.args, messenger.refTo),
    random,
    scheduler,
    get signal() {
      return signal();
    },
    nowMs: () => now().wallMs,
    async sleep(durationMs) {
      requireArgument('sleep: durationMs', number, durationMs);
      await sleep(scheduler, durationMs);
    },
    log: (message, fields = {}) => emit(outgoing({ type: 'log', level: 'info', message, fields }, services)),
    actor: actor as CustomActorContext['actor'],
    spawn: spawn as CustomActorContext['spawn'],
    stop,
    ask$,
    tell: (to, type, message) => ({ type: 'send', to, body: traced(() => markCallSite({ type, message })) }),
    tells$: (type) => handlers.tells$(type) as Observable<never>,
    answers$: (type, respond) => handlers.answers$(type, respond),
  };
  return Object.defineProperties(own, Object.getOwnPropertyDescriptors(services.members)) as CustomActorContext;
}

/**
 * Returns an effect as it is sent. Throws if the value is not an effect, because actors in plain JavaScript can emit
 * anything.
 */
export function outgoing(effect: CustomEffect, builtIns: BuiltIns): Effect {
  if (!effectTypes.has((effect as CustomEffect | null)?.type))
    throw new TypeError(
      `an actor emits effects of type log, send or reply, not ${shown(effect)}: add ignoreElements() to streams that emit no effects`,
    );
  checkEffect(effect, builtIns);
  if (effect.type !== 'send') return effect;
  const { type, message } = effect.body;
  const body = markCallSite({ type, message: encodePayload(message, 'tell: message') }, callSiteOf(effect.body));
  return { overflow: 'queue', ...effect, body };
}

/** Built-in actors exchange plain data, and spawned ones encoded payloads. */
function reply$<Reply>({ ask$ }: StreamContext, messenger: Messenger, query: AskRequest<Reply>): Observable<Reply> {
  const { type, request } = query.body;
  if (messenger.isBuiltIn(query.to)) return ask$({ ...query, body: markCallSite({ type, request }) });
  const body = markCallSite({ type, request: encodePayload(request, 'ask$: request') });
  return ask$({ ...query, body }).pipe(map((reply) => decodePayload(reply, messenger.refTo) as Reply));
}
