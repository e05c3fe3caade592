/** Checks that the generated files in src/kubernetes/kinds/tables are what scripts/kubernetes/tables give. */
import { kindTables } from '../../scripts/kubernetes/kind-tables.ts';
import { readTables } from '../../scripts/kubernetes/tables.ts';
import { generatedRule } from './rule.ts';

generatedRule('the tables of kinds are up to date; otherwise run npm run docs', () =>
  Object.entries(kindTables(readTables())).map(([file, text]) => [`src/kubernetes/kinds/tables/${file}`, text]),
);
