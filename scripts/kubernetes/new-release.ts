/**
 * Says what another release of Kubernetes changes, compared with the one that the project models. See README.md.
 * Usage: npm run kubernetes -- FOLDER [--write]
 */
import { parseArgs } from 'node:util';
import { changesBetween } from './changes.ts';
import { readRelease } from './source/release.ts';
import { readTables, writeTables } from './tables.ts';
import { writeKindTables } from './write-kind-tables.ts';

const usage = `Usage: npm run kubernetes -- FOLDER [--write]
FOLDER is the source tree of a Kubernetes release. --write replaces the tables and the files made from them.`;

function main(): void {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { write: { type: 'boolean' } } });
  const [folder] = positionals;
  if (folder === undefined || positionals.length > 1) throw new Error(usage);
  const before = readTables();
  const after = readRelease(folder);
  console.log(`From Kubernetes ${before.release} to ${after.release}. + is new, - is gone.`);
  for (const { title, changes } of changesBetween(before, after))
    console.log(`\n${title}\n${changes.map((change) => `  ${change}`).join('\n') || '  no change'}`);
  if (values.write !== true) return;
  writeKindTables(after);
  writeTables(after);
  console.log('\nWrote scripts/kubernetes/tables and src/kubernetes/kinds/tables.');
}

try {
  main();
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
