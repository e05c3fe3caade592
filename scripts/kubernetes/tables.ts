/** The tables about one release of Kubernetes, and their files. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryText } from '../repository-text.ts';
import { type Row, rowsOf, tableText } from './rows.ts';
import { printerColumns } from './source/columns.ts';
import { enumColumns } from './source/enums.ts';
import { featureGateColumns } from './source/feature-gates.ts';
import { fieldColumns } from './source/fields.ts';
import { lifecycleColumns } from './source/lifecycles.ts';
import { resourceColumns } from './source/resources.ts';
import { ruleColumns } from './source/rules.ts';

export interface Tables {
  /** For example `1.36`. */
  readonly release: string;
  readonly resources: readonly Row[];
  readonly fields: readonly Row[];
  readonly enums: readonly Row[];
  readonly columns: readonly Row[];
  readonly featureGates: readonly Row[];
  readonly lifecycles: readonly Row[];
  readonly rules: readonly Row[];
}

const folder = 'scripts/kubernetes/tables';

/** Returns the tables of the release that the project models. */
export function readTables(): Tables {
  const read = (file: string): string => repositoryText(join(folder, file));
  return {
    release: read('release.txt').trim(),
    resources: rowsOf(read('resources.tsv')),
    fields: rowsOf(read('fields.tsv')),
    enums: rowsOf(read('enums.tsv')),
    columns: rowsOf(read('columns.tsv')),
    featureGates: rowsOf(read('feature-gates.tsv')),
    lifecycles: rowsOf(read('lifecycles.tsv')),
    rules: rowsOf(read('rules.tsv')),
  };
}

/** Replaces the tables of the release that the project models. */
export function writeTables(tables: Tables): void {
  const write = (file: string, text: string): void => writeFileSync(join(folder, file), text);
  write('release.txt', `${tables.release}\n`);
  write('resources.tsv', tableText(resourceColumns, tables.resources));
  write('fields.tsv', tableText(fieldColumns, tables.fields));
  write('enums.tsv', tableText(enumColumns, tables.enums));
  write('columns.tsv', tableText(printerColumns, tables.columns));
  write('feature-gates.tsv', tableText(featureGateColumns, tables.featureGates));
  write('lifecycles.tsv', tableText(lifecycleColumns, tables.lifecycles));
  write('rules.tsv', tableText(ruleColumns, tables.rules));
}
