/**
 * PostgreSQL's own isolation specs pass in lockstep. ISOLATION_SPECS names the folder `src/test/isolation` in the sources
 * of the server's version. Their tester is a real program, so the cluster is on threads, with the same library.
 */
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { deploy } from './database.mjs';

const folder = process.env['ISOLATION_SPECS'];
const database = 'isolation_regression';

/** Returns the output of a spec, with the variables that pg_isolation_regress sets. */
async function outputOf(tester: string, PGHOST: string, name: string): Promise<string> {
  const session = { PGTZ: 'America/Los_Angeles', PGDATESTYLE: 'Postgres, MDY', PGAPPNAME: `isolation/${name}` };
  const env = { PGHOST, PGUSER: 'postgres', PGDATABASE: database, ...session };
  const args = ['-c', 'exec "$0" "" <"$1" 2>&1', tester, join(folder, 'specs', `${name}.spec`)];
  const run = promisify(execFile)('/bin/sh', args, { env, maxBuffer: 2 ** 27, timeout: 300_000 });
  return (await run.catch((failure) => failure)).stdout;
}

test.runIf(folder && installedPostgres)('all specs have their expected output', { timeout: 1_800_000 }, async () => {
  const makefile = execFileSync(join(installedPostgres.folder, 'pg_config'), ['--pgxs'], { encoding: 'utf8' });
  const tester = join(makefile.trim(), '../../test/isolation/isolationtester');
  const names = readFileSync(join(folder, 'isolation_schedule'), 'utf8').match(/(?<=^test: ).*/gm) ?? [];
  expect(names.length).toBeGreaterThan(100);

  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
  await deploy(cluster, {
    env: { POSTGRES_USER: 'postgres', POSTGRES_DB: database, POSTGRES_HOST_AUTH_METHOD: 'trust' },
    readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 5 },
  });
  const { status } = await cluster.api.get('pod/db-0');
  for (const name of names) {
    const files = ['', '_1', '_2'].map((variant) => join(folder, 'expected', `${name}${variant}.out`));
    const expected = files.filter(existsSync).map((file) => readFileSync(file, 'utf8'));
    const output = await outputOf(tester, status.podIP, name);
    expect.soft(output, name).toBe(expected.includes(output) ? output : expected[0]);
  }
});
