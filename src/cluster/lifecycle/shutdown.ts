/**
 * Stops actors in the order of their dependencies. The servers for clients stop first. Controllers and scheduler
 * follow, and give up their leadership while the store is still running. The store stops last, and its leader after its
 * followers. This continues as long as one actor after another ends. Actors that take too long are killed with their
 * threads.
 */
import { filter, firstValueFrom, type Observable } from 'rxjs';
import type { ClusterEvent } from '../events.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { Fabric } from '../fabric/fabric.ts';
import type { ThreadDesign } from '../topology/topology.ts';

export interface ShutdownOptions {
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  /** The threads whose actors are stopped: all threads of a cluster, or those of one master. */
  readonly threads: readonly ThreadDesign[];
  readonly events$: Observable<ClusterEvent>;
  /** Returns whether the actor at a path is running and not paused. */
  readonly isReachable: (path: string) => boolean;
  /** Resolves with the path of the replica that leads the store, or null. */
  readonly leader: () => Promise<string | null>;
}

interface Stoppable {
  readonly thread: string;
  readonly path: string;
  readonly role: string;
}

/**
 * The time limit in which at least one actor has to end. A gateway first answers the requests that it has received. An
 * idle cluster needs 30 ms to stop all actors.
 */
const silenceMs = 1_000;
/** The time limit for all actors together, for the case that the machine is busy. */
const shutdownMs = 3_000;

/**
 * How long to wait for the last report of an actor after its link says that it has ended. Actors that had ended before
 * send no report.
 */
const reportGraceMs = 30;

/** Roles that are stopped together, in order. The store follows. */
const stages: readonly (readonly string[])[] = [
  ['custom'],
  ['balancer', 'gateway', 'registry', 'etcd'],
  ['controllers', 'scheduler'],
  ['kubelet', 'runtime'],
  ['apiserver'],
];

const storeRoles: ReadonlySet<string> = new Set(['store', 'etcdStore']);

/** Stops the actors in order. Resolves when all have ended, or when one takes too long. Never rejects. */
export async function shutDown(options: ShutdownOptions): Promise<void> {
  const { fabric, events$ } = options;
  const endMs = fabric.monotonicMs() + shutdownMs;
  let isLate = false;
  let cancel = (): void => {};
  let giveUp = (): void => {};
  const late = new Promise<void>((resolve) => {
    giveUp = () => {
      isLate = true;
      resolve();
    };
  });
  const wait = (): void => {
    cancel();
    cancel = fabric.after(Math.max(0, Math.min(silenceMs, endMs - fabric.monotonicMs())), giveUp);
  };
  const ends = events$.pipe(filter(({ type }) => type === 'actorEnded')).subscribe(wait);
  wait();
  await fabric.drive(Promise.race([stopInOrder(options, () => isLate), late]));
  ends.unsubscribe();
  cancel();
}

async function stopInOrder(options: ShutdownOptions, isLate: () => boolean): Promise<void> {
  const actors = reachableActors(options);
  for (const roles of stages) {
    if (isLate()) return;
    await stopAll(
      options,
      actors.filter(({ role }) => roles.includes(role)),
    );
  }
  const replicas = actors.filter(({ role }) => storeRoles.has(role));
  if (replicas.length === 0) return;
  const leader = await options.leader();
  if (isLate()) return;
  await stopAll(
    options,
    replicas.filter(({ path }) => path !== leader),
  );
  if (isLate()) return;
  await stopAll(
    options,
    replicas.filter(({ path }) => path === leader),
  );
}

function reachableActors({ threads, isReachable }: ShutdownOptions): Stoppable[] {
  const all = threads.flatMap(({ name: thread, actors }) => actors.map(({ path, role }) => ({ thread, path, role })));
  return all.filter(({ path }) => isReachable(path));
}

/**
 * Stops actors. Resolves when each has reported its end, because its last log entries have arrived by then. Actors that
 * had ended before send no report; their link says that they have ended.
 */
async function stopAll({ fabric, bridge, events$ }: ShutdownOptions, actors: readonly Stoppable[]): Promise<void> {
  const waiting = new Map<string, () => void>();
  const reports = events$.subscribe((event) => {
    if (event.type === 'actorEnded') waiting.get(event.path)?.();
  });
  await Promise.all(
    actors.map(async ({ thread, path }) => {
      const reported = new Promise<void>((resolve) => waiting.set(path, resolve));
      const gone = firstValueFrom(bridge.watch(path).pipe(filter(({ status }) => status === 'terminated')));
      // This fails if the thread dies first. Then the actor has ended, too.
      await fabric.stopActor(thread, path).catch(() => {});
      await Promise.race([reported, gone.then(() => pass(fabric, reportGraceMs))]);
    }),
  );
  reports.unsubscribe();
}

function pass(fabric: Fabric, durationMs: number): Promise<void> {
  return new Promise((resolve) => {
    fabric.after(durationMs, resolve);
  });
}
