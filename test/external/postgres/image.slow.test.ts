/** The image `postgres` initializes its data as the entry point of the official one does. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { inSimulation, modes, onThreads } from '../redis/modes.ts';
import { until } from '../redis/store.mjs';
import { database, deploy, query } from './database.mjs';

/** Under root, the server runs as another user. */
function openFolder(): string {
  const folder = temporaryProject({});
  chmodSync(folder, 0o777);
  return folder;
}

describe.runIf(installedPostgres !== null)('the image postgres', { timeout: 300_000 }, () => {
  test.for([
    [{ LANG: 'C' }, ['B', 'a', 'SQL_ASCII']],
    [{ POSTGRES_INITDB_ARGS: '--locale=en_US.UTF-8' }, ['a', 'B', 'UTF8']],
  ] as const)('with %j, has the order and the encoding %j', ([env, expected]) =>
    inSimulation(async (cluster) => {
      await deploy(cluster, { env });
      expect(await query("VALUES ('a'), ('B') ORDER BY 1; SHOW server_encoding")).toEqual(expected);
    }),
  );

  test('with password_encryption=md5, accepts the right password on threads, and no other', () =>
    onThreads(async (cluster) => {
      await deploy(cluster, { env: { POSTGRES_HOST_AUTH_METHOD: '' }, args: ['-c', 'password_encryption=md5'] });
      const { podIP } = (await cluster.api.get('pod/db-0')).status;
      const logIn = (password: string) =>
        promisify(execFile)(join(installedPostgres.folder, 'psql'), [
          `postgres://shop:${password}@${podIP}`,
          '-XAtc',
          'SELECT 7',
        ]);
      expect((await logIn('sesame')).stdout).toBe('7\n');
      await expect(logIn('wrong')).rejects.toThrow('password authentication failed');
    }));

  test('on threads, is ready but refuses other pods if it listens on localhost', () =>
    onThreads(async (cluster) => {
      await deploy(cluster, { args: ['-c', 'listen_addresses=localhost'] });
      const { podIP } = (await cluster.api.get('pod/db-0')).status;
      await expect(once(connect(5432, podIP), 'connect')).rejects.toThrow('ECONNREFUSED');
    }));

  test('in simulation, trusts localhost, but not its own address', () => {
    const objects = database();
    const env = [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
    objects.at(-1).spec.template.spec.containers.push({ name: 'sidecar', image: 'sidecar', env });
    return inSimulation(
      async (cluster) => {
        await cluster.apply(objects);
        await cluster.waitFor('pod/db-0', 'Ready');
        await cluster.sleep(5_000);
        expect(await cluster.podLog('pod/db-0', { container: 'sidecar' })).toContain('shop 28P01');
      },
      { images: { sidecar: new URL('sidecar.mjs', import.meta.url).href } },
    );
  });

  test.for(modes)('%s, gives each new database other random values', async ([, run]) => {
    const scripts = { 'a.sql': 'CREATE TABLE t AS SELECT gen_random_uuid()::text UNION ALL SELECT random()::text' };
    const values: string[] = [];
    await run(async (cluster) => {
      await deploy(cluster, { scripts, volume: { emptyDir: {} } });
      const { metadata, status } = await cluster.api.get('pod/db-0');
      values.push(...(await query('TABLE t', { host: status.podIP })));
      await cluster.api.delete('pod/db-0');
      const read = async (): Promise<unknown> => {
        const pod = await cluster.api.get('pod/db-0');
        return pod.metadata.uid !== metadata.uid && pod.status.podIP && query('TABLE t', { host: pod.status.podIP });
      };
      values.push(...(await until(cluster, read)));
    });
    expect(new Set(values).size, values.join()).toBe(4);
  });

  test.for(modes)('%s, an init script writes no file of the machine', ([, run]) =>
    run(async (cluster) => {
      const folder = openFolder();
      const before = readdirSync(folder);
      await cluster.apply(database({ scripts: { 'a.sql': `COPY (SELECT 1) TO '${folder}/rows'` } }));
      await cluster.waitFor('pod/db-0', ({ status }) => status?.containerStatuses?.[0]?.lastState?.terminated);
      expect(await cluster.podLog('pod/db-0', { previous: true })).toMatch(/a\.sql: .*outside of its data directory/);
      expect(readdirSync(folder)).toEqual(before);
    }),
  );

  test('on threads, a statement writes no file of the machine', () =>
    onThreads(async (cluster) => {
      const folder = openFolder();
      const before = readdirSync(folder);
      await deploy(cluster);
      const host = (await cluster.api.get('pod/db-0')).status.podIP;
      const exported = (path: string): string => `SELECT lo_export(70000, '${path}')`;
      await query("SELECT lo_from_bytea(70000, 'x')", { host });
      for (const sql of [
        `COPY (SELECT 1) TO '${folder}/rows'`,
        exported(`${folder}/object`),
        exported(`${'../'.repeat(30)}${folder}/object`),
        `CREATE TABLESPACE outside LOCATION '${folder}'`,
      ])
        await expect(query(sql, { host }), sql).rejects.toThrow('Read-only file system');
      for (const sql of [exported('object'), "ALTER SYSTEM SET work_mem = '5MB'", 'CREATE DATABASE other'])
        await query(sql, { host });
      expect(readdirSync(folder)).toEqual(before);
      expect(await cluster.podLog('pod/db-0')).toContain('write access outside of its data directory');
    }));

  test.for(modes)('%s, an init script reads no file of the machine', ([, run]) =>
    run(async (cluster) => {
      const file = join(openFolder(), 'notes');
      writeFileSync(file, 'private\n');
      await cluster.apply(database({ scripts: { 'a.sql': `CREATE TABLE t (line text); COPY t FROM '${file}'` } }));
      await cluster.waitFor('pod/db-0', ({ status }) => status?.containerStatuses?.[0]?.lastState?.terminated);
      expect(await cluster.podLog('pod/db-0', { previous: true })).toMatch(/a\.sql: .*outside of its data directory/);
    }),
  );

  test.for(modes)('%s, a statement reads its installation and its data, but no file of the machine', ([, run]) =>
    run(async (cluster) => {
      const folder = openFolder();
      writeFileSync(join(folder, 'notes'), 'private\n');
      await deploy(cluster);
      const host = (await cluster.api.get('pod/db-0')).status.podIP;
      const up = '/..'.repeat(30);
      const [{ setting: share }] = await query("SELECT setting FROM pg_config WHERE name = 'SHAREDIR'", { host });
      await query('CREATE TABLE t (line text)', { host });
      for (const path of [folder, `.${up}${folder}`, `${share}${up}${folder}`])
        for (const sql of [
          `COPY t FROM '${path}/notes'`,
          `SELECT pg_read_file('${path}/notes')`,
          `SELECT pg_stat_file('${path}/notes')`,
          `SELECT lo_import('${path}/notes')`,
          `SELECT pg_ls_dir('${path}')`,
        ])
          await expect(query(sql, { host }), sql).rejects.toThrow('No such file or directory');
      for (const sql of [
        "SELECT pg_read_file('PG_VERSION'), now() AT TIME ZONE 'Asia/Tokyo', to_tsvector('english', 'the orders')",
        "CREATE EXTENSION pgcrypto; SELECT digest('a', 'sha256'), count(*) FROM pg_timezone_names",
      ])
        await query(sql, { host });
    }),
  );

  test.for(modes)('%s, refuses a new data directory that has other files', ([, run]) =>
    run(async (cluster) => {
      const command = ['sh', '-c', 'echo > /var/lib/postgresql/data/notes && exec postgres'];
      await cluster.apply(database({ command }));
      await cluster.waitFor('pod/db-0', ({ status }) => status?.containerStatuses?.[0]?.lastState?.terminated);
      expect(await cluster.podLog('pod/db-0', { previous: true })).toContain('exists but is not empty');
    }),
  );
});
