/** Writes the report files of an experiment. The extension decides the format. */
import { writeFile } from 'node:fs/promises';
import type { Terminal } from '../terminal.ts';

interface LabReport {
  toHtml(): string;
  toCsv(): string;
}

export async function writeReports(files: readonly string[], report: LabReport, terminal: Terminal): Promise<void> {
  for (const file of files) {
    await writeFile(file, textFor(file, report));
    terminal.warn(`wrote ${file}`);
  }
}

function textFor(file: string, report: LabReport): string {
  if (file.endsWith('.html')) return report.toHtml();
  return file.endsWith('.csv') ? report.toCsv() : `${JSON.stringify(report, null, 2)}\n`;
}
