/**
 * Searches for faults that an operator does not survive, on behalf of explore-operator.ts. It runs the scenario without
 * faults, to learn what the operator asks for and how it ends. Then it repeats the scenario with faults, each time in a
 * new cluster.
 */

import { setMaxListeners } from 'node:events';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { explore } from '../../../lab/engine/explore.ts';
import { errorText } from '../../../lab/reports/core/format.ts';
import { system } from '../../../platform/system/system.ts';
import { chooseFaults, choosePairs } from '../core/choose-faults.ts';
import { blockerOf, type OperatorFault, operatorGrammar } from '../core/operator-fault.ts';
import { isUnsteady, type OperatorResult, type Searched } from '../core/operator-report.ts';
import { isInShard, parseShard } from '../core/shard.ts';
import type { OperatorSetup } from '../process/run-context.ts';
import type { ProgramCrashOptions } from '../program-options.ts';
import { type BaselineRuns, controlDoubts, learn } from './baseline.ts';
import { Runner } from './runner.ts';
import { SearchFile } from './search-file.ts';

type Faults = readonly OperatorFault[];

export class OperatorSearch {
  readonly #options: ProgramCrashOptions;
  readonly #setup: OperatorSetup & { readonly signal: AbortSignal };
  readonly #isReplay: boolean;
  readonly #runner = new Runner();
  /** Ends the other runs when one cannot be made. */
  readonly #end = new AbortController();
  /** The faults of `only`. */
  readonly #chosen: Faults | null;
  readonly #file: SearchFile | null;
  /** The texts of the faults that are to be tried. */
  readonly #planned = new Set<string>();
  readonly #doubts: string[] = [];
  readonly #notes: string[] = [];
  #isShardEmpty = false;

  /** A string as the reason of the signal says why the search was stopped, such as `by SIGTERM`. */
  constructor(options: ProgramCrashOptions, setup: OperatorSetup, module: string | null, isReplay: boolean) {
    this.#options = options;
    this.#setup = { ...setup, signal: AbortSignal.any([this.#end.signal, ...(setup.signal ? [setup.signal] : [])]) };
    // Each run adds a listener to the signal.
    setMaxListeners(0, this.#setup.signal);
    this.#isReplay = isReplay;
    this.#chosen = options.only === undefined ? null : operatorGrammar.parse(options.only);
    const impossible = this.#chosen?.find((fault) => this.#blocker(fault));
    if (impossible !== undefined)
      throw new ClusterOptionsError(`'${operatorGrammar.text([impossible])}' ${this.#blocker(impossible)}`);
    const { searchFile, resume } = options;
    if (resume && searchFile === undefined) throw new ClusterOptionsError('resume needs a searchFile');
    const isKept = searchFile !== undefined && this.#chosen === null;
    this.#file = isKept ? new SearchFile(searchFile, setup, options, module) : null;
  }

  /**
   * Resolves as soon as the search is stopped, without waiting for its clusters to end. Rejects with
   * ClusterOptionsError if the operator fails without faults.
   */
  async run(): Promise<Searched> {
    const { results: known = [], notes = [] } = (this.#options.resume ? this.#file?.read() : null) ?? {};
    this.#notes.push(...notes);
    if (this.#chosen !== null) this.#planned.add(operatorGrammar.text(this.#chosen));
    const baselineRuns = await learn(this.#runner, this.#setup).catch((error: unknown) =>
      this.#isStopped ? null : Promise.reject(error),
    );
    const results = baselineRuns === null ? known : await this.#search(baselineRuns, known);
    const tried = new Set(results.map(({ faults }) => faults));
    const untried = [...this.#planned].filter((faults) => !tried.has(faults));
    const { reason } = this.#setup.signal;
    const stop = `The search was stopped${typeof reason === 'string' ? ` ${reason}` : ''}`;
    if (baselineRuns === null) this.#doubts.push(`${stop} during the runs without faults, so it ran no fault.`);
    else if (typeof reason === 'string' && (untried.length > 0 || results.some(isUnsteady)))
      this.#doubts.push(`${stop}.`);
    const { control, warnings = [], omissions = [] } = baselineRuns ?? {};
    const { exits = [], forbidden = [] } = control ?? {};
    return {
      baseline: { exits, forbidden, warnings, omissions, profile: this.#setup.cluster.profile },
      explored: { results, omitted: untried.length, doubts: this.#doubts, isShardEmpty: this.#isShardEmpty },
      untried,
      notes: this.#notes,
    };
  }

  /** Removes the search file, because nothing is left to continue. */
  forget(): void {
    this.#file?.remove();
  }

  /** Resolves when all clusters and programs have ended. */
  close(): Promise<void> {
    this.#end.abort();
    return this.#runner.drained();
  }

  get #isStopped(): boolean {
    return this.#setup.signal.aborted;
  }

  async #search(baselineRuns: BaselineRuns, known: readonly OperatorResult[]): Promise<readonly OperatorResult[]> {
    const { control, setup } = baselineRuns;
    const { noise } = setup.reference;
    const singles = this.#chosen === null ? this.#singlesOf(control) : [this.#chosen];
    for (const faults of singles) this.#planned.add(operatorGrammar.text(faults));
    const doubts =
      control.failed > 0 || noise.isSevere ? controlDoubts(control, noise) : this.#idleDoubts(baselineRuns);
    this.#doubts.push(...doubts);
    if (doubts.length > 0) return known;
    return this.#controlled(baselineRuns, await this.#explore(baselineRuns, singles, known));
  }

  /** Returns the faults that a run like this one allows, as far as they belong to the shard. */
  #singlesOf({ record }: OperatorResult): readonly Faults[] {
    const all = chooseFaults(record).filter((fault) => !this.#blocker(fault));
    const shard = parseShard(this.#options.shard ?? '');
    const own = all.filter((fault) => shard === null || isInShard(fault, shard));
    if (shard !== null)
      this.#notes.push(`Shard ${this.#options.shard} has ${own.length} of ${all.length} single faults.`);
    this.#isShardEmpty = own.length === 0 && all.length > 0;
    return own.map((fault) => [fault]);
  }

  /**
   * Returns a doubt (a reason why the search is inconclusive) if the operator writes no object. Without a `check`, only
   * the objects are compared, so nothing would be tested.
   */
  #idleDoubts({ control, setup }: BaselineRuns): readonly string[] {
    if (setup.check !== undefined || control.record.writes.some(({ step }) => step > 0 || this.#chosen !== null))
      return [];
    this.#planned.clear();
    const { namespace } = setup.installation;
    const hint =
      namespace === setup.namespace ? '' : ` If it watches only its own namespace, add --namespace ${namespace}`;
    return [`Nothing was tested: the operator changes no object in the steps of this scenario.${hint}`];
  }

  /** Tries the faults that have no result yet. The pairs of a shard are those that begin with one of its faults. */
  async #explore(
    { setup }: BaselineRuns,
    singles: readonly Faults[],
    known: readonly OperatorResult[],
  ): Promise<readonly OperatorResult[]> {
    const { runsMax = Infinity, faultsPerRun = 1, onProgress } = this.#options;
    const done = new Set(known.map(({ faults }) => faults));
    const open = (all: readonly Faults[]): readonly Faults[] =>
      all.filter((faults) => !done.has(operatorGrammar.text(faults)) && !faults.some((fault) => this.#blocker(fault)));
    const pairs = (results: readonly OperatorResult[]): readonly Faults[] => {
      const survived = results.flatMap(({ isHit, faults, record }) => {
        const [fault, second] = operatorGrammar.parse(faults);
        return isHit && fault !== undefined && second === undefined && fault.type !== 'staleServer'
          ? [{ fault, record }]
          : [];
      });
      const all = open(choosePairs(survived));
      for (const faults of all) this.#planned.add(operatorGrammar.text(faults));
      return all;
    };
    this.#file?.begin(known);
    const { results } = await explore({
      run: (faults: Faults) => this.#try(setup, faults),
      hasFailed: ({ failed }) => failed > 0,
      known,
      singles: open(singles),
      pairs: faultsPerRun === 2 && this.#chosen === null ? pairs : null,
      choose: (all, count) => all.slice(0, Math.max(0, runsMax - count)),
      threads: setup.jobs,
      isOver: () => this.#isStopped,
      onProgress,
    });
    return results;
  }

  async #try(setup: OperatorSetup, faults: Faults): Promise<OperatorResult | null> {
    const result = await this.#runner.repeatedly(setup, faults, this.#isReplay, (error) => this.#fail(error));
    try {
      if (result !== null) this.#file?.add(result);
    } catch (error) {
      this.#fail(error);
    }
    return result;
  }

  /** Stops the search. Its results so far are still reported. */
  #fail(error: unknown): void {
    if (!this.#isStopped) this.#doubts.push(`The search ended with an error: ${errorText(error)}`);
    this.#end.abort();
  }

  /** Makes another control run after failures. It shows what has changed by itself since the first, such as a date. */
  async #controlled(
    { setup, control }: BaselineRuns,
    results: readonly OperatorResult[],
  ): Promise<readonly OperatorResult[]> {
    const { noise } = setup.reference;
    const isDue = setup.check === undefined && results.some(({ failed }) => failed > 1);
    const second = isDue ? await this.#runner.once(setup).catch((error: unknown) => this.#fail(error)) : undefined;
    if (isDue && second === undefined)
      this.#notes.push('The control run that follows a failure was not completed, because the search was stopped.');
    const last = second?.result ?? control;
    this.#doubts.push(...controlDoubts(last, noise));
    return results.map((result) => noise.removeFrom(result, last.subjects));
  }

  #blocker(fault: OperatorFault): string | null {
    return blockerOf(fault, this.#setup.replicas, this.#setup.cluster.masters ?? 1, system.hasSignals);
  }
}
