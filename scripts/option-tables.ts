/** Writes the tables of options in the manual. A test checks that they are up to date. `npm run docs`. */
import { writeFileSync } from 'node:fs';
import { helpText, type Row, type Rows } from '../src/cluster/options/core/row.ts';
import { clusterOptions, startOptions } from '../src/cluster/options/core/table.ts';
import { withTable } from './markdown-table.ts';
import { repositoryText } from './repository-text.ts';

type Line = readonly [name: string, meaning: string];

function line(name: string, help: string, page?: string): Line {
  return [`\`${name}\``, page === undefined ? help : `${help}. [Details](${page})`];
}

function flagLines(rows: Rows, page?: string): readonly Line[] {
  return Object.values(rows).flatMap((row, index) => {
    const { flag, fieldFlags } = row;
    if (fieldFlags !== undefined) return flagLines(fieldFlags, row.page);
    if (flag === undefined) return [];
    const notes = [
      helpText(row, flag),
      ...(flag.isRepeatable ? ['You can repeat it'] : []),
      ...(flag.isTransient ? ['For this start only'] : []),
      ...(flag.negation === undefined ? [] : [`\`--no-${flag.usage.slice(2).split(' ')[0]}\` ${flag.negation.help}`]),
    ];
    return [line(flag.usage, notes.join('. '), index === 0 ? (page ?? row.page) : row.page)];
  });
}

const rows = Object.entries<Row>(clusterOptions);
const tables = [
  {
    page: 'docs/reference/options.md',
    title: 'option',
    lines: rows.map(([name, row]) => line(name, helpText(row), row.page)),
  },
  { page: 'docs/reference/cli.md', title: 'flag', lines: flagLines(startOptions) },
  {
    page: 'docs/reference/envtest.md',
    title: 'variable',
    lines: rows.flatMap(([, row]) => (row.variable ? [line(row.variable.name, helpText(row, row.variable))] : [])),
  },
];

/** Returns the text of each page with its table up to date. The title of the first column identifies the table. */
export function pagesWithOptionTables(): ReadonlyMap<string, string> {
  return new Map(
    tables.map(({ page, title, lines }) => [page, withTable(repositoryText(page), [title, 'meaning'], lines)]),
  );
}

if (process.argv[1]?.endsWith('option-tables.ts')) {
  for (const [page, text] of pagesWithOptionTables()) writeFileSync(page, text);
}
