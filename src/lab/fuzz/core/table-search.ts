/**
 * Generates the trials (the individual test runs) of `fuzz` for a user's own test. A run without faults reveals the
 * places: the kinds of requests and the members that a fault can hit. A table has a row for each place, fault and
 * duration. The next runs delete, kill and roll out each workload. Each further run tries the least-tried row, except
 * for a fixed share of random runs. docs/internals/search-heuristics.md has the reasons.
 */

import type { Mark } from '../../../base/marks.ts';
import type { Random } from '../../../base/random.ts';
import type { FaultStep } from '../../../cluster/faults/core/plan.ts';
import { type Trial, type TrialStep, withNeededLayers, withoutFaults } from '../../engine/core/trial.ts';
import { peerGroups } from './actor-faults.ts';
import { holding, maintenance } from './fault-columns.ts';
import { FaultTable, isSingle, type Row } from './fault-table.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';
import { isActor } from './places.ts';
import { doActorsTalk, randomPlans } from './random-plans.ts';
import { noticedBy, type RareSituation } from './rare-situations.ts';
import { nextRoutine, RowOrder, runsFor } from './row-order.ts';
import { planInTurn, type RowFaultPlan, rowToBlame, singleFaultOf, triedRows } from './row-plans.ts';
import type { Covered } from './single-faults.ts';
import type { Setup } from './workload-generator.ts';

/** One of this many runs is random. A protocol among actors mostly fails only after a sequence of partitions. */
const randomEvery = { usual: 4, amongActors: 2 };
/** Each duplicate of a message that gets a reply starts another exchange, so their number would grow exponentially. */
const duplicatesMax = 8;
/** One of this many runs has no faults, because another seed can show other places. It replaces a random run. */
const faultFreeEvery = 32;
const seedMax = 2 ** 31;

export class TableSearch implements FuzzGenerator {
  readonly isOwn = true;
  readonly #clusterGenerator: FuzzGenerator;
  readonly #setup: Setup;
  readonly #random: Random;
  readonly #table: FaultTable;
  readonly #order = new RowOrder();
  readonly #orderOfRevealed = new RowOrder();
  /** The rows in the steps of each trial. A random run tries none of them, unless one breaks the test. */
  readonly #plans = new WeakMap<Trial['steps'], Pick<RowFaultPlan, 'uses'> & { readonly isRandom: boolean }>();
  /** Each running trial of `clusterGenerator`, as that has drawn it. */
  readonly #drawn = new Map<Trial, Trial>();
  #peers: readonly (readonly string[])[] = [];
  /** The length of the longest run without faults. */
  #faultFreeMs = 0;
  #needsAllLayers = false;
  #wasMaintenance = false;
  #runs = 0;

  /** `clusterGenerator` draws random faults of the cluster. All other trials begin with `setup`. */
  constructor(clusterGenerator: FuzzGenerator, setup: Setup, random: Random) {
    this.#clusterGenerator = clusterGenerator;
    this.#setup = setup;
    this.#random = random;
    this.#table = new FaultTable(setup);
  }

  /** The table has no rows for the faults that only built-in workloads notice. */
  get aims(): readonly string[] {
    const { testsCluster, excluded = [] } = this.#setup;
    const isOf = (aim: string, fault: string): boolean =>
      fault === 'powerFailure' ? aim === 'kill of a node' : aim.split(' ')[0] === fault;
    return testsCluster ? this.#clusterGenerator.aims.filter((aim) => !excluded.some((fault) => isOf(aim, fault))) : [];
  }

  get choosesLength(): boolean {
    return this.#setup.mayLastLonger === true;
  }

  get marks(): readonly Mark[] {
    return this.#setup.hasSockets ? [] : (this.#clusterGenerator.marks ?? []);
  }

  matters(situation: RareSituation): boolean {
    const { hasSockets, testsCluster } = this.#setup;
    return !hasSockets && (testsCluster || this.#table.places.some((place) => noticedBy(place).includes(situation)));
  }

  covered(): Covered {
    const share = (1 - 1 / this.#randomEvery()) * (this.#setup.zeroDowntime ? 0.5 : 1);
    return { singleFaults: this.#table.singleFaults(), runsLeft: Math.ceil(runsFor(this.#table.rows()) / share) };
  }

  next(): Trial {
    const faultFree = { steps: [], rows: [], neededMs: this.#table.usualMs };
    // The TTLs that the first run reveals can lengthen the usual run, and a longer run can reveal more places.
    if (this.#faultFreeMs < faultFree.neededMs) return this.#trialOf(faultFree);
    const rows = this.#table.rows();
    // `zeroDowntime` is only checked during rollouts and drains, so these get every second run.
    const ofMaintenance = this.#setup.zeroDowntime ? rows.filter(({ column }) => maintenance.includes(column)) : [];
    this.#wasMaintenance = !this.#wasMaintenance && ofMaintenance.length > 0;
    if (this.#wasMaintenance) return this.#leastTried(ofMaintenance);
    const routine = nextRoutine(rows);
    if (routine !== undefined) return this.#leastTried([routine], new RowOrder());
    this.#runs += 1;
    if (this.#runs % faultFreeEvery === 0) return this.#trialOf(faultFree);
    const isRandom = rows.length === 0 || this.#runs % this.#randomEvery() === 0;
    return isRandom ? this.#randomTrial(rows) : this.#leastTried(rows);
  }

  learn(trial: Trial, feedback: Feedback): void {
    const { seen, happened = [], hasFailed, needsAllLayers = false } = feedback;
    const drawn = this.#drawn.get(trial);
    if (drawn !== undefined) this.#clusterGenerator.learn(drawn, feedback);
    this.#drawn.delete(trial);
    const plan = this.#plans.get(trial.steps);
    if (feedback.isBrokenByFault) this.blame(trial.steps, trial.steps);
    else if (plan?.isRandom === false) for (const { tally } of triedRows(plan, happened)) tally.runs += 1;
    this.#needsAllLayers ||= needsAllLayers;
    const isFaultFree = trial.steps.length === 0;
    this.#table.timeouts.learn(feedback.timeouts, !isFaultFree);
    // More faults would only hide the failure.
    if (seen === undefined || (hasFailed && !isFaultFree)) return;
    if (isFaultFree) this.#faultFreeMs = Math.max(this.#faultFreeMs, 1_000 * Number(trial.options['seconds']));
    this.#table.learn(withNeededLayers(trial, { needsAllLayers }), seen);
    const peers = peerGroups(feedback.actors, seen.places);
    if (peers.flat().length >= this.#peers.flat().length) this.#peers = peers;
  }

  blame(planned: Trial['steps'], needed: Trial['steps']): void {
    const plan = this.#plans.get(planned) ?? { uses: [] };
    const rows = this.#table.rows();
    for (const { tally } of [...rows, ...(plan.uses ?? []).map(({ row }) => row)]) tally.failedPlans.delete(planned);
    const blamed = rowToBlame(plan, planned, needed);
    blamed?.tally.failedPlans.add(planned);
    if (blamed === undefined || !isSingle(blamed)) singleFaultOf(rows, needed)?.tally.failedPlans.add(planned);
  }

  #randomEvery(): number {
    return doActorsTalk(this.#table.places) ? randomEvery.amongActors : randomEvery.usual;
  }

  #leastTried(rows: readonly Row[], order = this.#order): Trial {
    return this.#trialOf(planInTurn(order.take(rows, this.#random), this.#table.usualMs, this.#random));
  }

  /**
   * Returns a random trial. Some of these try a place that only a fault has revealed, because in a large table it would
   * otherwise wait for long.
   */
  #randomTrial(rows: readonly Row[]): Trial {
    const { hasSockets, testsCluster } = this.#setup;
    const singles = rows.filter(isSingle);
    const revealed = rows.filter((row) => !isSingle(row));
    const plans = randomPlans({ singles, peers: this.#peers, usualMs: this.#table.usualMs, random: this.#random });
    const followUp = (): Trial => this.#leastTried(revealed, this.#orderOfRevealed);
    return this.#random.pick([
      ...plans.map((draw) => () => this.#trialOf(draw(), true)),
      ...(revealed.length > 0 ? [followUp, followUp] : []),
      ...(plans.length === 0 || testsCluster || !hasSockets ? [() => this.#clusterTrial()] : []),
    ])();
  }

  #clusterTrial(): Trial {
    const drawn = this.#clusterGenerator.next();
    const steps = this.#peers.length > 0 ? drawn.steps.map(sparingActors) : drawn.steps;
    const trial = this.#allowed({ ...drawn, steps });
    this.#drawn.set(trial, drawn);
    return trial;
  }

  #trialOf({ steps, rows, uses = [], neededMs }: RowFaultPlan, isRandom = false): Trial {
    const { module, options, replicatedOptions = options, mayLastLonger, seconds: chosen } = this.#setup;
    const shown = rows.find((row) => needsItsSeed(row, steps))?.shownBy;
    const prefix = shown?.steps ?? [];
    const repeated = prefix.length > 0 ? shown?.options : undefined;
    const base = repeated ?? (rows.some(needsReplicas) ? replicatedOptions : options);
    const seconds = mayLastLonger ? Math.max(Number(repeated?.['seconds'] ?? 0), Math.ceil(neededMs / 1_000)) : chosen;
    const drawn = this.#allowed({
      seed: shown?.seed ?? this.#random.integer(1, seedMax),
      subject: 'workloads',
      module,
      options: { ...base, seconds },
      steps: withFewDuplicates([...prefix, ...steps]),
    });
    const trial = withNeededLayers(drawn, { needsAllLayers: this.#needsAllLayers });
    this.#plans.set(trial.steps, {
      isRandom,
      uses: uses.map((use) => ({ ...use, steps: use.steps.map((step) => prefix.length + step) })),
    });
    return trial;
  }

  #allowed(trial: Trial): Trial {
    const nodes = this.#table.places.flatMap((place) => place.nodes);
    return withoutFaults(trial, this.#setup.excluded, nodes);
  }
}

/**
 * Returns whether a row needs a replicated store. With one replica, an actor's later requests only queue behind a held
 * one. With several, they can go to another replica after its timeout, and overtake it.
 */
function needsReplicas({ place, column, timeoutMs }: Row): boolean {
  return place.name === 'leader' || (column === holding && timeoutMs > 0 && place.senders.some(isActor));
}

/**
 * Returns whether a row must be tried with the seed of the run that revealed it, instead of a new one. The names of
 * pods and the holder of a lease depend on the seed, and so may a request that did not occur in the first try.
 */
function needsItsSeed(row: Row, steps: readonly FaultStep[]): boolean {
  const { type, members, nodes } = row.place;
  const targets = new Set(steps.flatMap((step) => Object.values(step).flat(2)));
  const namesPods = nodes.length > 0 && [...members, ...nodes].some((name) => targets.has(name));
  return namesPods || type === 'holder' || !isSingle(row) || (row.tally.tries > 1 && row.tally.runs === 0);
}

/**
 * Restricts random duplication to the store's messages, because actors can live on a master too. Only the table
 * duplicates their messages, since it limits the number of duplicates.
 */
function sparingActors(step: TrialStep): TrialStep {
  return 'duplicate' in step && 'chance' in step ? { ...step, to: 'every master/store' } : step;
}

/** Shortens the series of duplicates. No step is removed, because the rows of a trial refer to steps by index. */
function withFewDuplicates(steps: readonly TrialStep[]): readonly TrialStep[] {
  const isDuplicate = (step: TrialStep): step is FaultStep => 'duplicate' in step && step.duplicate === 'that request';
  const timesMax = Math.max(1, Math.floor(duplicatesMax / steps.filter(isDuplicate).length));
  return steps.map((step) => (isDuplicate(step) ? { ...step, times: Math.min(step.times ?? 1, timesMax) } : step));
}
