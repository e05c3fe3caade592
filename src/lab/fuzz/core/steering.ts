/**
 * Steers the runs of `fuzz` to the marks that they have seldom reached, and injects faults at the moment of a mark. A
 * mark is a named recovery path that a cluster component reports when it takes it, such as `snapshotInstalled`.
 */

import { type Mark, marksByComponent } from '../../../base/marks.ts';
import type { Random } from '../../../base/random.ts';
import type { FaultAction, FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { TargetNames } from './draw-faults.ts';
import { markPlans } from './mark-plans.ts';

/** The first fault comes within this part of a run, so that the load goes on after the recovery. */
const earlyPart = 0.3;
/** The chance that a steered run gets a second fault, in the middle of the recovery. */
const interruptionChance = 0.5;
/** These come after the grace period of a node, for which a shorter run has no time. */
const afterGrace: ReadonlySet<Mark> = new Set([
  'nodeLost',
  'allNodesLost',
  'nodeTainted',
  'podEvicted',
  'podStatusRepaired',
]);
const graceSeconds = 4;
const slowChance = 0.4;
const ofSingleReplica: readonly Mark[] = ['logReplayed', 'tornWriteCut', 'snapshotSaved', 'leaseExpired'];

/** Returns the marks of the components that a cluster has. */
export function marksIn({ master, part, node }: Pick<TargetNames, 'master' | 'part' | 'node'>): readonly Mark[] {
  const components = new Set([...part, ...(node.length > 0 && part.includes('controllers') ? ['nodes'] : [])]);
  return Object.entries({ ...marksByComponent, ...(master.length === 1 && { store: ofSingleReplica }) }).flatMap(
    ([component, marks]) => (components.has(component) ? marks : []),
  );
}

export class Steering {
  readonly #random: Random;
  /** The number of runs that have reached each mark, or have aimed at it. Some marks cannot be reached. */
  readonly #visits = new Map<string, number>();
  readonly #interruptions = new Map<string, number>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** Takes the marks of a run. */
  learn(reached: readonly string[]): void {
    for (const mark of reached) count(this.#visits, mark);
  }

  /** Returns the faults of a run that aims at a mark with the fewest visits. */
  aim(names: TargetNames, seconds: number): readonly FaultStep[] {
    const random = this.#random;
    const possible = marksIn(names).filter((each) => seconds >= graceSeconds || !afterGrace.has(each));
    // Few runs are long enough for a lost node, so these prefer it.
    const slow = possible.filter((each) => afterGrace.has(each));
    const mark = this.#takeRarest(slow.length > 0 && random.chance(slowChance) ? slow : possible, this.#visits);
    const firstMs = Math.round(random.fraction() * earlyPart * seconds * 1_000);
    const node = names.node[random.integer(0, Math.max(0, names.node.length - 2))] ?? 'random master';
    const steps = markPlans[mark]({ at: (laterMs = 0) => `${firstMs + laterMs}ms`, node, random });
    return steps.length === 0 || random.chance(interruptionChance) ? [...steps, this.interrupt([mark])] : steps;
  }

  /** Returns a fault that is triggered by whichever of these marks has been interrupted least often. */
  interrupt(marks: readonly Mark[]): FaultStep {
    const random = this.#random;
    const when = this.#takeRarest(marks, this.#interruptions);
    const lasts = { for: random.pick(['20ms', '300ms', '1s']) };
    const isOfStore = marksByComponent.store.some((each) => each === when);
    const fault = random.pick<FaultAction>([
      { kill: 'that member', ...lasts },
      { kill: 'that member', ...lasts },
      { isolate: 'that member', ...lasts },
      { pause: 'that member', ...lasts },
      { kill: isOfStore ? 'leader' : 'controllers leader/controllers', ...lasts },
      isOfStore ? { kill: 'every master', ...lasts } : { refuseWrites: 'every master', chance: 1, ...lasts },
    ]);
    return { when, at: `${random.pick([0, 0, 2, 5, 20, 100])}ms`, times: random.integer(1, 3), ...fault };
  }

  #takeRarest(marks: readonly Mark[], counts: Map<string, number>): Mark {
    const fewest = Math.min(...marks.map((mark) => counts.get(mark) ?? 0));
    const chosen = this.#random.pick(marks.filter((mark) => (counts.get(mark) ?? 0) === fewest));
    count(counts, chosen);
    return chosen;
  }
}

function count(counts: Map<string, number>, mark: string): void {
  counts.set(mark, (counts.get(mark) ?? 0) + 1);
}
