/**
 * Checks whether an operator in any language survives crashes, refusals, lost replies, dropped watch events, stale API
 * servers and failovers. Runs the operator through a scenario without faults, to learn what it asks for and how it
 * ends. Then repeats the scenario with faults, each time in a new cluster.
 */

import { writeFileSync } from 'node:fs';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { prepareOutputFile } from '../../../platform/io/output-file.ts';
import { system } from '../../../platform/system/system.ts';
import { performance } from '../../../waiting/real-timers.ts';
import { type Failure, replayAdvice } from '../../engine/core/failure.ts';
import { requestFaults, type Trial } from '../../engine/core/trial.ts';
import { explore } from '../../engine/explore.ts';
import { checkSavable, testOf, writeFailure } from '../../engine/failure-file.ts';
import { callWith, type Explored } from '../core/crash-report.ts';
import { chooseFaults, choosePairs } from '../core/process/choose-faults.ts';
import { junitText } from '../core/process/junit.ts';
import { type OperatorFault, obstacleTo, operatorGrammar } from '../core/process/operator-fault.ts';
import {
  type OperatorResult,
  operatorReport,
  type ProgramFailure,
  type ProgramReport,
} from '../core/process/operator-report.ts';
import { completeOptions, type ProgramCrashOptions, type ProgramModuleOptions } from '../options.ts';
import type { OperatorSetup } from '../process/run-context.ts';
import { scenarioItems } from '../process/scenario.ts';
import { setupOf } from '../process/setup.ts';
import { controlDoubts, type Learnt, learn } from './baseline.ts';
import { Runner } from './runner.ts';
import { SearchFile } from './search-file.ts';

type Faults = readonly OperatorFault[];
type Given = ProgramCrashOptions | ProgramModuleOptions;
/** Returns the call or the command that repeats some faults. */
type Advice = (faults: string) => string;

/**
 * Resolves with the report. Rejects with ClusterOptionsError if the operator cannot be run or fails without faults, and
 * with RangeError for an invalid `only`.
 */
export async function exploreOperator(given: Given, advice: Advice = callWith): Promise<ProgramReport> {
  const options = await completeOptions<ProgramCrashOptions>('program', 'module' in given ? given.module : null, given);
  const { failureFile, junitFile } = options;
  if (failureFile !== undefined) checkSavable(failureFile, given);
  if (junitFile !== undefined) prepareOutputFile(junitFile);
  const setup = await setupOf(options);
  const { report, results } = await new OperatorSearch(options, setup, false).run(advice);
  if (junitFile !== undefined) writeFileSync(junitFile, junitText(report, results));
  if (failureFile === undefined || report.failures[0] === undefined) return report;
  const file = saveFailure(failureFile, report.failures[0], given, setup);
  return { ...report, text: `${report.text}\n${replayAdvice(file)}` };
}

/** Runs the operator of a failure file again, until it has failed twice or has run three times. */
export async function replayProgram(failure: Failure, again: string, signal: AbortSignal): Promise<ProgramReport> {
  const given = { ...failure.options, only: requestFaults(failure).join(', then '), signal };
  const options = await completeOptions<ProgramCrashOptions>('program', failure.module, given);
  const { report, results } = await new OperatorSearch(options, await setupOf(options), true).run(() => again);
  const counts = results.map(({ failed, runs }) => `It failed again in ${failed} of ${runs} runs.`);
  return { ...report, text: [report.text, ...counts].join('\n') };
}

/** The file has the manifests themselves, and not their paths. */
function saveFailure(file: string, { faults, errors }: ProgramFailure, given: Given, setup: OperatorSetup): string {
  const ofSearch = { signal: undefined, junitFile: undefined, searchFile: undefined, resume: undefined };
  const read = {
    scenario: given.scenario && scenarioItems(setup.scenario),
    prepare: given.prepare && setup.prepare,
    manifests: given.manifests && setup.manifests,
  };
  const trial: Trial = {
    seed: null,
    subject: 'program',
    ...testOf({ ...given, ...ofSearch, ...read } as object),
    steps: [{ request: faults }],
  };
  const violation = { claim: `program: it survives '${faults}'`, text: errors.join('; '), atMs: null, names: [] };
  return writeFailure(file, { trial, trace: null, violation });
}

class OperatorSearch {
  readonly #options: ProgramCrashOptions;
  readonly #setup: OperatorSetup;
  readonly #isReplay: boolean;
  readonly #runner = new Runner();
  /** Ends the other runs when one cannot be made. */
  readonly #end = new AbortController();
  /** The faults of `only`. */
  readonly #chosen: Faults | null;
  readonly #file: SearchFile | null;

  constructor(options: ProgramCrashOptions, setup: OperatorSetup, isReplay: boolean) {
    this.#options = options;
    this.#setup = { ...setup, signal: AbortSignal.any([this.#end.signal, ...(setup.signal ? [setup.signal] : [])]) };
    this.#isReplay = isReplay;
    this.#chosen = options.only === undefined ? null : operatorGrammar.parse(options.only);
    const impossible = this.#chosen?.find((fault) => this.#obstacle(fault));
    if (impossible !== undefined)
      throw new ClusterOptionsError(`'${operatorGrammar.text([impossible])}' ${this.#obstacle(impossible)}`);
    const { searchFile, resume } = options;
    if (resume && searchFile === undefined) throw new ClusterOptionsError('resume needs a searchFile');
    this.#file = searchFile === undefined || this.#chosen !== null ? null : new SearchFile(searchFile, setup);
  }

  async run(advice: Advice): Promise<{ readonly report: ProgramReport; readonly results: readonly OperatorResult[] }> {
    const known = this.#options.resume ? (this.#file?.read() ?? []) : [];
    try {
      const learnt = await learn(this.#runner, this.#setup);
      const doubts = this.#doubtsBefore(learnt);
      const explored =
        doubts.length > 0
          ? { results: known, omitted: 0, doubts }
          : await this.#controlled(learnt, await this.#explore(learnt, known));
      const report = operatorReport(
        { ...learnt.control, warnings: learnt.warnings, profile: this.#setup.cluster.profile },
        explored,
        advice,
      );
      if (report.doubts.length === 0) this.#file?.remove();
      return { report, results: explored.results };
    } finally {
      this.#end.abort();
    }
  }

  get #isAborted(): boolean {
    return this.#setup.signal?.aborted === true;
  }

  /** Returns why runs with faults would say nothing. */
  #doubtsBefore({ control, setup }: Learnt): readonly string[] {
    if (this.#isAborted) return ['Nothing was tested: the search was stopped before the first fault.'];
    const { noise } = setup.reference;
    if (control.failed > 0 || noise.isGrave) return controlDoubts(control, noise);
    // Without a check, the objects are all that can go wrong.
    const isTestable =
      setup.check !== undefined || control.record.writes.some(({ step }) => step > 0 || this.#chosen !== null);
    if (isTestable) return [];
    const { namespace } = setup.installation;
    const hint =
      namespace === setup.namespace ? '' : ` If it watches only its own namespace, add --namespace ${namespace}`;
    return [`Nothing was tested: the operator changes no object in this scenario.${hint}`];
  }

  /** Tries the faults that have no result yet. */
  async #explore({ setup, control }: Learnt, known: readonly OperatorResult[]): Promise<Explored<OperatorResult>> {
    const { runsMax = Infinity, minutesMax = 60, minutes = minutesMax, faultsPerRun = 1, onProgress } = this.#options;
    const endMs = performance.now() + minutes * 60_000;
    const done = new Set(known.map(({ faults }) => faults));
    const open = (all: readonly Faults[]): readonly Faults[] =>
      all.filter((faults) => !done.has(operatorGrammar.text(faults)) && !faults.some((fault) => this.#obstacle(fault)));
    const pairs = (results: readonly OperatorResult[]): readonly Faults[] => {
      const singles = results.flatMap(({ isHit, faults, record }) => {
        const [fault, second] = operatorGrammar.parse(faults);
        return isHit && fault !== undefined && second === undefined && fault.type !== 'staleServer'
          ? [{ fault, record }]
          : [];
      });
      return open(choosePairs(singles));
    };
    this.#file?.begin(known);
    return explore({
      run: async (faults: Faults) => {
        const result = await this.#runner.repeatedly(setup, faults, this.#isReplay);
        if (result !== null) this.#file?.add(result);
        return result;
      },
      hasFailed: ({ failed }) => failed > 0,
      known,
      singles: open(this.#chosen === null ? chooseFaults(control.record).map((fault) => [fault]) : [this.#chosen]),
      pairs: faultsPerRun === 2 && this.#chosen === null ? pairs : null,
      choose: (all, count) => all.slice(0, Math.max(0, runsMax - count)),
      threads: setup.jobs,
      // A failure that was being repeated at the signal is still reported.
      isOver: () => this.#isAborted || performance.now() >= endMs,
      onProgress,
    });
  }

  /** Makes another control run after failures. It shows what has changed by itself since the first, such as a date. */
  async #controlled(
    { setup, control: first }: Learnt,
    explored: Explored<OperatorResult>,
  ): Promise<Explored<OperatorResult>> {
    const { noise } = setup.reference;
    const isDue = !this.#isAborted && setup.check === undefined && explored.results.some(({ failed }) => failed > 1);
    const second = isDue ? (await this.#runner.once(setup)).result : first;
    const control = this.#isAborted ? first : second;
    const results = explored.results.map((result) => noise.strikeFrom(result, control.subjects));
    return { ...explored, results, doubts: controlDoubts(control, noise) };
  }

  #obstacle(fault: OperatorFault): string | null {
    return obstacleTo(fault, this.#setup.replicas, this.#setup.cluster.masters ?? 1, system.hasSignals);
  }
}
