/** What the manifest of a database states reaches its container and the verdict. */
import { describe, expect, test } from 'vitest';
import { stress } from '../../../src/lab.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { inSimulation, modes } from '../redis/modes.ts';
import { database, deploy, query } from './database.mjs';

const run = (container: object, options: object = {}) =>
  stress({
    masters: 1,
    nodes: 1,
    runtime: 'worker',
    simulated: { seed: 1 },
    seconds: 3,
    async setup(cluster) {
      await deploy(cluster, container);
      await query('CREATE TABLE t ()');
    },
    workloads: [{ rate: 5, run: () => query('SELECT 1') }],
    check: () => query('TABLE t'),
    ...options,
  });

describe.runIf(installedPostgres !== null)('the image postgres', { timeout: 300_000 }, () => {
  test('takes the first line of its password', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, { env: { POSTGRES_PASSWORD: 'sesame\r\nmore\n' } });
      expect(await query('SELECT 1', { password: 'sesame' })).toEqual(['1']);
    }));

  test('refuses a superuser whose name is reserved', () =>
    inSimulation(async (cluster) => {
      await cluster.apply(database({ env: { POSTGRES_USER: 'pg_admin' } }));
      await expect(cluster.waitFor('pod/db-0', 'Ready', { timeoutMs: 500 })).rejects.toThrow(
        '"pg_admin" is disallowed',
      );
    }));

  test.for(modes)('sets PGDATA %s', ([, inMode]) =>
    inMode(async (cluster) => {
      const volumeMounts = [{ name: 'data', mountPath: '/var/lib/postgresql' }];
      await deploy(cluster, { image: 'postgres:18', volumeMounts });
      const { stdout } = await cluster.exec('pod/db-0', ['sh', '-c', 'echo $PGDATA']);
      expect(stdout).toBe('/var/lib/postgresql/18/docker\n');
    }),
  );

  test('is undecided with an older version than that of the machine, until the test accepts that', async () => {
    const old = { image: 'postgres:13-alpine' };
    expect((await run(old)).text).toMatch(/^UNKNOWN.*accept: \["a newer PostgreSQL than 13"\]/s);
    expect((await run(old, { accept: ['a newer PostgreSQL than 13'] })).outcome).toBe('ok');
    expect((await run({ image: 'postgres:99', volumeMounts: [] })).outcome).toBe('ok');
  });

  test('needs no acceptance if only its client runs', async () => {
    const containers = [
      {
        name: 'wait',
        image: 'postgres:13',
        command: ['sh', '-c', 'until pg_isready -d postgres://db; do sleep 1; done'],
      },
    ];
    const setup = async (cluster) => {
      await cluster.apply({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'wait' },
        spec: { restartPolicy: 'Never', containers },
      });
      await deploy(cluster);
      await cluster.waitFor('pod/wait', ({ status }) => status.phase === 'Succeeded');
    };
    const { outcome, text } = await run({}, { setup, check() {} });
    expect(outcome, text).toBe('ok');
  });

  const failing = () => Promise.reject(new Error('something else'));
  test.for([
    [
      'without a volume',
      { volumeMounts: [] },
      { kill: 'pod/db-0' },
      undefined,
      /with its container.* at \/var\/lib\/postgresql\/data/,
    ],
    ['without a volume', { volumeMounts: [] }, { kill: 'node-0', for: '1s' }, undefined, /with its container/],
    [
      'with an emptyDir',
      { volume: { emptyDir: {} } },
      { deletePods: 'pod/db-0' },
      undefined,
      /its volume is an emptyDir/,
    ],
    ['with an emptyDir', { volume: { emptyDir: {} } }, { kill: 'pod/db-0' }, failing, null],
    ['with a claim', {}, { kill: 'pod/db-0' }, failing, null],
  ] as const)(
    'a failure says whether a database %s has lost its data: %j %j',
    async ([, container, step, check, cause]) => {
      const { ok, text } = await run(container, {
        faults: { steps: [{ at: '1s', ...step }] },
        ...(check && { check }),
      });
      expect(ok).toBe(false);
      expect(/PostgreSQL of pod\/db-0 has lost its data.*/.exec(text)?.[0] ?? null, text).toEqual(
        cause && expect.stringMatching(cause),
      );
    },
  );
});
