/**
 * Defines the trial, the lab's description of one test run: a seed, the cluster options, the subject (what is being
 * tested) and a fault plan. Searches generate trials, `../run-trial.ts` runs them, and a failure file stores one.
 */

import type { FaultName } from '../../../cluster/faults/core/kinds.ts';
import type { FaultPlan, FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { MessageChange } from './message-change.ts';

/** A fault of the subject at one of its requests, as its report names it: `crash after request 3`. */
export interface RequestFault {
  readonly request: string;
}

/** A fault of the cluster, of one message, or of the subject. */
export type TrialStep = FaultStep | MessageChange | RequestFault;

export interface VitestTest {
  readonly file: string;
  /** The titles of the enclosing suites, followed by the title of the test. */
  readonly titles: readonly string[];
  /** The working directory of Vitest. */
  readonly cwd: string;
}

/** If this environment variable is set, a `fuzzTest` does not search, but runs the trials that `replay` sends. */
export const replayVariable = '__THREEMASTER_REPLAY';

export interface Trial {
  /** The seed of the simulation and of the plan. Null for a cluster on real threads. */
  readonly seed: number | null;
  readonly subject: 'workloads' | 'controller' | 'program';
  /** The path of the module with the options that cannot be serialized because they contain functions, or null. */
  readonly module: string | null;
  /** The name of the Vitest test that defines these options inline, instead of in a module. */
  readonly inline?: string;
  /** Where that test is. Absent in files up to 0.6.0. */
  readonly vitest?: VitestTest;
  /**
   * The options of the cluster and of the subject. They take precedence over those of the module. Only a trial without
   * functions here can run on another thread, or be written to a file.
   */
  readonly options: Readonly<Record<string, unknown>>;
  /** The fault plan. Its faults happen in addition to those of the options. */
  readonly steps: readonly TrialStep[];
  /** The same faults, triggered by the requests that they hit. Only the search around a saved failure uses them. */
  readonly anchored?: readonly FaultStep[];
  /**
   * The times at which steps that name a message number begin instead, because an earlier change has renumbered the
   * messages.
   */
  readonly moments?: readonly (readonly [message: number, atMs: number])[];
}

/**
 * The values of a trial's option `layers`, which says how much of the cluster is started: everything, only the store,
 * or only one store replica. Fewer layers make a run faster.
 */
export const layerNames = ['all', 'store', 'replica'] as const;
export type Layers = (typeof layerNames)[number];

export function layersOf({ options }: Pick<Trial, 'options'>): Layers {
  return (options['layers'] as Layers | undefined) ?? 'all';
}

/** Returns the trial with `layers: 'all'` if its run showed that it needs the whole cluster, or else unchanged. */
export function withNeededLayers(trial: Trial, { needsAllLayers }: { readonly needsAllLayers?: boolean }): Trial {
  const isEnough = needsAllLayers !== true || layersOf(trial) === 'all';
  return isEnough ? trial : { ...trial, options: { ...trial.options, layers: 'all' } };
}

/** A trial without its subject. */
export type TrialPlan = Pick<Trial, 'seed' | 'steps' | 'moments'>;

/** Returns the faults of the cluster, or null if there are none. */
export function clusterFaults({ seed, steps }: TrialPlan): FaultPlan | null {
  const faults = steps.filter((step): step is FaultStep => !isMessageChange(step) && !('request' in step));
  return faults.length === 0 ? null : { seed: seed ?? 1, steps: faults };
}

/** A kind of fault, or `powerFailure` for only those kills that hit a node. */
export type ExcludedFault = FaultName | 'powerFailure';

/** Returns a trial or a plan without its faults of these kinds. `nodes` are the names that nodes are known to have. */
export function withoutFaults<Plan extends Pick<Trial, 'steps'>>(
  plan: Plan,
  kinds: readonly ExcludedFault[] = [],
  nodes: readonly string[] = [],
): Plan {
  const isNode = (target: string): boolean =>
    nodes.includes(target.replace(/\/runtime$/, '')) || nodeTarget.test(target);
  const isOfKind = (step: TrialStep, kind: ExcludedFault): boolean =>
    kind === 'powerFailure' ? 'kill' in step && [step.kill].flat().some(isNode) : kind in step;
  return { ...plan, steps: plan.steps.filter((step) => !kinds.some((kind) => isOfKind(step, kind))) };
}

/** A node also loses power with its runtime, but not with its kubelet. */
const nodeTarget = /^(node-\d+|(random|every|\S+ of) nodes?)(\/runtime)?( with |$)/;

export function messageChanges({ steps }: Pick<Trial, 'steps'>): readonly MessageChange[] {
  return steps.filter(isMessageChange);
}

export function requestFaults({ steps }: Pick<Trial, 'steps'>): readonly string[] {
  return steps.flatMap((step) => ('request' in step ? [step.request] : []));
}

function isMessageChange(step: TrialStep): step is MessageChange {
  return 'lose' in step || 'late' in step || 'first' in step;
}
