/** Tells `defineActor` which instance of a file is running its top-level code. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { currentEvaluationKey, type Evaluation } from '../../../runtime/ports/modules-port.ts';

interface Tracker {
  (): Evaluation | undefined;
  current?: Evaluation | undefined;
  /** Instances with a top-level await can interleave. */
  readonly awaiting: AsyncLocalStorage<Evaluation>;
  readonly unfinished: Set<Evaluation>;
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
  const { awaiting, unfinished } = trackerOfThread();
  unfinished.add(evaluation);
  try {
    await awaiting.run(evaluation, run);
  } finally {
    unfinished.delete(evaluation);
    // An enabled storage slows down every Promise of the thread.
    if (unfinished.size === 0) awaiting.disable();
  }
}

function trackerOfThread(): Tracker {
  shared[currentEvaluationKey] ??= Object.assign(currentEvaluation, {
    awaiting: new AsyncLocalStorage<Evaluation>(),
    unfinished: new Set<Evaluation>(),
  });
  return shared[currentEvaluationKey];
}

function currentEvaluation(): Evaluation | undefined {
  const { current, awaiting, unfinished } = trackerOfThread();
  const inherited = awaiting.getStore();
  return current ?? (inherited !== undefined && unfinished.has(inherited) ? inherited : undefined);
}
