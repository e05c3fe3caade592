/**
 * Makes the runs without faults with which an operator test begins. Two of them provide the reference with which all
 * later runs are compared, and show which values are random. A third, the control run, must then pass that comparison
 * like any other run.
 */

import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { atMost, section } from '../../../lab/controllers/core/crash-report.ts';
import { learnNameMask } from '../../../lab/controllers/core/random-names.ts';
import { typedWord } from '../../../platform/system/user-shell.ts';
import { sleep } from '../../../waiting/real-timers.ts';
import { unservedLines } from '../core/backends.ts';
import { comparisonWith } from '../core/end-state.ts';
import { Noise } from '../core/noise.ts';
import { steadyPath } from '../core/object-history.ts';
import { omissionsOf } from '../core/omissions.ts';
import { logLines, type OperatorResult } from '../core/operator-report.ts';
import type { RunResult } from '../process/operator-run.ts';
import { sandboxBlocker } from '../process/pod/sandbox.ts';
import type { OperatorSetup, Reference } from '../process/run-context.ts';
import type { Runner } from './runner.ts';

export interface BaselineRuns {
  readonly setup: OperatorSetup & { readonly reference: Reference };
  readonly control: OperatorResult;
  readonly warnings: readonly string[];
  /** What is not compared or not applied, one line for each reason. */
  readonly omissions: readonly string[];
}

/** The two runs are this far apart, so that times in seconds differ between them. */
const offsetMs = 1_500;
const differencesMax = 10;
const sequential =
  'two concurrent runs without faults went differently, so the search ran sequentially. ' +
  'If the operator listens on fixed ports, use {port} in its arguments, or --isolate';

/** Rejects with ClusterOptionsError if the operator fails without faults, and when the signal is aborted. */
export async function learn(runner: Runner, first: OperatorSetup): Promise<BaselineRuns> {
  const pair = first.jobs > 1 ? await sideBySide(runner, first) : null;
  const one = checked(first, pair?.[0] ?? (await runner.once(first)));
  // A check replaces the comparison, so nothing has to be baselineRuns about random values.
  const other = checked(first, pair?.[1] ?? (first.check === undefined ? await runner.once(first) : one));
  const setup = { ...first, jobs: pair === null ? 1 : first.jobs, reference: referenceOf(one, other, first.ignore) };
  const control = first.check === undefined ? await runner.once(setup) : one;
  return {
    setup,
    control: control.result,
    warnings: [
      ...one.warnings,
      ...unservedLines(first.installation.unserved),
      ...(setup.jobs < first.jobs ? [sequential] : []),
    ],
    omissions: omissionLines(setup, one, other),
  };
}

function omissionLines(
  { check, reference, programs }: BaselineRuns['setup'],
  one: RunResult,
  other: RunResult,
): readonly string[] {
  const probes = [...one.probes].filter(([name]) => !reference.probes.has(name));
  const ofObjects =
    check === undefined
      ? [...omissionsOf(one.changes, other.changes), ...one.omissions]
      : ['all objects, because `check` replaces the comparison'];
  return [
    ...ofObjects,
    ...probes.map(([name, reason]) => `${name}, because ${reason}`),
    ...Object.keys(programs).map((name) => `faults of the program for ${name}, because only the operator gets faults`),
  ];
}

/** Returns the doubts that a control run and the noise cast on the comparison. */
export function controlDoubts({ errors }: OperatorResult, { differences }: Noise): readonly string[] {
  const flags = [...differences.keys()]
    .slice(0, differencesMax)
    .map((pattern) => ` --ignore ${typedWord(pattern)}`)
    .join('');
  const texts = Array.from(differences.values(), ({ text }) => text.replace('in a fault-free run', 'in other runs'));
  const lines = section(
    'A control run without faults failed, or reached a different final state:',
    atMost(differencesMax, [...errors, ...texts]),
  );
  const advice = `If the operator needs more time, raise --settle.${flags && ` If the differences are harmless, add${flags}`}`;
  return lines.length === 0 ? [] : [[...lines, advice].join('\n')];
}

/** Resolves with two runs that overlap, or with null if they may have disturbed each other. */
async function sideBySide(runner: Runner, setup: OperatorSetup): Promise<readonly RunResult[] | null> {
  const later: Promise<RunResult>[] = [];
  const first = await runner.once(setup, () => {
    later.push(sleep(offsetMs).then(() => runner.once(setup)));
    return Promise.allSettled(later);
  });
  // If the operator has not even started, there is no second run.
  const both = [first, (await later[0]) ?? first];
  const [one, other] = both.map(
    ({ result }) => `${result.failed} ${result.exits.length} ${result.record.writes.length > 0}`,
  );
  return one === other ? both : null;
}

function referenceOf(one: RunResult, other: RunResult, ignore: readonly string[]): Reference {
  const targets = ({ changes }: RunResult): readonly string[] =>
    changes.map((change) => `${change.resource} ${steadyPath(change)}`);
  return {
    compare: comparisonWith(one.changes, other.changes, ignore),
    maskTarget: learnNameMask(targets(one), targets(other)),
    pausesMs: one.pausesMs.map((pauseMs, step) => Math.max(pauseMs, other.pausesMs[step] ?? 0)),
    probes: new Set([...one.probes, ...other.probes].flatMap(([name, problem]) => (problem === null ? [name] : []))),
    noise: new Noise(),
    durationMs: one.result.durationMs,
  };
}

function checked(setup: OperatorSetup, run: RunResult): RunResult {
  const {
    errors: [error],
    output,
    exits,
    forbidden,
  } = run.result;
  if (error === undefined) return run;
  const refused = section(
    'RBAC denied these requests:',
    forbidden.filter((text) => !error.includes(text)),
  );
  const hasPodTrouble = !setup.isolate && (exits.length > 0 || error.includes('calling webhook'));
  const lines = [
    error,
    ...unservedLines(setup.installation.unserved),
    ...refused,
    ...logLines(output),
    ...(hasPodTrouble ? podAdvice() : []),
  ];
  throw new ClusterOptionsError(`the scenario fails even without faults: ${lines.join('\n')}`);
}

function podAdvice(): readonly string[] {
  const blocker = sandboxBlocker();
  return [
    'In its arguments, {kubeconfig} becomes its kubeconfig, {port} a free port, {port:9443} a free port in place of that',
    'port of its container, and {root} the folder with the files of its pod.',
    blocker === null
      ? 'With --isolate, it finds these files and ports at the same paths and numbers as in a pod.'
      : `If it has no flags for these, run the test where --isolate works, such as in a virtual machine: ${blocker}.`,
  ];
}
