/** The report of a comparison of designs: a row for each of them, as values, text, CSV, JSON, or an HTML page. */

import { alignedColumns } from '../../../base/aligned-columns.ts';
import type { PictureOf } from '../page/html.ts';
import { countText, csvQuoted, csvText } from '../texts.ts';
import { type DesignRow, rowOf } from './figures.ts';
import { designsPage } from './page.ts';
import type { DesignRun } from './run.ts';
import { cellsOf, marginText, otherColumns } from './table.ts';

export class DesignReport {
  readonly designs: readonly string[];
  /** One run for each design and seed. */
  readonly runs: readonly DesignRun[];

  readonly #pictureOf: PictureOf;

  constructor(designs: readonly string[], runs: readonly DesignRun[], pictureOf: PictureOf = () => null) {
    this.#pictureOf = pictureOf;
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

  /** Returns a table for people. */
  toText(): string {
    const rows = this.rows();
    const regions = Object.keys(rows[0]?.latency ?? {});
    const head = ['DESIGN', ...regions.map((region) => `LATENCY IN ${region.toUpperCase()}`), ...otherColumns(rows)];
    const seeds = new Set(this.runs.map(({ seed }) => seed)).size;
    return `Latency of operations: p50 / p99 in milliseconds, the median of ${countText(seeds, 'run')}.
${marginText(seeds)}

${alignedColumns([head, ...rows.map((row) => cellsOf(row))])}`;
  }

  /** Returns one line for each design and seed. */
  toCsv(): string {
    const regions = Object.keys(this.rows()[0]?.latency ?? {});
    const columns = regions.flatMap((region) => [`${region}_p50_ms`, `${region}_p99_ms`]);
    const others = ['without_service_ms', 'messages_per_write', 'survives', 'failed', 'unclear', 'needless_elections'];
    const head = ['design', 'seed', ...columns, ...others];
    const lines = this.runs.map((run) => {
      const { latency, unclear, needlessElections } = rowOf(run.design, [run]);
      const times = regions.flatMap((region) => [latency[region]?.p50.median, latency[region]?.p99.median]);
      const { design, seed, withoutServiceMs, messagesPerWrite, survives, failed } = run;
      const counts = [messagesPerWrite, survives, failed, unclear.median, needlessElections.median];
      return [csvQuoted(design), seed, ...times, withoutServiceMs, ...counts];
    });
    return csvText([head, ...lines]);
  }

  /** Returns an HTML page with plots, which needs no other file. */
  toHtml(): string {
    return designsPage(this.rows(), this.runs, this.#pictureOf);
  }

  toJSON(): object {
    return { rows: this.rows(), runs: this.runs };
  }
}
