/** Makes the context of an actor of the user. */
import { defer, firstValueFrom, map, type Observable, timer } from 'rxjs';
import { number, requireArgument } from '../../base/argument-checks.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { AskRequest } from '../../runtime/actor/messages.ts';
import { streamedValues$ } from './behaviour.ts';
import { markCallSite, traced } from './call-sites.ts';
import type { CustomActorContext, CustomEffect } from './custom-actor.ts';
import { type AskOptions, askTimeoutMs } from './define-actor.ts';
import type { Inbox } from './inbox.ts';
import type { ActorLocks } from './locks.ts';
import { checkRequest } from './messages.ts';
import { decodePayload, encodePayload } from './payloads.ts';

/** `emit` takes the effects of calls that return none. */
export function contextFor(
  context: StreamContext<{ readonly args: unknown }>,
  inbox: Inbox,
  holds: ActorLocks,
  emit: (effect: CustomEffect) => void,
): CustomActorContext {
  const { args, self, random, scheduler, now } = context;
  const ask$ = <Reply>(query: AskRequest<Reply>): Observable<Reply> =>
    traced(() => defer(() => reply$(context, query)));
  const actor = (to: string): object => ({
    tell: (type: string, message: unknown) => emit(tell(to, type, message)),
    ask: (type: string, request: unknown, { timeoutMs = askTimeoutMs }: AskOptions = {}) =>
      firstValueFrom(ask$({ to, body: { type, request }, timeoutMs })),
  });
  return {
    name: self.path,
    args: decodePayload(args.args),
    random,
    scheduler,
    nowMs: () => now().wallMs,
    async sleep(durationMs) {
      requireArgument('sleep: durationMs', number, durationMs);
      await firstValueFrom(timer(durationMs, scheduler));
    },
    log: (message, fields = {}) => emit({ type: 'log', level: 'info', message, fields }),
    api: holds.api(),
    leads$: (name) => traced(() => holds.leads$(name)),
    leadership$: (name) => traced(() => holds.leadership$(name)),
    lock$: (name) => traced(() => holds.lock$(name)),
    actor: actor as CustomActorContext['actor'],
    ask$,
    tell,
    tells$: (type) => inbox.tells$(type),
    answers$: (type, respond) =>
      inbox.answers$(type, (request) => streamedValues$(respond(request)), 'fail') as Observable<CustomEffect>,
  };
}

function tell(to: string, type: string, message: unknown): CustomEffect {
  return { type: 'send', to, body: traced(() => markCallSite({ type, message })) };
}

function reply$<Reply>({ ask$ }: StreamContext, query: AskRequest<Reply>): Observable<Reply> {
  checkRequest(query);
  const { type, request } = query.body;
  const body = markCallSite({ type, request: encodePayload(request) });
  return ask$({ ...query, body }).pipe(map((reply) => decodePayload(reply) as Reply));
}
