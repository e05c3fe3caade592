/**
 * Decides what the guide says: the panel of the playground that leads the user through the steps of a scenario (see
 * scenarios.ts). It follows the state of the cluster, so it skips a step that the user has already done, and offers a
 * repair if the user has broken something that the scenario needs.
 */
import { type Call, describeCall, type Performed } from './calls.ts';

export interface Outage {
  /** A master, one of its parts, or a node. */
  readonly member: string;
  readonly type: 'down' | 'paused' | 'cut off';
}

/** What a guide knows of the run. */
export interface Facts {
  /** The replicas that believe that they lead, the one with the highest term first. */
  readonly leaders: readonly { readonly name: string; readonly term: number }[];
  /** The leaders so far, the latest last. */
  readonly elected: readonly string[];
  /** The masters that have a replica. */
  readonly masters: readonly string[];
  readonly outages: readonly Outage[];
  readonly isReady: boolean;
  readonly readyPods: number;
  readonly isProgramPaused: boolean;
  readonly performed: readonly Performed[];
  /** Returns a value of the most up-to-date replica, or an empty string. */
  stored(key: string): string;
}

export interface Offer {
  readonly label: string;
  readonly calls: readonly Call[];
}

interface Repair {
  readonly text: string;
  readonly next: Offer;
}

export interface Step {
  /**
   * What the step waits for, as in "Waiting for …". A step also waits while a call is in progress, or while the client
   * that makes the calls is paused.
   */
  readonly awaits: string;
  /** Explains what happens during the wait. */
  readonly meanwhile?: string;
  /** The replicas that may be unavailable. Default: none. */
  readonly tolerates?: 'minority' | 'all';
  /** Absent if the step waits only for the calls of the step before. */
  isReached?(facts: Facts): boolean;
  /** Returns whether the user has done what this step offers, or something with the same effect. */
  isDone?(facts: Facts): boolean;
  /** True if the guide goes back when the step before is no longer done. */
  readonly needsPrevious?: true;
  repair?(facts: Facts): Repair | null;
  text(facts: Facts): string;
  /** Absent in the last step. */
  readonly next?: (facts: Facts) => Offer;
}

export interface Guide {
  readonly title: string;
  readonly steps: readonly Step[];
}

export interface GuideView {
  readonly title: string;
  /** Counted from 1. */
  readonly step: number;
  readonly steps: number;
  readonly text: string;
  readonly isWaiting: boolean;
  /** True if `next` leads back to this step, and not to the next one. */
  readonly isRepair: boolean;
  readonly next: Offer | null;
}

/** Returns what keeps the replica of a master from taking part in Raft. */
export function outageOf({ outages }: Facts, master: string | undefined): Outage | undefined {
  return outages.find(({ member }) => member === master || member === `${master}/store`);
}

export function availableMasters(facts: Facts): readonly string[] {
  return facts.masters.filter((master) => outageOf(facts, master) === undefined);
}

export function hasMajority(facts: Facts): boolean {
  return availableMasters(facts).length > facts.masters.length / 2;
}

/** Returns the latest leader that is unavailable or, failing that, the one before the current leader. */
export function formerLeader(facts: Facts): string | undefined {
  const { elected, masters } = facts;
  const replaced = elected.slice(0, -1).findLast((name) => name !== elected.at(-1) && masters.includes(name));
  return elected.findLast((name) => outageOf(facts, name) !== undefined) ?? replaced;
}

/** Returns the offer that ends an outage. */
export function recovery({ member, type }: Outage): Offer {
  if (type === 'cut off') return { label: 'Heal the partition', calls: [{ type: 'heal' }] };
  if (type === 'paused') return { label: `Resume ${member}`, calls: [{ type: 'resume', member }] };
  return { label: `Restart ${member}`, calls: [{ type: 'restart', member }] };
}

/** Returns what the guide says now. `done` is the number of steps that were done at the previous call. */
export function guideView({ title, steps }: Guide, done: number, facts: Facts): GuideView {
  const isBusy = facts.isProgramPaused || facts.performed.some(({ end }) => end === null);
  let index = steps.findIndex((each, at) => at === steps.length - 1 || (at >= done && !each.isDone?.(facts)));
  if (!isBusy && steps[index]?.needsPrevious && !steps[index - 1]?.isDone?.(facts)) index -= 1;
  const step = steps[index] as Step;
  const view = { title, step: index + 1, steps: steps.length, isWaiting: false, isRepair: false };
  const repair = isBusy ? null : (outageRepair(step, facts) ?? step.repair?.(facts));
  if (repair) return { ...view, ...repair, isRepair: true };
  if (isBusy || step.isReached?.(facts) === false)
    return { ...view, text: waitingText(step, facts), isWaiting: true, next: null };
  return { ...view, text: step.text(facts), next: step.next?.(facts) ?? null };
}

/** If a step has reached its state, it only waits for a call, or for the program that makes the calls. */
function waitingText(step: Step, facts: Facts): string {
  if (step.isReached?.(facts) !== true) return `Waiting for ${step.awaits} … ${step.meanwhile ?? ''}`.trimEnd();
  const open = facts.performed.find(({ end }) => end === null);
  if (open === undefined) return 'Waiting for the program to resume …';
  return `Waiting for an action to end: ${describeCall(open.action)} …`;
}

function outageRepair({ tolerates }: Step, facts: Facts): Repair | null {
  const isTolerated = tolerates === 'all' || (tolerates === 'minority' && hasMajority(facts));
  const tolerated = isTolerated ? facts.masters.map((master) => outageOf(facts, master)) : [];
  const others = facts.outages.filter((outage) => !tolerated.includes(outage));
  const outage = others.find((each) => each !== outageOf(facts, formerLeader(facts))) ?? others[0];
  if (outage === undefined) return null;
  const reason = hasMajority(facts) ? 'The scenario needs it to continue' : 'Raft cannot continue without a majority';
  return { text: `${outage.member} is ${outage.type}. ${reason}.`, next: recovery(outage) };
}
