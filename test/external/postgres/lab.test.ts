/** The lab reads SQL: in triggers, in its search, and in traces. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fuzz, replay, stress } from '../../../src/lab.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { dataFolders, servers } from '../../support/server-leftovers.ts';

const module = 'test/external/postgres/payments.mjs';

describe.runIf(installedPostgres !== null)('with PostgreSQL', () => {
  test('a trigger names a statement, and the replay shows the SQL without passwords', async () => {
    const failureFile = join(temporaryProject({}), 'failure.json');
    const steps = [{ when: 'any client sends SQL COMMIT', at: '2ms', kill: 'pod/db-0', times: 5 }] as const;
    const verdict = await stress({ module, simulated: { seed: 1 }, faults: { steps }, failureFile });
    const [, order] = /(order-\d+) was paid twice/.exec(verdict.text) ?? [];
    expect(order, verdict.text).toBeDefined();
    expect(JSON.parse(readFileSync(failureFile, 'utf8')).postgres).toBe(installedPostgres?.version);

    using run = await replay(failureFile);
    expect(run.isSame).toBe(true);
    const insert = `SQL INSERT INTO payments VALUES \\('…'\\) \\["${order}"\\]`;
    expect(run.before(run.violation).text).toMatch(new RegExp(`${insert}[^]*SQL COMMIT[^]*exits[^]*${insert}`));
    const all = run.about('pod/db-0').text;
    for (const part of ['SQL login {"user":"shop"}', 'error 42710', 'flushes the WAL']) expect(all).toContain(part);
    expect(all + run.toHtml()).not.toMatch(/sesame|hunter-two/);
  });

  test('the failure file 0.7.0/payments still fails', async () => {
    using run = await replay('test/support/fixtures/failure-files/0.7.0/payments-1.json');
    expect(run.violation?.text).toContain('was paid twice');
  });

  test('a trace names the connection of each statement, and who holds up a wait for a lock', async () => {
    const folder = temporaryProject({
      'locks.mjs': `import { deploy, session } from '${new URL('database.mjs', import.meta.url)}';
        export default {
          masters: 1, nodes: 1, runtime: 'worker', seconds: 0.1, settleMs: 100,
          async setup(cluster) {
            await deploy(cluster, { scripts: { 'a.sql': 'CREATE TABLE t AS SELECT 0 AS k' } });
            for (const k of [1, 2, 3]) {
              const run = await session();
              await run('BEGIN');
              run('UPDATE t SET k = ' + k).catch(() => {});
              await cluster.sleep(50);
            }
          },
          workloads: [{ run() { throw new Error('planted'); } }],
        };`,
    });
    const failureFile = join(folder, 'failure.json');
    await stress({ module: join(folder, 'locks.mjs'), simulated: { seed: 1 }, failureFile });
    using run = await replay(failureFile);
    const { text } = run.about('pod/db-0');
    for (const k of [1, 2, 3]) expect(text).toContain(`[connection ${k}] SQL UPDATE t SET k = ${k}`);
    expect(text).toContain('[connection 2 of client] waits for a lock, blocked by connection 1 of client, in');
    expect(text).toContain('blocked by connection 2 of client, which waits for connection 1 of client, in');
  });

  test.runIf(process.env['SECOND_RUNS'] === 'yes')(
    'a search on two threads finds the double payment, and its threads leave nothing behind',
    { timeout: 600_000 },
    async () => {
      const folders = dataFolders();
      const options = { seed: 1, runs: 100, failuresMax: 1, threads: 2, folder: temporaryProject({}) };
      expect((await fuzz(module, options)).text).toContain('was paid twice');
      await expect.poll(() => dataFolders().filter((each) => !folders.includes(each))).toEqual([]);
      await expect.poll(() => servers().filter(({ isZombie }) => !isZombie)).toEqual([]);
    },
  );

  test('a statement that never ends makes a search UNKNOWN, and ends it', async () => {
    // Each of its commits lets virtual time pass.
    const sql = 'DO $$ BEGIN LOOP INSERT INTO t SELECT count(*) FROM generate_series(1, 1e6); COMMIT; END LOOP; END $$';
    const folder = temporaryProject({
      'endless.mjs': `import { deploy, query } from '${new URL('database.mjs', import.meta.url)}';
        export default {
          masters: 1, nodes: 1, runtime: 'worker', seconds: 1, settleMs: 1000,
          setup: (cluster) => deploy(cluster, { scripts: { 'a.sql': 'CREATE TABLE t (k int)' } }),
          workloads: [{ run: () => query('${sql}'), rate: 2 }],
          check: () => query('SELECT 1'),
        };`,
    });
    const report = await fuzz(join(folder, 'endless.mjs'), { seed: 1, runs: 50, threads: 1, folder });
    expect(report).toMatchObject({ outcome: 'unknown', runs: 1 });
    expect(report.text).toContain(`the statement "${sql}" did not end`);
  });
});
