/** The results of many failovers: distributions for each phase, as values, text, CSV, JSON, or an HTML page. */

import {
  type Column,
  csvCell,
  csvText,
  paragraphText,
  profileNote,
  tableOf,
  tableText,
} from '../reports/core/format.ts';
import type { LabReport } from '../reports/core/report.ts';
import { reportHtml } from '../reports/report-html.ts';
import { type Experiment, unknownExperiment } from './core/experiment.ts';
import { failoverPage } from './core/failover-page.ts';
import {
  type FailoverRound,
  type FailoverSetup,
  failoverPhaseNames,
  failoverRoles,
  roundsOf,
} from './core/failover-round.ts';
import {
  type FailoverRow,
  failuresText,
  rowOf,
  type Series,
  seriesOf,
  type TrafficRow,
  trafficOf,
  writesNote,
  writesOf,
} from './core/failover-rows.ts';

export class FailoverReport implements LabReport {
  readonly setups: readonly FailoverSetup[];
  readonly rounds: readonly FailoverRound[];
  readonly #experiment: Experiment;

  constructor(
    setups: readonly FailoverSetup[],
    rounds: readonly FailoverRound[],
    experiment: Experiment = unknownExperiment,
  ) {
    this.setups = setups;
    this.rounds = rounds;
    this.#experiment = experiment;
  }

  /** Returns the rows by fault, then setup, then phase, in the order of measurement. */
  rows(): readonly FailoverRow[] {
    return this.#series().flatMap((series) => failoverPhaseNames.map((phase) => rowOf(series, phase)));
  }

  /** Returns the results of the requests to a Service. */
  traffic(): readonly TrafficRow[] {
    return this.#series().map(trafficOf);
  }

  /** A table of medians, with p99 in parentheses. */
  get text(): string {
    const timesText = ({ times, missing }: FailoverRow): string =>
      times === null
        ? '-'
        : `${times.median.toFixed(0)} (${times.p99.toFixed(0)})${missing > 0 ? `, ${missing} never` : ''}`;
    const table = tableOf(this.#series(), [
      ['Fault', ({ fault }) => fault],
      ['Setup', ({ name }) => name],
      ...failoverPhaseNames.map((phase): Column<Series> => [phase, (series) => timesText(rowOf(series, phase))]),
      ['Moved', ({ rounds }) => failoverRoles.map((role) => roundsOf(role, rounds).length).join('/')],
      ['API writes failed', (series) => failuresText(writesOf(series))],
      ['Service requests failed', (series) => failuresText(trafficOf(series))],
    ]);
    const legend = [
      'Milliseconds from the fault to each phase: median (p99)',
      'MOVED: rounds in which the failed master led the store/controllers/scheduler. A phase counts only the rounds in which its leader failed.',
      `API WRITES: ${writesNote}`,
      profileNote(this.setups.map(({ profile }) => profile)),
    ];
    return `${paragraphText(legend.join('\n'))}\n\n${tableText(table, 2)}`;
  }

  /** Returns CSV with one line for each round. */
  toCsv(): string {
    const head = ['setup', 'fault', 'round', ...failoverPhaseNames.map((name) => `${name}_ms`)];
    const lines = this.rounds.map(({ setup, fault, round, moved, phases, traffic, writes }) => {
      const { profile } = this.setups.find((each) => each.name === setup) ?? {};
      const rest = [
        traffic.sent,
        traffic.failed,
        traffic.longestGapMs,
        moved?.join(' '),
        profile,
        writes?.sent,
        writes?.failed,
      ];
      return [csvCell(setup), fault, round, ...failoverPhaseNames.map((phase) => phases[phase]), ...rest];
    });
    const ofService = ['requests', 'requests_failed', 'longest_gap_ms'];
    return csvText([[...head, ...ofService, 'moved', 'profile', 'api_writes', 'api_writes_failed'], ...lines]);
  }

  /** Returns a self-contained HTML page with the result, charts, and the first round of each setup and fault. */
  toHtml(): string {
    return reportHtml(failoverPage(this.#series(), this.#experiment));
  }

  toJSON(): object {
    return { setups: this.setups, rows: this.rows(), traffic: this.traffic(), rounds: this.rounds };
  }

  #series(): readonly Series[] {
    return seriesOf(this.setups, this.rounds);
  }
}
