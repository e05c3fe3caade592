/** Writes the table of "Find bugs" in docs/reference/performance.md, from the recorded searches. `npm run docs`. */
import { writeFileSync } from 'node:fs';
import { readRecord, type SearchResult } from '../benchmarks/user-bugs-record.ts';
import { withTable } from './markdown-table.ts';
import { repositoryText } from './repository-text.ts';

const path = 'docs/reference/performance.md';
/** The programs stand side by side in this many columns. */
const columns = [0, 1, 2];

export function userBugRows(record: readonly SearchResult[]): readonly (readonly string[])[] {
  const programs = Array.from(
    Map.groupBy(record, ({ program }) => program),
    ([program, searches]) => [
      program,
      searches.map(({ runs, isFound }) => (isFound ? runs : `**>${runs}**`)).join(', '),
    ],
  );
  const length = Math.ceil(programs.length / columns.length);
  return Array.from({ length }, (_, row) => columns.flatMap((column) => programs[column * length + row] ?? ['', '']));
}

/** Returns the path and the text of the page, with its table up to date. */
export function performancePage(): [string, string] {
  const titles = columns.flatMap(() => ['program', 'runs']);
  return [path, withTable(repositoryText(path), titles, userBugRows(readRecord()))];
}

if (process.argv[1]?.endsWith('user-bugs-table.ts')) writeFileSync(...performancePage());
