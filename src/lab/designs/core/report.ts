/** The report of a comparison of designs: a row for each of them, as values, text, CSV, JSON, or an HTML page. */

import { csvQuoted, csvText, tableText } from '../../reports/core/format.ts';
import type { Pictures } from '../../reports/core/html.ts';
import type { LabReport } from '../../reports/core/report.ts';
import { type DesignRow, rowOf } from './figures.ts';
import { designsPage } from './page.ts';
import { type DesignRun } from './run.ts';
import { designsTable, faultNotes, tableLegend } from './table.ts';

export class DesignReport implements LabReport {
  readonly designs: readonly string[];
  /** One run for each design and seed. */
  readonly runs: readonly DesignRun[];

  readonly #pictures: Pictures;

  constructor(designs: readonly string[], runs: readonly DesignRun[], pictures: Pictures = new Map()) {
    this.#pictures = pictures;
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
    const table = `${tableLegend(this.runs)}\n\n${tableText(designsTable(this.rows()))}`;
    return notes.length === 0 ? table : `${table}\n\n${notes.join('\n')}`;
  }

  /** @deprecated Use {@link DesignReport.text}. */
  toText(): string {
    return this.text;
  }

  /** Returns CSV with one line for each design and seed. */
  toCsv(): string {
    const regions = Object.keys(this.rows()[0]?.latency ?? {});
    const columns = regions.flatMap((region) => [`${region}_p50_ms`, `${region}_p99_ms`]);
    const others = ['without_service_ms', 'messages_per_write', 'survives', 'failed', 'unclear', 'needless_elections'];
    const head = ['design', 'seed', ...columns, ...others, 'profile', 'faults', 'faults_prevented'];
    const lines = this.runs.map((run) => {
      const { profile, latency, unclear, needlessElections } = rowOf(run.design, [run]);
      const times = regions.flatMap((region) => [latency[region]?.p50.median, latency[region]?.p99.median]);
      const { design, seed, withoutServiceMs, messagesPerWrite, survives, failed } = run;
      const counts = [messagesPerWrite, survives, failed, unclear.median, needlessElections.median];
      const faults = [run.faults.length, run.prevented?.length ?? 0];
      return [csvQuoted(design), seed, ...times, withoutServiceMs, ...counts, profile, ...faults];
    });
    return csvText([head, ...lines]);
  }

  /** Returns a self-contained HTML page with plots. */
  toHtml(): string {
    return designsPage(this.rows(), this.runs, this.#pictures);
  }

  toJSON(): object {
    return { rows: this.rows(), runs: this.runs };
  }
}
