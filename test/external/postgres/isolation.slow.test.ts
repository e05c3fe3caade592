/**
 * PostgreSQL's own isolation specs pass in lockstep. ISOLATION_SPECS names the folder `src/test/isolation` in the sources
 * of the server's version. Their tester is a real program, so the cluster is on threads, with the same library.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import type { Installation } from '../../../src/additions/node-pods/servers/postgres/installation.ts';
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

/** Throws unless the specs belong to this major version. */
function checkVersion(major: number): void {
  const expected = `ISOLATION_SPECS must name src/test/isolation in the sources of PostgreSQL ${major}, but ${folder}`;
  const file = join(folder, 'isolation_main.c');
  // The folder has no version number, but each major version keeps the copyright year of its release.
  const [, year] = /Copyright \(c\) 1996-(\d+)/.exec(existsSync(file) ? readFileSync(file, 'utf8') : '') ?? [];
  if (year === undefined) throw new Error(`${expected} has no isolation_main.c`);
  const found = Number(year) - 2007;
  if (found !== major) throw new Error(`${expected} is that of PostgreSQL ${found}`);
}

function findTester({ folder: programs, major }: Installation): string {
  const makefile = spawnSync(join(programs, 'pg_config'), ['--pgxs'], { encoding: 'utf8' }).stdout ?? '';
  const tester = join(makefile.trim(), '../../test/isolation/isolationtester');
  if (isAbsolute(tester) && existsSync(tester)) return tester;
  throw new Error(`PostgreSQL in ${programs} has no isolationtester: run "apt-get install postgresql-client-${major}"`);
}

test.runIf(folder)('all specs have their expected output', { timeout: 1_800_000 }, async () => {
  if (installedPostgres === null) throw new Error('the specs need PostgreSQL and a C compiler on Linux');
  checkVersion(installedPostgres.major);
  const tester = findTester(installedPostgres);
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
