/**
 * The table of faults that `fuzz` works through for a user's test. Each row combines a place (a kind of request, or a
 * member such as a pod or actor), a kind of fault (a column of `fault-columns.ts`) and a duration, and counts how often
 * it was tried. `table-search.ts` fills it with the places that runs reveal.
 */

import { Random } from '../../../base/random.ts';
import { type Trial, withoutFaults } from '../../engine/core/trial.ts';
import { type Column, columnsFor, maintenance } from './fault-columns.ts';
import { kindsMax, type SeenPlaces } from './place-log.ts';
import { isFromOutside, isRequest, type Place } from './places.ts';
import type { SingleFault } from './single-faults.ts';
import { distinctTimeouts, Timeouts } from './timeouts.ts';
import type { Setup } from './workload-generator.ts';

export interface Row {
  readonly place: Place;
  readonly column: Column;
  /** The timeout or TTL that the fault outlasts, or 0 if it is brief. */
  readonly timeoutMs: number;
  /** Its position among the durations of this fault. */
  readonly rank: number;
  /**
   * The run with the fewest faults in which the place was seen. If that run had no faults, the row is a "single fault".
   */
  readonly shownBy: Trial;
  /**
   * `tries` counts the runs that planned this fault, and `runs` those without a violation in which it happened without
   * overlapping another. `failedPlans` has the plan of each run that it broke.
   */
  readonly tally: { tries: number; runs: number; readonly failedPlans: Set<Trial['steps']> };
}

/** The run length for a test of pods that sets none. It leaves time for container restarts, which take seconds. */
const usualOfPodsMs = 8_000;
/** A longer run or fault would cost more than several usual runs. */
const lengthMaxMs = 60_000;
/** The timeout that is assumed for code that compares clocks instead of setting a timer, as `fetch` does. */
const unseenTimeoutMs = 30_000;
const placesMax = 2_000;

export class FaultTable {
  readonly timeouts = new Timeouts();
  readonly #setup: Setup;
  readonly #columns: readonly Column[];
  readonly #places = new Map<string, Pick<Row, 'place' | 'shownBy'>>();
  readonly #tallies = new Map<string, Row['tally']>();
  readonly #ttlsMs = new Set<number>();
  #isTruncated = false;

  constructor(setup: Setup) {
    this.#setup = setup;
    this.#columns = columnsFor(!setup.excluded?.includes('deletePods'));
  }

  get places(): readonly Place[] {
    return [...this.#places.values()].map(({ place }) => place);
  }

  /** The length of a run without a long fault. Unless the test has chosen it, a lease can change hands three times. */
  get usualMs(): number {
    const { seconds, mayLastLonger, hasSockets } = this.#setup;
    if (!mayLastLonger) return seconds * 1_000;
    const ofLeasesMs = Math.min(lengthMaxMs, 3.5 * Math.max(0, ...this.#ttlsMs) + 2_000);
    return Math.ceil(Math.max(hasSockets ? usualOfPodsMs : seconds * 1_000, ofLeasesMs) / 1_000) * 1_000;
  }

  /** Adds the places that a run has revealed. A run with faults adds only requests and container starts. */
  learn(trial: Trial, { places, ttlsMs, isTruncated }: SeenPlaces): void {
    const isFaultFree = trial.steps.length === 0;
    // TTLs are only taken from runs without faults, because an election asks for longer leases once it has lost one.
    if (isFaultFree) for (const ttlMs of ttlsMs) this.#ttlsMs.add(ttlMs);
    this.#isTruncated ||= isFaultFree && isTruncated;
    for (const place of places) {
      const key = `${place.type} ${place.name}`;
      const faults = this.#places.get(key)?.shownBy.steps.length;
      const mayBeNew = isFaultFree || ((isRequest(place) || place.type === 'start') && this.#places.size < placesMax);
      if (faults === undefined ? mayBeNew : trial.steps.length < faults)
        this.#places.set(key, { place, shownBy: trial });
    }
  }

  rows(): readonly Row[] {
    const hasPods = this.places.some(({ type }) => type === 'pod');
    return [...this.#places.values()].flatMap(({ place, shownBy }) =>
      this.#columns
        .filter((column) => this.#isPossible(column, place))
        .flatMap((column) =>
          this.#timeoutsOf(column, place, hasPods).map((timeoutMs, rank) => ({ column, timeoutMs, rank })),
        )
        .map(({ column, timeoutMs, rank }) => {
          const key = [place.type, place.name, column.name, timeoutMs].join('\n');
          const tally = this.#tallies.get(key) ?? { tries: 0, runs: 0, failedPlans: new Set() };
          this.#tallies.set(key, tally);
          return { place, column, timeoutMs, rank, shownBy, tally };
        }),
    );
  }

  singleFaults(): readonly SingleFault[] {
    const omitted = { place: `kinds of requests after the first ${kindsMax}`, fault: 'any', duration: '', runs: 0 };
    const faults = this.rows().flatMap((row) => {
      const { place, column, timeoutMs, tally } = row;
      const duration = timeoutMs > 0 ? `beyond ${timeoutMs / 1_000}s` : column.outlasts === undefined ? '' : 'brief';
      const counts = { runs: runsOf(row), failures: tally.failedPlans.size };
      return isSingle(row) ? [{ place: place.name, fault: column.name, duration, ...counts }] : [];
    });
    return this.#isTruncated ? [...faults, { ...omitted, failures: 0 }] : faults;
  }

  #isPossible(column: Column, place: Place): boolean {
    const { excluded = [], replicatedOptions } = this.#setup;
    if (!column.at.includes(place.type) || column.fits?.(place) === false) return false;
    if (place.name === 'leader' && replicatedOptions === undefined) return false;
    if (maintenance.includes(column) && !this.#allowsMaintenance(place)) return false;
    if (excluded.length === 0) return true;
    const steps = column.actions({ place, forMs: 1, usualMs: 1, random: new Random(1) });
    const machines = place.type === 'master' ? place.members : place.nodes;
    return withoutFaults({ steps }, excluded, machines).steps.length === steps.length;
  }

  /**
   * Returns whether rollouts and drains are tried at a place. A test that excludes `deletePods` gets none, unless it
   * sets `zeroDowntime`. No service can hide the replacement of its database, or the drain of its only node.
   */
  #allowsMaintenance({ type, isServer }: Place): boolean {
    const { excluded = [], zeroDowntime = false, nodes } = this.#setup;
    if (type === 'node' && nodes === 1) return false;
    return zeroDowntime ? !isServer : !excluded.includes('deletePods');
  }

  /**
   * Returns the timeouts that a fault should outlast, in the order in which they are tried, with 0 for a brief fault.
   * If the test has set its own length, they are limited to half of it.
   */
  #timeoutsOf({ outlasts, endsLeases }: Column, place: Place, hasPods: boolean): readonly number[] {
    const { mayLastLonger } = this.#setup;
    if (outlasts === undefined) return [0];
    const halfMs = this.usualMs / 2;
    const fitting = (all: readonly number[]): readonly number[] =>
      distinctTimeouts(mayLastLonger ? all.filter((ms) => ms <= lengthMaxMs) : all.map((ms) => Math.min(ms, halfMs)));
    const { ofProgramMs, ofClientsMs } = this.timeouts;
    const seen = isFromOutside(place) ? [...ofClientsMs] : [...ofProgramMs, ...(hasPods ? [] : ofClientsMs)];
    const ttlsMs = endsLeases ? fitting([...this.#ttlsMs]) : [];
    if (outlasts === 'only TTLs') return ttlsMs;
    const others = endsLeases ? (hasPods ? [unseenTimeoutMs] : []) : this.#ttlsMs;
    const [longestMs = halfMs, ...shorterMs] = fitting([...seen, ...others]);
    return [...new Set([0, ...ttlsMs, longestMs, ...(outlasts === 'each timeout' ? shorterMs : [])])];
  }
}

export function isSingle({ shownBy }: Row): boolean {
  return shownBy.steps.length === 0;
}

/** Returns the number of runs that have tried a row. */
export function runsOf({ tally }: Row): number {
  return tally.runs + tally.failedPlans.size;
}
