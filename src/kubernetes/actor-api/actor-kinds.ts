/** Finds the kinds that the code of a spawned actor names, with the cluster's discovery document if necessary. */

import { map, type Observable, timer } from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import { statusErrorOf } from '../api/status.ts';
import type { ApiServerClient, ServerReply } from '../client/api-client.ts';
import { type DiscoveryDocument, discoveryRequest } from '../client/discovered-kinds.ts';
import { type Find, KnownKinds } from '../client/known-kinds.ts';
import type { ApiConnection } from '../informers/api-connection.ts';
import type { CustomResourceDefinition } from '../kinds/customresourcedefinition/types.ts';

const listDefinitions = {
  verb: 'list',
  resource: { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' },
} as const;

export class ActorKinds {
  readonly #connection: () => ApiConnection;
  readonly #context: StreamContext;
  readonly #known = new KnownKinds();

  constructor(connection: () => ApiConnection, context: StreamContext) {
    this.#connection = connection;
    this.#context = context;
  }

  /** Emits the result of `find`. Fails as `KnownKinds.find$` does. */
  find$<Argument, Found>(find: Find<Argument, Found>, argument: Argument): Observable<Found> {
    const { scheduler, now } = this.#context;
    const nowMs = (): number => now().monotonicMs;
    return this.#known.find$(find, argument, {
      discover$: () => this.#read$<DiscoveryDocument>((client) => client.sendRequest(discoveryRequest, nowMs)),
      definitions$: () =>
        this.#read$<{ items: CustomResourceDefinition[] }>((client) => client.send(listDefinitions, nowMs)).pipe(
          map(({ items }) => items),
        ),
      timer$: (delayMs) => timer(delayMs, scheduler),
      nowMs: () => scheduler.now(),
      remainingMs: () => Infinity,
    });
  }

  #read$<T>(request: (client: ApiServerClient) => Flow<ServerReply>): Observable<T> {
    return this.#context
      .run$(() => request(this.#connection().client))
      .pipe(
        map((reply) => {
          if (reply.type === 'refused') throw statusErrorOf(reply.status);
          return reply.object as T;
        }),
      );
  }
}
