/**
 * Runs one replica of a user's controller in a spawned actor: finds its kinds, takes part in the election as the
 * built-in controllers do, and runs a `Term` whenever it leads.
 */
import {
  BehaviorSubject,
  catchError,
  concatMap,
  defer,
  EMPTY,
  from,
  map,
  type Observable,
  ReplaySubject,
  repeat,
  retry,
  Subject,
  switchMap,
  takeUntil,
  tap,
  throwError,
  timer,
  toArray,
} from 'rxjs';
import { ArgumentError } from '../../../base/argument-checks.ts';
import { controllerUserPrefix } from '../../../control-plane/why/wording.ts';
import { ActorKinds } from '../../../kubernetes/actor-api/actor-kinds.ts';
import { isBadRequest } from '../../../kubernetes/api/status-errors.ts';
import { isOutage } from '../../../kubernetes/client/attempts.ts';
import { mustFindResource } from '../../../kubernetes/client/find-kind.ts';
import { lifeline$ } from '../../../kubernetes/election/death-watch.ts';
import type { LeaderSettings } from '../../../kubernetes/election/leader-settings.ts';
import type { Candidacy } from '../../../kubernetes/election/leadership.ts';
import { campaign$ } from '../../../kubernetes/election/while-leading.ts';
import { ApiConnection } from '../../../kubernetes/informers/api-connection.ts';
import { reconnectMaxMs } from '../../../kubernetes/informers/limits.ts';
import type { ApiServerRef, Fence } from '../../../kubernetes/protocol/apiserver.ts';
import type { StreamContext } from '../../../runtime/actor/actor.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import { actorAt } from '../../../runtime/actor/protocol.ts';
import type { ActorBehaviour, ActorContext } from '../../../runtime/spawned/define-actor.ts';
import type { ServicesHost } from '../../../runtime/spawned/services.ts';
import type { StoreAccess, StoreAccessArgs } from '../../../store/client/store-access.ts';
import type { Revision } from '../../../store/mvcc/key-value.ts';
import { type ControllerGate, withLateWatches } from './controller-gate.ts';
import type { ControllerOptions, ReconcileContext } from './controller-types.ts';
import { Term } from './term.ts';
import type { Replica } from './term-client.ts';
import { kindNamesOf, WatchedKinds } from './watched-kinds.ts';

export interface ReplicaArgs extends StoreAccessArgs, LeaderSettings {
  readonly roleLeaseSeconds: number;
}

/** What a spawned actor has, whether it is a controller or not. */
export interface ActorParts {
  readonly context: StreamContext<ReplicaArgs>;
  readonly host: ServicesHost;
  readonly servers$: Observable<readonly ApiServerRef[]>;
  readonly stored: StoreAccess;
  readonly gate: ControllerGate | undefined;
}

type Effects = Effect | readonly Effect[];
type Lead = (fence: Fence | null) => Observable<Effect>;

export function runController(options: ControllerOptions, actor: ActorContext, parts: ActorParts): ActorBehaviour {
  const { context, host, stored } = parts;
  const election = new Election(context, options);
  const replica = replicaOf(options.name, parts, () => election.refusals$.next());
  host.keep(replica.connection.upkeep$);
  const effects$ = findKinds$(options, replica).pipe(
    takeUntil(election.resign$),
    switchMap((kinds) => {
      const lead: Lead = (fence) => {
        parts.gate?.note('leads');
        return new Term(
          { options, replica, kinds, actor, stored },
          options.fence === false ? null : (fence as ReconcileContext['fence']),
        ).effects$;
      };
      return election.effects$(replica, lead);
    }),
  );
  const ended$ = new ReplaySubject<never>();
  return {
    run: () =>
      effects$.pipe(tap({ next: (effects) => [effects].flat().forEach(host.emit), finalize: () => ended$.complete() })),
    streams: {
      lifeline: ({ createRevision }: { createRevision: Revision }) => lifeline$(election.fence$, createRevision),
    },
    stop: () => {
      election.resign$.next();
      return ended$;
    },
  };
}

class Election {
  readonly fence$ = new BehaviorSubject<Fence | null>(null);
  readonly refusals$ = new Subject<void>();
  readonly resign$ = new ReplaySubject<void>();
  readonly #context: StreamContext<ReplicaArgs>;
  readonly #options: ControllerOptions;

  constructor(context: StreamContext<ReplicaArgs>, options: ControllerOptions) {
    const isUnfenced = options.fence === false;
    this.#context = { ...context, args: { ...context.args, isUnfenced } };
    this.#options = options;
  }

  /** Runs `lead` in each term. Completes when the replica has resigned. */
  effects$({ connection: { client } }: Replica, lead: Lead): Observable<Effects> {
    const { name, leaderElection } = this.#options;
    if (leaderElection === false) return lead(null).pipe(takeUntil(this.resign$));
    const { self, args, args$ } = this.#context;
    const candidacy: Candidacy = {
      key: `/threemaster/elections/controller/${name}`,
      name: self.path,
      ttlSeconds: args.roleLeaseSeconds,
      replicas$: args$.pipe(map(({ replicas }) => replicas)),
      refusals$: this.refusals$.pipe(map(() => 'a write was refused by the fence')),
      resign$: this.resign$,
      pathOf: (leader) => actorAt(leader),
    };
    const led = { task: `controller ${name}`, leaseName: name, releasesLease: false, client };
    const ends = { lost: new Subject<void>(), resigned: new Subject<void>() };
    const ended = (end: keyof typeof ends): Observable<never> => {
      ends[end].next();
      return EMPTY;
    };
    const onFence = (fence: Fence | null): void => this.fence$.next(fence);
    // A process that has lost its Lease exits and starts again. An actor only has to campaign anew.
    return defer(() => campaign$(candidacy, led, this.#context, { lead, onFence, ended })).pipe(
      takeUntil(ends.lost),
      repeat({ delay: () => timer(0, this.#context.scheduler) }),
      takeUntil(ends.resigned),
    );
  }
}

function replicaOf(name: string, { context, host, servers$, gate }: ActorParts, onRefused: () => void): Replica {
  const credentials = { type: 'component', user: controllerUserPrefix + name, groups: ['system:masters'] } as const;
  const identity = { credentials, userAgent: name };
  const { withoutShortcuts = [] } = context.args;
  const connection = new ApiConnection(
    { servers$, withoutShortcuts, ...identity },
    gate === undefined ? context : withLateWatches(context, gate),
  );
  const known = new ActorKinds(() => connection, context);
  return { name, context, host, identity, connection, known, gate, onRefused };
}

/** Emits the kinds once they are served. It waits during an outage, but fails for a kind that is not defined. */
function findKinds$(options: ControllerOptions, { known, context }: Replica): Observable<WatchedKinds> {
  const find$ = (kind: string) =>
    known.find$(mustFindResource, kind).pipe(
      retry({
        delay: (error) => (isOutage(error) ? timer(reconnectMaxMs, context.scheduler) : throwError(() => error)),
      }),
      catchError((error: unknown) => {
        if (!isBadRequest(error)) throw error;
        throw new ArgumentError(
          `${options.name} watches "${kind}", but the cluster has no such kind: check the name, or apply its CRD before you spawn the controller`,
        );
      }),
      map((info) => [kind, info] as const),
    );
  return from(kindNamesOf(options)).pipe(
    concatMap(find$),
    toArray(),
    map((infos) => new WatchedKinds(options, new Map(infos))),
  );
}
