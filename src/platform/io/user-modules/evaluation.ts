/**
 * Tracks which instance of a user's file is running its top-level code, so that `defineActor` can register its
 * definition there. A file has several instances, because it is evaluated again for each start of an actor.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { currentEvaluationKey, type Evaluation } from '../../../runtime/ports/modules-port.ts';

interface Tracker {
  (): Evaluation | undefined;
  current?: Evaluation | undefined;
  /** Instances with a top-level await can interleave. */
  readonly awaiting: AsyncLocalStorage<Evaluation>;
  /**
   * The evaluations that are still in a top-level await. The set is weak, because a module whose top level is an
   * endless loop never finishes, and must not keep its simulation in memory.
   */
  readonly unfinished: WeakSet<Evaluation>;
  unfinishedCount: number;
}

const shared = globalThis as { [currentEvaluationKey]?: Tracker };

export function evaluate(evaluation: Evaluation, run: () => void): void {
  const tracker = trackerOfThread();
  const outer = tracker.current;
  tracker.current = evaluation;
  try {
    run();
  } finally {
    tracker.current = outer;
  }
}

export async function evaluateAsync(evaluation: Evaluation, run: () => unknown): Promise<void> {
  const tracker = trackerOfThread();
  const { awaiting, unfinished } = tracker;
  unfinished.add(evaluation);
  tracker.unfinishedCount += 1;
  try {
    await awaiting.run(evaluation, run);
  } finally {
    unfinished.delete(evaluation);
    tracker.unfinishedCount -= 1;
    // An enabled storage slows down every Promise of the thread.
    if (tracker.unfinishedCount === 0) awaiting.disable();
  }
}

function trackerOfThread(): Tracker {
  shared[currentEvaluationKey] ??= Object.assign(currentEvaluation, {
    awaiting: new AsyncLocalStorage<Evaluation>(),
    unfinished: new WeakSet<Evaluation>(),
    unfinishedCount: 0,
  });
  return shared[currentEvaluationKey];
}

function currentEvaluation(): Evaluation | undefined {
  const { current, awaiting, unfinished } = trackerOfThread();
  const inherited = awaiting.getStore();
  return current ?? (inherited !== undefined && unfinished.has(inherited) ? inherited : undefined);
}
