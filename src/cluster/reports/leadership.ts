/**
 * Tracks the leader of the store, for `cluster.storeLeader$`, fault plans and the lab. It subscribes to all replicas,
 * because each can have a different view.
 */
import {
  catchError,
  distinct,
  distinctUntilChanged,
  filter,
  map,
  mergeMap,
  NEVER,
  type Observable,
  scan,
  switchMap,
  takeUntil,
} from 'rxjs';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { StoreLeadership } from '../../store/protocol/store.ts';
import type { Leadership } from '../events.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { MemberList } from '../topology/member-list.ts';
import { storePath } from '../topology/names.ts';

export interface LeadershipSources {
  readonly bridge: Bridge;
  readonly roster: MemberList;
  readonly fabric: FabricClock;
}

/** The leader of the store, as the replica of `master` knows it. */
export interface ReplicaView extends StoreLeadership {
  readonly master: string;
}

/** Emits the leader that each replica of the store knows, now and at each change. */
export function replicaViews({
  bridge,
  roster,
}: Pick<LeadershipSources, 'bridge' | 'roster'>): Observable<ReplicaView> {
  return roster.record$.pipe(
    mergeMap(({ masters }) => masters.map(({ name }) => name)),
    // Names of masters are never used again, so each is followed once.
    distinct(),
    mergeMap((master) => viewsOf(bridge, master)),
  );
}

/** Emits whenever a replica of the store reports that it leads, even if another replica reports the same. */
export function claimsOfLeadership(sources: LeadershipSources): Observable<Leadership> {
  const { fabric } = sources;
  return replicaViews(sources).pipe(
    filter(({ role }) => role === 'leader'),
    map(({ master, term }) => ({ leader: master, term, wallMs: fabric.wallMs(), atMs: fabric.trueMs() })),
  );
}

/**
 * Emits the current leader of the store, then each new one. Terms only increase, or stay the same if an etcd has the
 * data. Completes when the cluster stops.
 */
export function leadershipOf(sources: LeadershipSources): Observable<Leadership> {
  return claimsOfLeadership(sources).pipe(
    // A former leader can send a report after its successor did.
    scan((best, next) => (next.term >= best.term ? next : best)),
    distinctUntilChanged((left, right) => left.term === right.term && left.leader === right.leader),
    takeUntil(sources.bridge.closed$),
  );
}

function viewsOf(bridge: Bridge, master: string): Observable<ReplicaView> {
  const path = storePath(master);
  return bridge.watch(path).pipe(
    filter(({ status }) => status === 'running'),
    switchMap(() => bridge.stream(path, { type: 'leadership', request: null }).pipe(catchError(() => NEVER))),
    map((leadership) => ({ master, ...leadership })),
  );
}
