/** Writes the tables of options in the manual. A test checks that they are up to date. `npm run docs`. */
import { writeFileSync } from 'node:fs';
import { helpText, type Row, type Rows } from '../src/cluster/options/core/row.ts';
import { clusterOptions, startOptions } from '../src/cluster/options/core/table.ts';
import { withTable } from './markdown-table.ts';
import { repositoryText } from './repository-text.ts';

function flagsOf({ flag, fieldFlags = {} }: Row): readonly string[] {
  if (flag === undefined) return Object.values(fieldFlags).flatMap(flagsOf);
  return [`\`${flag.negation === undefined ? flag.usage : flag.usage.replace('--', '--[no-]')}\``];
}

function optionLine([name, row]: readonly [string, Row]): readonly string[] {
  const details = row.page === undefined ? '' : `. [Details](${row.page})`;
  return [name in clusterOptions ? `\`${name}\`` : '', flagsOf(row).join(', '), helpText(row) + details];
}

const options: Rows = { ...clusterOptions, ...startOptions };
const tables = [
  {
    page: 'docs/reference/options.md',
    titles: ['option', 'flag', 'meaning'],
    lines: Object.entries(options).map(optionLine),
  },
  {
    page: 'docs/guides/envtest.md',
    titles: ['variable', 'meaning'],
    lines: Object.values(options).flatMap((row) =>
      row.variable ? [[`\`${row.variable.name}\``, helpText(row, row.variable)]] : [],
    ),
  },
];

/** Returns the text of each page with its table up to date. The title of the first column identifies the table. */
export function pagesWithOptionTables(): ReadonlyMap<string, string> {
  return new Map(tables.map(({ page, titles, lines }) => [page, withTable(repositoryText(page), titles, lines)]));
}

if (process.argv[1]?.endsWith('option-tables.ts')) {
  for (const [page, text] of pagesWithOptionTables()) writeFileSync(page, text);
}
