/** Runs an actor that a user wrote: loads its module, gives it a context, and carries out its effects. */

import { filter, from, map, merge, mergeMap, of, take } from 'rxjs';
import { shown } from '../../base/argument-checks.ts';
import { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { StoreRef } from '../../kubernetes/protocol/store.ts';
import type { Actor, StreamContext } from '../../runtime/actor/actor.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import { eventsOf, ofType } from '../../runtime/actor/inputs.ts';
import { type AnyProtocol } from '../../runtime/actor/protocol.ts';
import { Source } from '../../runtime/actor/source.ts';
import type { CompiledModule, ModulesArgs, ModulesEvent } from '../../runtime/ports/modules-port.ts';
import { contextFor } from './actor-context.ts';
import { behave$, values$ } from './behaviour.ts';
import { callSiteOf, markCallSite, tracedContext } from './call-sites.ts';
import type { CustomActor, CustomEffect } from './custom-actor.ts';
import type { ActorDefinition } from './define-actor.ts';
import { Inbox } from './inbox.ts';
import { ActorLocks } from './locks.ts';
import { checkEffect } from './messages.ts';
import { encodePayload } from './payloads.ts';

export interface CustomArgs extends ModulesArgs {
  /** The one module whose default export is the actor. */
  readonly modules: readonly [CompiledModule];
  /** The value of `context.args`. */
  readonly args: unknown;
  /** Paths of API servers, the preferred ones first. */
  readonly apiServers: readonly ApiServerRef[];
  readonly replicas: readonly StoreRef[];
}

const effectTypes: ReadonlySet<unknown> = new Set<CustomEffect['type']>(['log', 'send', 'reply']);

export const noApiServer = 'this cluster has no API server: add apiserver to the parts of a master';

export const hostActor: Actor<CustomArgs, AnyProtocol, { readonly modules: ModulesEvent }> = (inputs$, given) => {
  const context = tracedContext(given);
  const inbox = new Inbox();
  const outbox$ = new Source<Effect>();
  const connection = connect(context);
  const connected = (): ApiConnection => {
    if (connection.hasServers) return connection;
    // An actor that tries again after each error would otherwise fail in silence.
    outbox$.feed({ type: 'log', level: 'error', message: noApiServer, fields: {} });
    throw new Error(noApiServer);
  };
  const holds = new ActorLocks(connected, context, inputs$.pipe(ofType('stop')));
  const customContext = contextFor(context, inbox, holds, (effect) => outbox$.feed(outgoing(effect)));
  const refusals$ = inputs$.pipe(mergeMap((input) => inbox.take(input)));
  const effects$ = eventsOf(inputs$, 'modules').pipe(
    take(1),
    mergeMap((event) => {
      if (event.type === 'failed') throw new TypeError(`${event.url} cannot be imported: ${event.message}`);
      const actor = event.modules[0]?.exports['default'] as CustomActor | ActorDefinition;
      if (typeof actor === 'function') return of(from(actor(customContext)).pipe(map(outgoing)));
      return values$(actor.start(customContext)).pipe(map((behaviour) => behave$(behaviour, inbox)));
    }),
    mergeMap((incarnation$) => merge(incarnation$, inbox.release$)),
  );
  // Others can take over at once if the actor gives up its locks and leaderships before it ends.
  const stopped$ = holds.released$.pipe(map((): Effect => ({ type: 'stop' })));
  return merge(connection.upkeep$, holds.upkeep$, outbox$, refusals$, effects$, stopped$);
};

function connect(context: StreamContext<CustomArgs>): ApiConnection {
  const { path } = context.self;
  const servers$ = context.args$.pipe(
    map(({ apiServers }) => apiServers),
    filter(({ length }) => length > 0),
  );
  const credentials = { type: 'component', user: `threemaster:actor:${path}`, groups: ['system:masters'] } as const;
  return new ApiConnection({ servers$, credentials, userAgent: `threemaster-actor/${path}` }, context);
}

/** Returns an effect as it is sent. Throws if it is none: actors in plain JavaScript can emit anything. */
function outgoing(effect: CustomEffect): CustomEffect {
  if (effectTypes.has((effect as CustomEffect | null)?.type)) {
    checkEffect(effect);
    if (effect.type !== 'send') return effect;
    const { body } = effect;
    return { ...effect, body: markCallSite({ ...body, message: encodePayload(body.message) }, callSiteOf(body)) };
  }
  throw new TypeError(
    `an actor emits effects of type log, send or reply, not ${shown(effect)}: add ignoreElements() to streams that emit no effects`,
  );
}
