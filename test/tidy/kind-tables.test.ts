/** Checks that the generated files in src/kubernetes/kinds/tables are what scripts/kubernetes/tables give. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { kindTables } from '../../scripts/kubernetes/kind-tables.ts';
import { readTables } from '../../scripts/kubernetes/tables.ts';

test('the tables of kinds are up to date; otherwise run npm run docs', () => {
  const made = Object.entries(kindTables(readTables()));
  expect(made.map(([file]) => file)).toEqual([
    'feature-gates.ts',
    'lifecycles.ts',
    'resources.ts',
    'columns.ts',
    'fields.ts',
    'enums.ts',
  ]);
  const old = made.filter(([file, text]) => readFileSync(`src/kubernetes/kinds/tables/${file}`, 'utf8') !== text);
  expect(old.map(([file]) => file)).toEqual([]);
});
