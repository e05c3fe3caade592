/**
 * Aims each tactic at each kind of request that earlier runs have shown. An aimed trial repeats such a run up to the
 * request, so the sender is in the same state.
 */

import type { Random } from '../../../base/random.ts';
import type { Trial } from '../../engine/core/trial.ts';
import { isWatch, roleOf, type UserRequest } from './request-log.ts';
import { sequenceMs, type Tactic, tactics } from './tactics.ts';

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

/** The chance that an aim at a recovery is chosen while others are untried, too. */
const recoveryChance = 0.3;
/** The time that a run lasts after any aimed request, and in addition on the first try, so that a bug can show. */
const marginMs = 500;
const aftermathMs = 1_000;
const sightingsMax = 24;
const aimsMax = 2_000;

export class TacticAims {
  readonly #random: Random;
  /** The length up to which a run may grow for the TTLs of its test, or 0. */
  readonly #secondsMax: number;
  readonly #aims = new Map<string, Aim>();
  /** How often each tactic, each kind of request and each line of code was aimed at. */
  readonly #tries = new Map<string, number>();
  /** The kinds of requests and the lines of code of the runs without faults. */
  readonly #usual = new Set<string>();

  constructor(random: Random, secondsMax: number) {
    this.#random = random;
    this.#secondsMax = secondsMax;
  }

  /** Whether a run without faults has shown a request. */
  get knowsUsual(): boolean {
    return this.#usual.size > 0;
  }

  /** Takes the requests of a run that has passed. */
  learn(trial: Trial, requests: readonly UserRequest[]): void {
    if (trial.steps.length === 0) for (const request of requests) this.#usual.add(kindOf(request)).add(lineOf(request));
    const rivals = rivalsIn(requests);
    for (const request of requests) this.#note({ trial, request, rivals: rivals.get(request.sender) ?? [] });
  }

  /** Returns null until a run without faults has shown a request. */
  next(): Trial | null {
    const random = this.#random;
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
    const neededMs = request.ttlMs > 0 ? request.atMs + sequenceMs(request) + marginMs : 0;
    return Math.max(Number(options['seconds']), Math.min(this.#secondsMax, Math.ceil(neededMs / 1_000)));
  }

  #triesOf(name: string): number {
    return this.#tries.get(name) ?? 0;
  }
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
