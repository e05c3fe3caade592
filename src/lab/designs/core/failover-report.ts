/** The results of many failovers: distributions for each phase, as values, text, CSV, JSON, or an HTML page. */

import { groupBy } from '../../common/core/collections.ts';
import {
  type Column,
  csvQuoted,
  csvText,
  durationText,
  profileNote,
  tableOf,
  tableText,
} from '../../reports/core/format.ts';
import { escapeHtml, htmlPage, htmlTable, type Pictures } from '../../reports/core/html.ts';
import type { LabReport } from '../../reports/core/report.ts';
import { type Distribution, distributionOf } from '../../reports/core/statistics.ts';
import {
  type FailoverFault,
  type FailoverPhase,
  type FailoverRound,
  type FailoverSetup,
  failoverPhaseNames,
  failoverPhases,
  failoverRoles,
  roleOf,
  roundsOf,
  windowOf,
} from './failover-round.ts';

/** The times of one phase for one setup and one fault, from the rounds in which the leader for that phase changed. */
export interface FailoverRow extends Pick<FailoverRound, 'setup' | 'fault'> {
  readonly phase: FailoverPhase;
  /** Milliseconds since the fault. Null if the phase never ended within the limit. */
  readonly times: Distribution | null;
  /** The number of rounds in which the phase did not end within the limit. */
  readonly missing: number;
}

/** The requests to a Service in all rounds with one setup and one fault. */
export type TrafficRow = Pick<FailoverRound, 'setup' | 'fault'> & FailoverRound['traffic'];

/** The rounds with one setup and one fault. */
interface Series extends FailoverSetup, Pick<FailoverRound, 'fault'> {
  readonly rounds: readonly FailoverRound[];
}

const writesNote =
  'ten a second without retries, to a surviving API server, or through the loadBalancer if there is one.';

const faultTitles: Readonly<Record<FailoverFault, string>> = {
  kill: 'The leading master is killed',
  pause: 'The leading master is paused',
  partition: 'The leading master is disconnected from the others',
};

export class FailoverReport implements LabReport {
  readonly setups: readonly FailoverSetup[];
  readonly rounds: readonly FailoverRound[];
  readonly #pictures: Pictures;

  /** `pictures` is keyed by fault and setup, such as `kill 3 masters`. */
  constructor(setups: readonly FailoverSetup[], rounds: readonly FailoverRound[], pictures: Pictures = new Map()) {
    this.setups = setups;
    this.rounds = rounds;
    this.#pictures = pictures;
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
      this.#profileNote(),
    ];
    return `${legend.join('\n')}\n\n${tableText(table)}`;
  }

  /** @deprecated Use {@link FailoverReport.text}. */
  toText(): string {
    return this.text;
  }

  /** Returns CSV with one line for each round. */
  toCsv(): string {
    const head = ['setup', 'fault', 'round', ...failoverPhaseNames.map((name) => `${name}_ms`)];
    const lines = this.rounds.map(({ setup, fault, round, moved, phases, traffic, writes }) => {
      const name = /[",\r\n]/.test(setup) ? csvQuoted(setup) : setup;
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
      return [name, fault, round, ...failoverPhaseNames.map((phase) => phases[phase]), ...rest];
    });
    const ofService = ['requests', 'requests_failed', 'longest_gap_ms'];
    return csvText([[...head, ...ofService, 'moved', 'profile', 'api_writes', 'api_writes_failed'], ...lines]);
  }

  /** Returns a self-contained HTML page, with a timeline of the first round of each setup and fault. */
  toHtml(): string {
    const byFault = groupBy(this.#series(), ({ fault }) => fault);
    const traffic = tableOf(this.traffic(), [
      ['Fault', ({ fault }) => faultTitles[fault]],
      ['Setup', ({ setup }) => setup],
      ['Sent', ({ sent }) => String(sent)],
      ['Failed', ({ failed }) => String(failed)],
      ['Longest downtime', ({ longestGapMs }) => durationText(longestGapMs)],
    ]);
    const writes = tableOf(this.#series(), [
      ['Fault', ({ fault }) => faultTitles[fault]],
      ['Setup', ({ name }) => name],
      ['Failed', (series) => failuresText(writesOf(series))],
    ]);
    return htmlPage(
      'Failovers of the leading master',
      `<p class="note">Time from the fault to the end of each phase. The expected times follow from the configured timings. A phase counts only the rounds in which the failed master was the leader for it: of the store, the controllers or the scheduler. ${this.#profileNote()}</p>
${Array.from(byFault, ([fault, all]) => faultSection(fault, all, this.#pictures)).join('\n')}
<h2>API writes during the failovers</h2>
<p class="note">The client sends ${writesNote}</p>
${htmlTable(writes)}
<h2>Requests to a Service during the failovers</h2>
${htmlTable(traffic)}`,
    );
  }

  toJSON(): object {
    return { setups: this.setups, rows: this.rows(), traffic: this.traffic(), rounds: this.rounds };
  }

  #profileNote(): string {
    return profileNote(this.setups.map(({ profile }) => profile));
  }

  #series(): readonly Series[] {
    return [...groupBy(this.rounds, ({ fault }) => fault)]
      .flatMap(([fault, all]) =>
        this.setups.map((setup) => ({ fault, rounds: all.filter((round) => round.setup === setup.name), ...setup })),
      )
      .filter(({ rounds }) => rounds.length > 0);
  }
}

function rowOf({ name: setup, fault, rounds: all }: Series, phase: FailoverPhase): FailoverRow {
  const rounds = roundsOf(roleOf(phase), all);
  const times = rounds.flatMap(({ phases }) => phases[phase] ?? []);
  return { setup, fault, phase, times: distributionOf(times), missing: rounds.length - times.length };
}

type Failures = NonNullable<FailoverRound['writes']>;

function failuresText({ sent, failed }: Failures): string {
  return `${failed} of ${sent}`;
}

function writesOf({ rounds }: Series): Failures {
  const sumOf = (field: keyof Failures): number => rounds.reduce((sum, { writes }) => sum + (writes?.[field] ?? 0), 0);
  return { sent: sumOf('sent'), failed: sumOf('failed') };
}

function trafficOf({ name: setup, fault, rounds }: Series): TrafficRow {
  const sumOf = (field: 'sent' | 'failed'): number => rounds.reduce((sum, { traffic }) => sum + traffic[field], 0);
  const longestGapMs = Math.max(...rounds.map(({ traffic }) => traffic.longestGapMs));
  return { setup, fault, sent: sumOf('sent'), failed: sumOf('failed'), longestGapMs };
}

function faultSection(fault: FailoverFault, all: readonly Series[], pictures: Pictures): string {
  const rows = failoverPhaseNames.flatMap((phase) =>
    all.map((series, index) => {
      const { times, missing } = rowOf(series, phase);
      const due = windowOf(phase, fault, series.timings, series.profile);
      const expected = due[1] === 0 ? 'at once' : [...new Set(due)].map(durationText).join(' to ');
      return [
        index === 0 ? failoverPhases[phase] : '',
        series.name,
        String((times?.count ?? 0) + missing),
        ...(['median', 'p90', 'p99', 'max'] as const).map((name) => (times === null ? '-' : durationText(times[name]))),
        series.isLone ? '' : expected,
        times === null || missing === 0 ? '' : String(missing),
      ];
    }),
  );
  const firstRounds = all.map(({ name }) => {
    const picture = pictures.get(`${fault} ${name}`);
    return picture === undefined ? '' : `<h3>The first round of ${escapeHtml(name)}</h3>\n${picture}`;
  });
  return `<h2>${faultTitles[fault]}</h2>
${htmlTable([['Until', 'Setup', 'Rounds', 'Median', 'p90', 'p99', 'Longest', 'Expected', 'Did not happen'], ...rows])}
${firstRounds.join('\n')}`;
}
