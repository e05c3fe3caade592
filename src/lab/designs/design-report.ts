/** The report of a comparison of designs: a row for each of them, as values, text, CSV, JSON, or an HTML page. */

import { paragraphText, profileNote, tableText } from '../reports/core/format.ts';
import type { LabReport } from '../reports/core/report.ts';
import { reportHtml } from '../reports/report-html.ts';
import { designsCsv } from './core/csv.ts';
import { designsPage } from './core/designs-page.ts';
import { type Experiment, unknownExperiment } from './core/experiment.ts';
import { type DesignRow, rowOf } from './core/figures.ts';
import { type DesignRun } from './core/run.ts';
import { designTables, faultNotes, tableLegend } from './core/table.ts';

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

  /** Tables of the designs, of their faults, and of their operations in each phase. They fit into 120 columns. */
  get text(): string {
    const legend = `${profileNote(this.runs.map(({ profile }) => profile))}\n${tableLegend(this.runs)}`;
    const tables = designTables(this.rows()).map(({ heading, table, keys }) =>
      [...(heading === undefined ? [] : [paragraphText(heading)]), tableText(table, keys)].join('\n'),
    );
    return [paragraphText(legend), ...tables, paragraphText(faultNotes(this.runs).join('\n'))].join('\n\n').trimEnd();
  }

  /** Returns CSV with one line for each design and seed. */
  toCsv(): string {
    return designsCsv(this.runs);
  }

  /** Returns a self-contained HTML page with the question, the conditions, the result and charts. */
  toHtml(): string {
    return reportHtml(designsPage(this.rows(), this.runs, this.#experiment));
  }

  toJSON(): object {
    return { rows: this.rows(), runs: this.runs };
  }
}
