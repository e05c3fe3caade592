/**
 * Generates the trials for a test of the user. Between random trials, it aims each tactic at each kind of request that
 * earlier runs have shown. An aimed trial repeats such a run up to the request, so the sender is in the same state.
 * Other trials have rules, which repeat a fault at many requests of a kind, or partitions among the test's actors.
 */

import type { Mark } from '../../../base/marks.ts';
import type { Random } from '../../../base/random.ts';
import { clusterFaults, type Trial, type TrialStep, withNeededLayers, withoutFaults } from '../../engine/core/trial.ts';
import { drawActorFaults, isAmongActors, peerGroups } from './actor-faults.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';
import { noticedBy, type RareSituation } from './rare-situations.ts';
import { requestKinds } from './request-kinds.ts';
import { isWatch, roleOf, type UserRequest } from './request-log.ts';
import { Rules } from './rules.ts';
import { sequenceMs, type Tactic, tactics } from './tactics.ts';
import type { Setup } from './workload-generator.ts';

/** A request in a run that has passed. */
interface Sighting {
  readonly trial: Trial;
  readonly request: UserRequest;
  readonly rivals: readonly string[];
}

/** A tactic for a kind of request. */
interface Aim {
  readonly tactic: Tactic;
  readonly name: string;
  /** No run without faults has made this request at this point, so it belongs to a retry or a recovery. */
  readonly isRecovery: boolean;
  readonly inQuietRuns: Sighting[];
  readonly afterFaults: Sighting[];
  tries: number;
}

/** Many bugs show in the first random runs, which are short. */
const randomFirst = 3;
/** The sources of trials take turns in this order: if the actors of a test send each other messages, and otherwise. */
const turns = {
  talking: [
    'tactic', 'rounds', 'sweep', 'rounds', 'tactic', 'sweep', 'rounds', 'random',
    'sweep', 'rounds', 'tactic', 'rounds', 'sweep', 'mix', 'rounds', 'random',
  ],
  silent: ['tactic', 'tactic', 'sweep', 'tactic', 'random', 'tactic', 'rounds', 'sweep', 'random', 'tactic', 'mix', 'random'],
} as const; // biome-ignore format: a table
/** The chance that rounds of partitions come with a rule, which can keep a protocol from making progress. */
const ruleChance = 0.2;
/** One of this many aimed trials has no faults, and shows the requests under another seed. */
const quietEvery = 30;
/** The chance that an aim at a recovery is chosen while others are untried, too. */
const recoveryChance = 0.3;
/** The time that a run lasts after any aimed request, and in addition on the first try, so that a bug can show. */
const marginMs = 500;
const aftermathMs = 1_000;
const sightingsMax = 24;
const aimsMax = 2_000;
/** A tactic adds little to a run with more faults, and its plan is costly to shrink. */
const faultsMax = 6;
const secondsMax = 60;
const seedMax = 2 ** 31;

export class AimingGenerator implements FuzzGenerator {
  readonly isOwn = true;
  readonly #others: FuzzGenerator;
  readonly #setup: Setup;
  readonly #random: Random;
  readonly #rules: Rules;
  readonly #aims = new Map<string, Aim>();
  /** How often each tactic, each kind of request and each line of code was aimed at. */
  readonly #tries = new Map<string, number>();
  /** The kinds of requests and the lines of code of the runs without faults. */
  readonly #usual = new Set<string>();
  /** The running trials of `others`, as they were before excluded faults were removed. */
  readonly #ofOthers = new Map<Trial, Trial>();
  readonly #noticed = new Set<RareSituation>();
  #peers: readonly (readonly string[])[] = [];
  #doActorsTalk = false;
  /** The number of all trials, and of the aimed ones. */
  #count = 0;
  #aimed = 0;
  #hasSenders = false;
  #needsAllLayers = false;

  /** `others` generates the random trials. Aimed trials begin with `setup`. */
  constructor(others: FuzzGenerator, setup: Setup, random: Random) {
    this.#others = others;
    this.#setup = setup;
    this.#random = random;
    this.#rules = new Rules(random.copy().fork('rules'), setup.excluded);
  }

  get aims(): readonly string[] {
    return this.#others.aims.filter((aim) => !this.#setup.excluded?.some((fault) => aim.split(' ')[0] === fault));
  }

  get marks(): readonly Mark[] {
    return this.#others.marks ?? [];
  }

  matters(situation: RareSituation): boolean {
    return this.#setup.testsCluster === true || this.#noticed.has(situation);
  }

  next(): Trial {
    const own = this.#ownTrial();
    const drawn = own === null ? this.#others.next() : withNeededLayers(own, { needsAllLayers: this.#needsAllLayers });
    const steps = this.#peers.length > 0 ? drawn.steps.map(sparingActors) : drawn.steps;
    const trial = withoutFaults({ ...drawn, steps }, this.#setup.excluded);
    if (own === null) this.#ofOthers.set(trial, drawn);
    return trial;
  }

  learn(trial: Trial, feedback: Feedback): void {
    const { userRequests = [], hasFailed, needsAllLayers = false } = feedback;
    const drawn = this.#ofOthers.get(trial);
    if (drawn !== undefined) this.#others.learn(drawn, feedback);
    this.#ofOthers.delete(trial);
    const peers = peerGroups(feedback.actors, userRequests);
    if (peers.flat().length >= this.#peers.flat().length) this.#peers = peers;
    this.#doActorsTalk ||= userRequests.some(isAmongActors);
    this.#needsAllLayers ||= needsAllLayers;
    this.#hasSenders ||= userRequests.length > 0;
    for (const situation of userRequests.flatMap(noticedBy)) this.#noticed.add(situation);
    const isQuiet = trial.steps.length === 0;
    if (hasFailed || (!isQuiet && this.#usual.size === 0)) return;
    const steps = clusterFaults(trial)?.steps ?? [];
    this.#rules.learn(requestKinds(userRequests, feedback.actors), steps);
    if (steps.reduce((sum, { times = 1 }) => sum + times, 0) > faultsMax) return;
    if (isQuiet) for (const request of userRequests) this.#usual.add(kindOf(request)).add(lineOf(request));
    const rivals = rivalsIn(userRequests);
    for (const request of userRequests) this.#note({ trial, request, rivals: rivals.get(request.sender) ?? [] });
  }

  /** Returns null if a random trial is due, or if too little is known for another one. */
  #ownTrial(): Trial | null {
    this.#count += 1;
    if (this.#count <= randomFirst) return null;
    const order = turns[this.#doActorsTalk ? 'talking' : 'silent'];
    const turn = order[(this.#count - randomFirst - 1) % order.length];
    if (turn === 'rounds' && this.#peers.length > 0) return this.#amongActors();
    if (turn === 'random' || !this.#hasSenders) return null;
    if (turn === 'tactic') return this.#aim();
    const { seconds, mayLastLonger } = this.#setup;
    const runSeconds = Math.max(seconds, mayLastLonger ? Math.min(secondsMax, this.#rules.neededSeconds) : 0);
    const runMs = runSeconds * 1_000;
    const steps = turn === 'mix' ? this.#rules.mix(this.#random.integer(1, 3), runMs) : this.#rules.sweep(runMs);
    return steps.length === 0 ? null : this.#fresh(steps, runSeconds);
  }

  #amongActors(): Trial {
    const random = this.#random;
    const runMs = this.#setup.seconds * 1_000;
    const rounds = drawActorFaults(random.pick(this.#peers), runMs, this.#rules.duplicates(), random);
    return this.#fresh([...rounds, ...this.#rules.mix(Number(random.chance(ruleChance)), runMs)]);
  }

  #fresh(steps: Trial['steps'], seconds = this.#setup.seconds): Trial {
    const { module, options } = this.#setup;
    const seed = this.#random.integer(1, seedMax);
    return { seed, subject: 'workloads', module, options: { ...options, seconds }, steps };
  }

  #note(sighting: Sighting): void {
    const { request, trial } = sighting;
    const isRecovery = !this.#usual.has(lineOf(request));
    for (const tactic of tactics) {
      if (!tactic.fits(request) || (isRecovery && !tactic.interrupts)) continue;
      const name = isRecovery ? lineOf(request) : kindOf(request);
      const key = `${tactic.name} ${name}`;
      const aim = this.#aims.get(key) ?? { tactic, name, isRecovery, inQuietRuns: [], afterFaults: [], tries: 0 };
      if (this.#aims.size < aimsMax) this.#aims.set(key, aim);
      const kept = trial.steps.length === 0 ? aim.inQuietRuns : aim.afterFaults;
      kept[kept.length < sightingsMax ? kept.length : this.#random.integer(0, sightingsMax - 1)] = sighting;
    }
  }

  /** Returns null until a run without faults has shown a request. */
  #aim(): Trial | null {
    const random = this.#random;
    this.#aimed += 1;
    if (this.#aimed % quietEvery === 1) return this.#fresh([]);
    const aim = this.#choose();
    if (aim === undefined) return null;
    const { trial, request, rivals } = this.#sightingOf(aim);
    const { tries } = aim;
    aim.tries += 1;
    for (const name of [aim.tactic.name, aim.name, `${aim.tactic.name} at ${lineOf(request)}`])
      this.#tries.set(name, this.#triesOf(name) + 1);
    const runSeconds = this.#secondsFor(trial, request);
    const steps = aim.tactic.steps({ request, rivals, runMs: runSeconds * 1_000, tries, random });
    return { ...trial, options: { ...trial.options, seconds: runSeconds }, steps: [...trial.steps, ...steps] };
  }

  /**
   * Tactics take turns by their weights, and so do the kinds of requests. A tactic with few aims repeats them before
   * the others have tried all of theirs. Of the recoveries, those with new kinds of requests come first.
   */
  #choose(): Aim | undefined {
    const all = [...this.#aims.values()];
    const recoveries = all.filter(({ isRecovery, tries }) => isRecovery && tries === 0);
    const isNew = ({ afterFaults: [first] }: Aim): boolean =>
      first !== undefined && !this.#usual.has(kindOf(first.request));
    const wanted =
      recoveries.length > 0 && this.#random.chance(recoveryChance)
        ? least(recoveries, (aim) => Number(!isNew(aim)))
        : all.filter(({ isRecovery, tries }) => !isRecovery || tries > 0);
    const due = least(wanted, ({ tactic, tries }) => ((this.#triesOf(tactic.name) + 1) * (tries + 1)) / tactic.weight);
    return this.#random.shuffle(least(due, ({ name }) => this.#triesOf(name)))[0];
  }

  /** An aim begins with a run without faults. Later tries also add to the faults of other runs. */
  #sightingOf({ tactic, tries, inQuietRuns, afterFaults }: Aim): Sighting {
    const isQuiet = inQuietRuns.length > 0 && (tries === 0 || afterFaults.length === 0 || this.#random.chance(0.5));
    const inTime = least(isQuiet ? inQuietRuns : afterFaults, ({ trial, request }) => {
      const leftMs = this.#secondsFor(trial, request) * 1_000 - request.atMs;
      // Without time for a whole sequence, each second that is missing counts.
      const neededMs = Math.max(sequenceMs(request), tries === 0 ? aftermathMs : 0) + marginMs;
      return isWatch(request) ? 0 : Math.ceil(Math.max(0, neededMs - leftMs) / 1_000);
    });
    return this.#random.pick(least(inTime, ({ request }) => this.#triesOf(`${tactic.name} at ${lineOf(request)}`)));
  }

  /** A test that has not chosen its length runs for as long as its TTLs need. */
  #secondsFor({ options }: Trial, request: UserRequest): number {
    const neededMs = this.#setup.mayLastLonger && request.ttlMs > 0 ? request.atMs + sequenceMs(request) + marginMs : 0;
    return Math.max(Number(options['seconds']), Math.min(secondsMax, Math.ceil(neededMs / 1_000)));
  }

  #triesOf(name: string): number {
    return this.#tries.get(name) ?? 0;
  }
}

/** Actors can live on a master. Only the rules duplicate their messages, because they bound the number. */
function sparingActors(step: TrialStep): TrialStep {
  return 'duplicate' in step && 'chance' in step ? { ...step, to: 'every master/store' } : step;
}

function kindOf({ sender, name, ttlMs }: UserRequest): string {
  return `${roleOf(sender)} ${ttlMs > 0 ? 'holds and ' : ''}sends ${name}`;
}

function lineOf(request: UserRequest): string {
  return `${kindOf(request)} after ${request.previous}`;
}

/** Returns for each sender the others that share a request with it. */
function rivalsIn(requests: readonly UserRequest[]): ReadonlyMap<string, readonly string[]> {
  const names = new Map<string, Set<string>>();
  for (const { sender, name } of requests) names.set(sender, (names.get(sender) ?? new Set()).add(name));
  const all = [...names];
  return new Map(
    all.map(([sender, own]) => [
      sender,
      all.flatMap(([other, its]) => (other !== sender && [...its].some((name) => own.has(name)) ? [other] : [])),
    ]),
  );
}

/** Returns the items with the lowest cost. */
function least<Item>(items: readonly Item[], costOf: (item: Item) => number): readonly Item[] {
  const lowest = Math.min(...items.map(costOf));
  return items.filter((item) => costOf(item) === lowest);
}
