/**
 * The results of many failovers: distributions for each phase, as values, text, CSV, JSON, or an HTML page.
 */

import { alignedColumns } from '../../../base/aligned-columns.ts';
import type { PictureOf } from '../page/html.ts';
import { distributionOf } from '../statistics.ts';
import { csvQuoted, csvText } from '../texts.ts';
import { failoverPage } from './page.ts';
import type { FailoverResults, FailoverRow, FailoverSetup, TrafficRow } from './results.ts';
import { type FailoverFault, type FailoverRound, failoverPhaseNames } from './round.ts';

export class FailoverReport implements FailoverResults {
  readonly setups: readonly FailoverSetup[];
  readonly rounds: readonly FailoverRound[];

  readonly #pictureOf: PictureOf;

  constructor(setups: readonly FailoverSetup[], rounds: readonly FailoverRound[], pictureOf: PictureOf = () => null) {
    this.#pictureOf = pictureOf;
    this.setups = setups;
    this.rounds = rounds;
  }

  /** Returns the rows by fault, then set-up, then phase, in the order of measurement. */
  rows(): readonly FailoverRow[] {
    return this.#cells().flatMap(({ setup, fault, rounds }) =>
      failoverPhaseNames.map((phase) => {
        const times = rounds.flatMap(({ phases }) => phases[phase] ?? []);
        return { setup, fault, phase, times: distributionOf(times), missing: rounds.length - times.length };
      }),
    );
  }

  /** Returns the results of the requests to a Service. */
  traffic(): readonly TrafficRow[] {
    return this.#cells().map(({ setup, fault, rounds }) => ({
      setup,
      fault,
      sent: rounds.reduce((total, { traffic }) => total + traffic.sent, 0),
      failed: rounds.reduce((total, { traffic }) => total + traffic.failed, 0),
      longestGapMs: Math.max(...rounds.map(({ traffic }) => traffic.longestGapMs)),
    }));
  }

  /** Returns a table for people: medians, with p99 in brackets. */
  toText(): string {
    const rows = this.rows();
    const traffic = this.traffic();
    const lines = this.#cells().map(({ setup, fault }) => {
      const times = failoverPhaseNames.map((phase) => {
        const found = rows.find((row) => row.setup === setup && row.fault === fault && row.phase === phase);
        return found?.times ? `${found.times.median.toFixed(0)} (${found.times.p99.toFixed(0)})` : '-';
      });
      const { sent = 0, failed = 0 } = traffic.find((row) => row.setup === setup && row.fault === fault) ?? {};
      return [fault, setup, ...times, `${failed} of ${sent}`];
    });
    const table = alignedColumns([
      ['FAULT', 'SETUP', ...failoverPhaseNames.map((name) => name.toUpperCase()), 'REQUESTS LOST'],
      ...lines,
    ]);
    return `Milliseconds from the fault to each phase: median (p99)\n\n${table}`;
  }

  /** Returns one line for each round. */
  toCsv(): string {
    const head = ['setup', 'fault', 'round', ...failoverPhaseNames.map((name) => `${name}_ms`)];
    const lines = this.rounds.map(({ setup, fault, round, phases, traffic: { sent, failed, longestGapMs } }) => {
      const name = /[",\r\n]/.test(setup) ? csvQuoted(setup) : setup;
      return [name, fault, round, ...failoverPhaseNames.map((phase) => phases[phase]), sent, failed, longestGapMs];
    });
    return csvText([[...head, 'requests', 'requests_failed', 'longest_gap_ms'], ...lines]);
  }

  /** Returns an HTML page with the picture of each first round, which needs no other file. */
  toHtml(): string {
    return failoverPage(this, this.#pictureOf);
  }

  toJSON(): object {
    return { setups: this.setups, rows: this.rows(), traffic: this.traffic(), rounds: this.rounds };
  }

  #cells(): readonly {
    readonly setup: string;
    readonly fault: FailoverFault;
    readonly rounds: readonly FailoverRound[];
  }[] {
    const faults = [...new Set(this.rounds.map(({ fault }) => fault))];
    return faults.flatMap((fault) =>
      this.setups.flatMap(({ name: setup }) => {
        const rounds = this.rounds.filter((round) => round.setup === setup && round.fault === fault);
        return rounds.length === 0 ? [] : [{ setup, fault, rounds }];
      }),
    );
  }
}
