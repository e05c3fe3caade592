/** Prints the report of any experiment, and saves it to files. */
import { writeFile } from 'node:fs/promises';
import { assert } from '../../base/assert.ts';
import type { LabReport } from '../../lab/reports/core/report.ts';
import type { Terminal } from '../terminal.ts';

/** A file gets CSV or JSON if its extension says so and the report has that format. Any other file gets HTML. */
export async function printReport(report: LabReport, terminal: Terminal, files: readonly string[] = []): Promise<void> {
  terminal.progress('');
  terminal.print(report.text);
  for (const file of files) {
    await writeFile(file, contentFor(file, report));
    terminal.warn(`wrote ${file}`);
  }
}

function contentFor(file: string, report: LabReport): string {
  if (file.endsWith('.csv') && report.toCsv !== undefined) return report.toCsv();
  if (file.endsWith('.json') && report.toJSON !== undefined) return `${JSON.stringify(report, null, 2)}\n`;
  assert(report.toHtml !== undefined, 'only a report with a page is saved');
  return report.toHtml();
}
