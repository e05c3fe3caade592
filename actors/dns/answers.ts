/**
 * Answers the queries of the cluster's DNS actor from informer caches of namespaces, Services and EndpointSlices. The
 * first query starts the watches and waits for their data.
 */
import { defer, filter, map, merge, mergeMap, type Observable, shareReplay, take, tap, timer } from 'rxjs';
import type { KubeObject } from '../../src/kubernetes/api/object-meta.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { EndpointSlice } from '../../src/kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../src/kubernetes/kinds/service/types.ts';
import {
  type NameServerCommand,
  type NameServerEvent,
  serverFailure,
} from '../../src/kubernetes/ports/name-server-port.ts';
import { answerQuestion, type OwnAddresses } from '../../src/node/network/dns/answer-question.ts';
import { Directory, directoryIndexes } from '../../src/node/network/dns/directory.ts';
import { firstListTimeoutMs } from '../../src/node/network/dns/limits.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

type Asked = Extract<NameServerEvent, { type: 'asked' }>;

const core = { group: '', version: 'v1' };
const sliceResource = { group: 'discovery.k8s.io', version: 'v1', resource: 'endpointslices' };

export class Answers {
  readonly #context: StreamContext;
  readonly #addresses: OwnAddresses;
  /** Emits immediately if the caches are complete, and after each change. */
  readonly #directory$: Observable<Directory>;
  #changedMs = 0;

  constructor(api: ApiConnection, addresses: OwnAddresses, context: StreamContext) {
    this.#context = context;
    this.#addresses = addresses;
    const caches = {
      namespaces: api.informer<KubeObject>({ resource: { ...core, resource: 'namespaces' }, output: 'metadata' }),
      services: api.informer<Service>({
        resource: { ...core, resource: 'services' },
        indexes: directoryIndexes.services,
      }),
      slices: api.informer<EndpointSlice>({ resource: sliceResource, indexes: directoryIndexes.slices }),
    };
    const { namespaces, services, slices } = caches;
    const directory = new Directory({
      namespaces: namespaces.indexer,
      services: services.indexer,
      slices: slices.indexer,
    });
    this.#directory$ = defer(() => merge(api.changes$(namespaces), api.changes$(services), api.changes$(slices))).pipe(
      tap(() => {
        this.#changedMs = context.now().wallMs;
      }),
      filter(() => namespaces.hasSynced && services.hasSynced && slices.hasSynced),
      map(() => directory),
      shareReplay({ bufferSize: 1, refCount: false }),
    );
  }

  answered$(events$: Observable<NameServerEvent>): Observable<NameServerCommand> {
    return events$.pipe(
      filter((event): event is Asked => event.type === 'asked'),
      mergeMap((asked) => this.#answer$(asked)),
    );
  }

  #answer$({ query, question }: Asked): Observable<NameServerCommand> {
    const { random, scheduler } = this.#context;
    const late$ = timer(firstListTimeoutMs, scheduler).pipe(map(() => null));
    return merge(this.#directory$, late$).pipe(
      take(1),
      map((directory): NameServerCommand => {
        if (directory === null) return { type: 'answer', query, answer: serverFailure };
        const serial = Math.floor(this.#changedMs / 1_000);
        return {
          query,
          ...answerQuestion(question, { directory, random, serial, ...this.#addresses }),
        };
      }),
    );
  }
}
