/**
 * Shuts actors down in the order of their dependencies, when a cluster stops or a master is stopped gracefully. Spawned
 * actors stop first, then the servers for clients. Controllers and scheduler follow, and give up their leadership while
 * the store is still running. The store stops last, and its leader after its followers. The shutdown waits as long as
 * actors keep ending; those that take too long are killed with their threads.
 */
import { filter, firstValueFrom, Subscription } from 'rxjs';
import { stopGraceMs } from '../../runtime/actor/limits.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import type { Clock, Fabric } from '../../runtime/fabric/fabric.ts';
import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import { spawnedRoleName } from '../../runtime/spawned/spawned-args.ts';
import type { Bridge } from '../fabric/bridge.ts';

export interface ShutdownOptions {
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  /** The threads whose actors are stopped: all threads of a cluster, or those of one master. */
  readonly threads: readonly ThreadDesign[];
  readonly ends: ActorEnds;
  /** Returns whether the actor at a path is running and not paused. */
  readonly isReachable: (path: string) => boolean;
  /** Resolves with the path of the replica that leads the store, or null. */
  readonly leader: () => Promise<string | null>;
}

/**
 * Dispatches the reports that actors have ended. Listeners are kept by path, because thousands of them can wait at
 * once.
 */
export class ActorEnds {
  /** The time of the last report. */
  lastAtMs = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  note(path: string): void {
    this.lastAtMs = this.#clock.monotonicMs();
    for (const listener of this.#waiting.get(path) ?? []) listener();
  }

  /** Calls `listener` when the actor at `path` ends, until the returned function is called. */
  listen(path: string, listener: () => void): () => void {
    const listeners = this.#waiting.get(path) ?? new Set();
    this.#waiting.set(path, listeners.add(listener));
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) this.#waiting.delete(path);
    };
  }
}

interface Stoppable {
  readonly thread: string;
  readonly path: string;
  readonly role: string;
}

/**
 * The time limit in which at least one actor has to end. A gateway first responds to the requests that it has received.
 * An idle cluster needs 30 ms to stop all actors.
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
  ['balancer', 'gateway', 'registry', 'etcd'],
  ['controllers', 'scheduler'],
  ['kubelet', 'runtime'],
  ['apiserver'],
];

const storeRoles: ReadonlySet<string> = new Set(['store', 'etcdStore']);

/** Stops the actors in order. Resolves when all have ended, or when one takes too long. Never rejects. */
export async function shutDown(options: ShutdownOptions): Promise<void> {
  if (options.bridge.isClosed) return;
  await stopSpawned(options);
  const { fabric, ends } = options;
  const startMs = fabric.monotonicMs();
  const waits = new Subscription();
  const late = new Promise<void>((giveUp) => {
    const dueMs = (): number => Math.min(Math.max(startMs, ends.lastAtMs) + silenceMs, startMs + shutdownMs);
    const waitUntil = (atMs: number): void =>
      waits.add(fabric.after(atMs - fabric.monotonicMs(), () => (dueMs() > atMs ? waitUntil(dueMs()) : giveUp())));
    waitUntil(dueMs());
  });
  await fabric.drive(Promise.race([stopInOrder(options, waits), late]));
  waits.unsubscribe();
}

/**
 * Stops the spawned actors. Their `stop` hooks can use the whole grace period, after which their hosts end them, unless
 * a thread is blocked.
 */
async function stopSpawned(options: ShutdownOptions): Promise<void> {
  const spawned = reachableActors(options).filter(({ role }) => role === spawnedRoleName);
  if (spawned.length === 0) return;
  const { fabric } = options;
  const waits = new Subscription();
  await fabric.drive(withinTime(fabric, stopAll(options, waits, spawned), stopGraceMs + silenceMs, undefined));
  waits.unsubscribe();
}

/** `waits` is closed when the time is over. */
async function stopInOrder(options: ShutdownOptions, waits: Subscription): Promise<void> {
  const actors = reachableActors(options);
  for (const roles of stages) {
    if (waits.closed) return;
    await stopAll(
      options,
      waits,
      actors.filter(({ role }) => roles.includes(role)),
    );
  }
  const replicas = actors.filter(({ role }) => storeRoles.has(role));
  if (replicas.length === 0) return;
  const leader = await options.leader();
  if (waits.closed) return;
  await stopAll(
    options,
    waits,
    replicas.filter(({ path }) => path !== leader),
  );
  if (waits.closed) return;
  await stopAll(
    options,
    waits,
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
async function stopAll(options: ShutdownOptions, waits: Subscription, actors: readonly Stoppable[]): Promise<void> {
  const { fabric, bridge, ends } = options;
  await Promise.all(
    actors.map(async ({ thread, path }) => {
      const reported = new Promise<void>((resolve) => waits.add(ends.listen(path, resolve)));
      const gone = firstValueFrom(bridge.watch(path).pipe(filter(({ status }) => status === 'terminated')));
      // This fails if the thread dies first. Then the actor has ended, too.
      await fabric.stopActor(thread, path).catch(() => {});
      await Promise.race([reported, gone.then(() => pass(fabric, reportGraceMs))]);
    }),
  );
}

function pass(fabric: Fabric, durationMs: number): Promise<void> {
  return new Promise((resolve) => {
    fabric.after(durationMs, resolve);
  });
}
