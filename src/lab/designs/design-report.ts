/** The report of a comparison of designs: a row for each of them, as values, text, CSV, JSON, or an HTML page. */

import { csvQuoted, csvText, profileNote, tableText } from '../reports/core/format.ts';
import type { LabReport } from '../reports/core/report.ts';
import { reportHtml } from '../reports/report-html.ts';
import { designsPage } from './core/designs-page.ts';
import { type Experiment, unknownExperiment } from './core/experiment.ts';
import { type DesignRow, rowOf } from './core/figures.ts';
import { type DesignRun } from './core/run.ts';
import { designsTable, faultNotes, tableLegend } from './core/table.ts';

export class DesignReport implements LabReport {
  readonly designs: readonly string[];
  /** One run for each design and seed. */
  readonly runs: readonly DesignRun[];

  readonly #experiment: Experiment;

  constructor(designs: readonly string[], runs: readonly DesignRun[], experiment: Experiment = unknownExperiment) {
    this.#experiment = experiment;
    this.designs = designs;
    this.runs = runs;
  }

  /** Returns the rows of the designs that were measured. */
  rows(): readonly DesignRow[] {
    return this.designs.flatMap((design) => {
      const own = this.runs.filter((run) => run.design === design);
      return own.length === 0 ? [] : [rowOf(design, own)];
    });
  }

  /** A table with a row for each design. */
  get text(): string {
    const notes = faultNotes(this.runs);
    const profiles = profileNote(this.runs.map(({ profile }) => profile));
    const table = `${profiles}\n${tableLegend(this.runs)}\n\n${tableText(designsTable(this.rows()))}`;
    return notes.length === 0 ? table : `${table}\n\n${notes.join('\n')}`;
  }

  /** Returns CSV with one line for each design and seed. */
  toCsv(): string {
    const regions = Object.keys(this.rows()[0]?.latency ?? {});
    const columns = regions.flatMap((region) => [`${region}_p50_ms`, `${region}_p99_ms`]);
    const others = ['without_service_ms', 'messages_per_write', 'survives', 'failed', 'unclear', 'needless_elections'];
    const head = [
      'design',
      'seed',
      ...columns,
      ...others,
      'profile',
      'faults',
      'faults_prevented',
      'lost_leases',
      'not_ready_nodes',
    ];
    const lines = this.runs.map((run) => {
      const { profile, latency, unclear, needlessElections } = rowOf(run.design, [run]);
      const times = regions.flatMap((region) => [latency[region]?.p50.median, latency[region]?.p99.median]);
      const { design, seed, withoutServiceMs, messagesPerWrite, survives, failed } = run;
      const counts = [messagesPerWrite, survives, failed, unclear.median, needlessElections.median];
      const faults = [run.faults.length, run.prevented?.length ?? 0];
      return [
        csvQuoted(design),
        seed,
        ...times,
        withoutServiceMs,
        ...counts,
        profile,
        ...faults,
        run.lostLeases,
        run.notReadyNodes,
      ];
    });
    return csvText([head, ...lines]);
  }

  /** Returns a self-contained HTML page with the question, the conditions, the result and charts. */
  toHtml(): string {
    return reportHtml(designsPage(this.rows(), this.runs, this.#experiment));
  }

  toJSON(): object {
    return { rows: this.rows(), runs: this.runs };
  }
}
