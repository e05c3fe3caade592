/**
 * Chooses the masters for a load balancer that is configured with health checks, as a real one is. It knows only what
 * these checks report. So a dead master gets connections until it has failed enough checks, and a master that is marked
 * as down keeps those that it has.
 */

import { BehaviorSubject, defer, map, merge, mergeMap, type Observable, of, repeat, timer } from 'rxjs';
import type { Master, SimulatedBalancerArgs } from '../../src/cluster/actor-args/balancer.ts';
import { parseQuery } from '../../src/kubernetes/http/query.ts';
import { onNoReply } from '../../src/kubernetes/informers/operators.ts';
import type { NonResourceRequest } from '../../src/kubernetes/protocol/apiserver.ts';
import { type BalancerProtocol, backendMessages } from '../../src/kubernetes/protocol/balancer.ts';
import type { GatewayAddress } from '../../src/kubernetes/protocol/gateway.ts';
import { RoundRobin } from '../../src/node/network/round-robin.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import { askRequest } from '../../src/runtime/actor/messages.ts';
import { replies } from '../../src/runtime/actor/serving.ts';
import { relay } from './relay.ts';

type Backend = Omit<Master, 'gateway'> & Partial<Master>;

/** New masters are checked this often, so that a cluster starts quickly. */
const startIntervalMs = 25;
const credentials = { type: 'component', user: 'load-balancer', groups: ['system:masters'] } as const;

export class CheckedMasters {
  readonly #backends: RoundRobin;
  readonly #addresses = new Map<string, GatewayAddress>();
  readonly #names$ = new BehaviorSubject<readonly string[]>([]);
  readonly #request: NonResourceRequest;
  readonly #intervalMs: number;
  readonly #context: StreamContext;

  constructor(checks: SimulatedBalancerArgs['checks'], context: StreamContext) {
    const [path = '', query = ''] = checks.healthPath.split('?');
    this.#request = { type: 'nonResource', path, accept: '*/*', credentials, ...parseQuery(query) };
    this.#backends = new RoundRobin(checks);
    this.#intervalMs = checks.intervalMs;
    this.#context = context;
  }

  /** Emits the names of the masters that are up, and again when they change. */
  get names$(): Observable<readonly string[]> {
    return this.#names$;
  }

  /** Checks these masters from now on. Others receive no more connections. */
  follow$(masters: readonly Backend[]): Observable<Effect> {
    this.#backends.keepOnly(masters.map(({ name }) => name));
    this.#names$.next(this.#backends.up());
    return merge(...masters.map((master) => this.#checks$(master)));
  }

  /** Emits the command for a new connection. As in Kubernetes, it can lead to a master that its client cannot reach. */
  join$(connection: number): Observable<Effect> {
    const backend = this.#backends.next() ?? '';
    const address = this.#addresses.get(backend);
    return of(relay(address ? { type: 'join', connection, backend, ...address } : { type: 'refuse', connection }));
  }

  /** Tells this library's own client which master to use, because its requests are actor messages and use no socket. */
  replies$(inputs$: Observable<Input<BalancerProtocol>>): Observable<Effect> {
    return merge(
      replies(inputs$, 'route', () => of({ master: this.#backends.next() })),
      replies(inputs$, 'backends', () => of(this.#backends.up())),
    );
  }

  #checks$(master: Backend): Observable<Effect> {
    const { name } = master;
    const pause$ = () =>
      timer(this.#backends.isNew(name) ? startIntervalMs : this.#intervalMs, this.#context.scheduler);
    return defer(() => this.#check$(master)).pipe(
      onNoReply(() => of(false)),
      mergeMap((hasPassed) => this.#note(name, hasPassed)),
      repeat({ delay: pause$ }),
    );
  }

  #check$({ name, gateway, apiServer }: Backend): Observable<boolean> {
    const { ask$ } = this.#context;
    const isHealthy$ = ask$(askRequest(apiServer, 'call', this.#request, this.#intervalMs)).pipe(
      map(({ status }) => status === 200),
    );
    if (gateway === undefined) return isHealthy$;
    return ask$(askRequest(gateway, 'address', null, this.#intervalMs)).pipe(
      mergeMap((address) => {
        if ('failure' in address) return of(false);
        this.#addresses.set(name, address);
        return isHealthy$;
      }),
    );
  }

  #note(master: string, hasPassed: boolean): readonly Effect[] {
    if (!this.#backends.noteCheck(master, hasPassed)) return [];
    this.#names$.next(this.#backends.up());
    return [{ type: 'log', level: 'info', message: backendMessages[hasPassed ? 'up' : 'down'], fields: { master } }];
  }
}
