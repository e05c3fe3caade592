/**
 * Tracks work that takes real time and ends by itself, such as loading a module or hashing a password. A simulation
 * does not advance virtual time while such work is pending, and delivers the results in the order of the calls. So the
 * speed of the machine has no effect on a run.
 */
import { AsyncResource } from 'node:async_hooks';
import { setImmediate } from '../../system/real-immediates.ts';
import { attempt, type Simulated, unscoped } from './scope.ts';

/**
 * How many results are free, which means that they are delivered without advancing virtual time. Further ones at the
 * same instant take a little time, because a loop that repeats such work until a timer fires would never end.
 */
const freeResults = 1_000;

const underway = new Set<Promise<unknown>>();
const streaks = new WeakMap<Simulated, { readonly atMs: number; readonly results: number }>();
let lastDelivery: Promise<unknown> = Promise.resolve();

export function holdTimeFor<Result>(work: Promise<Result>): Promise<Result> {
  const ended: Promise<unknown> = work.catch(() => {}).then(() => underway.delete(ended));
  underway.add(ended);
  return work;
}

/** Returns a Promise for the end of the work that is underway now, or null if there is none. */
export function pendingWork(): Promise<unknown> | null {
  return underway.size === 0 ? null : Promise.all(underway);
}

/** Calls `run` in a later turn of the event loop, without counting as work of the current scope. */
export function inNextTurn(run: () => void): void {
  unscoped(() => setImmediate(run));
}

/**
 * Calls `deliver` in a task of its own when `work` has settled, unless the caller has died. Results have the order of
 * their calls, whichever ends first.
 */
export function deliverAfter(simulated: Simulated, work: Promise<unknown> | null, deliver: () => void): void {
  const task = AsyncResource.bind(() => {
    if (simulated.realm.isOver) deliver();
    else if (!isFree(simulated)) simulated.startTimer('setImmediate', deliver, 0, []);
    else if (simulated.isAlive()) attempt(deliver);
  });
  const inTask = (done: (value: null) => void): void =>
    inNextTurn(() => {
      done(null);
      task();
    });
  lastDelivery = unscoped(() => holdTimeFor(Promise.allSettled([lastDelivery, work]).then(() => new Promise(inTask))));
}

/** Does the same for the result of a Promise. */
export function inOrder(simulated: Simulated, work: Promise<unknown>): Promise<unknown> {
  return new Promise((resolve) => deliverAfter(simulated, work, () => resolve(work)));
}

/** Counts a result, and returns whether it may take no time. */
export function isFree(simulated: Simulated): boolean {
  const atMs = simulated.realm.nowMs();
  const streak = streaks.get(simulated);
  const results = streak?.atMs === atMs ? streak.results + 1 : 1;
  streaks.set(simulated, { atMs, results });
  return results <= freeResults;
}
