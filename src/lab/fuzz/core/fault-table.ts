/** The table of a search: a row for each place, fault and duration, and how often each was tried. */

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
  /** The run with the fewest faults that has shown the place. If it has none, the row is a single fault. */
  readonly shownBy: Trial;
  /** How many runs were meant to have the fault, and how many had it alone. */
  readonly tally: { tries: number; runs: number };
}

/** Containers restart within seconds, so a test of pods that has not chosen its length gets this one. */
const usualOfPodsMs = 8_000;
/** A longer run or fault would cost more than several usual runs. */
const lengthMaxMs = 60_000;
/** A service can also compare clocks, and `fetch` does. The search assumes such a timeout. */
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

  /** Takes the places of a run. One with faults adds only requests and starts. */
  learn(trial: Trial, { places, ttlsMs, isTruncated }: SeenPlaces): void {
    const isQuiet = trial.steps.length === 0;
    // An election asks for longer leases once it has lost one.
    if (isQuiet) for (const ttlMs of ttlsMs) this.#ttlsMs.add(ttlMs);
    this.#isTruncated ||= isQuiet && isTruncated;
    for (const place of places) {
      const key = `${place.type} ${place.name}`;
      const faults = this.#places.get(key)?.shownBy.steps.length;
      const mayBeNew = isQuiet || ((isRequest(place) || place.type === 'start') && this.#places.size < placesMax);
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
          const tally = this.#tallies.get(key) ?? { tries: 0, runs: 0 };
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
      return isSingle(row) ? [{ place: place.name, fault: column.name, duration, runs: tally.runs }] : [];
    });
    return this.#isTruncated ? [...faults, omitted] : faults;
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
   * A test that cannot lose pods gets none, unless it asks for it. No service can hide the replacement of its database,
   * or the drain of its only node.
   */
  #allowsMaintenance({ type, isServer }: Place): boolean {
    const { excluded = [], zeroDowntime = false, nodes } = this.#setup;
    if (type === 'node' && nodes === 1) return false;
    return zeroDowntime ? !isServer : !excluded.includes('deletePods');
  }

  /** Returns 0, and the timeouts in the order of their tries. A test of a chosen length has room for half of it. */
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
