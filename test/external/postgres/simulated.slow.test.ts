/** The image `postgres` in a simulated cluster, as a client of the test sees it. */

import { chmodSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../../src/index.ts';
import { stress } from '../../../src/lab.ts';
import { deploy as deployModule, server, withImages } from '../../clusters/simulated/pods/services.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { allLost, decidePowerFailures } from '../../support/power-failures.ts';
import { dataFolders, servers } from '../../support/server-leftovers.ts';
import { database, deploy, query, session } from './database.mjs';

const oneNode = { masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } } as const;
const table = { scripts: { 'a.sql': 'CREATE TABLE t (k int PRIMARY KEY)' } };
const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'ok',
    (error) => error.code,
  );

/** Only the code of a test is on the simulated network. Resolves with the hash of the run. */
async function inSimulation(work: (cluster: Cluster) => Promise<unknown>, options: object = {}): Promise<string> {
  let hash = '';
  const setup = async (cluster: Cluster) => {
    await work(cluster);
    hash = cluster.traceHash();
  };
  await stress({ ...oneNode, seconds: 0.1, workloads: [{ run() {} }], setup, ...options });
  return hash;
}

/** A restarted server can answer before its kubelet has reported that it was not ready, so one reply is not enough. */
async function untilServing(cluster: Cluster): Promise<void> {
  for (let tries = 0, streak = 0; tries < 60 && streak < 3; tries++) {
    await cluster.sleep(1_000);
    streak = (await codeOf(query('SELECT 1'))) === 'ok' ? streak + 1 : 0;
  }
}

describe.runIf(installedPostgres !== null)('a simulated PostgreSQL', () => {
  test('follows the conventions of the official image', () =>
    inSimulation(async (cluster) => {
      const scripts = {
        '1.sql':
          "CREATE TABLE t (k text);\nCOPY t FROM stdin;\nB\na;\n\\.\nCREATE DATABASE other;\n\\c other\nCREATE TABLE u AS SELECT 'é;'",
        '2.sql': "INSERT INTO t VALUES ('c'); VACUUM t",
        'notes.txt': 'no SQL',
      };
      await deploy(cluster, {
        env: { POSTGRES_DB: 'orders', TZ: 'Asia/Tokyo' },
        args: ['-c', 'lock_timeout=7s', '--work-mem=5MB'],
        scripts,
      });
      const run = await session({ database: 'orders' });
      expect(await run('SELECT k FROM t ORDER BY k')).toEqual(['a;', 'B', 'c']);
      expect(await run('SHOW lock_timeout; SHOW work_mem; SHOW timezone')).toEqual(['7s', '5MB', 'Asia/Tokyo']);
      expect(await run('SELECT rolname FROM pg_roles WHERE rolsuper')).toEqual(['shop']);
      expect(await query('TABLE u', { database: 'other' })).toEqual(['é;']);
      expect(await codeOf(session({ password: 'wrong' }))).toBe('28P01');
      await expect(session({ replication: 'database' })).rejects.toThrow('replication is not supported');
      await expect(run("CREATE SUBSCRIPTION s CONNECTION 'host=db' PUBLICATION p")).rejects.toThrow(
        'could not connect',
      );
      const { status } = await cluster.api.get('pod/db-0');
      expect(await run("SELECT host(inet_server_addr()) || ':' || inet_server_port()")).toEqual([
        `${status.podIP}:5432`,
      ]);
      // More than the buffers of all sockets on the way.
      const [long] = await run(`SELECT repeat('${'x'.repeat(1_000_000)}', 3)`);
      expect(long).toHaveLength(3_000_000);
    }));

  test('copies to and from the files of its pod, and writes none of the machine', () => {
    const folder = temporaryProject({});
    // Under root, the server runs as another user.
    chmodSync(folder, 0o777);
    return inSimulation(async (cluster) => {
      await deploy(cluster, { scripts: { ...table.scripts, 'rows.csv': '7\n' } });
      expect(await codeOf(query(`COPY t TO '${folder}/rows'`))).toBe('58P01');
      await query("COPY t FROM '/docker-entrypoint-initdb.d/rows.csv'");
      await query("COPY (SELECT k + 1 FROM t) TO '/tmp/next'; COPY t FROM '/tmp/next'");
      expect(await query('TABLE t')).toEqual(['7', '8']);
    });
  });

  test('is ready but refuses other pods if it listens on localhost', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, { args: ['-c', 'listen_addresses=localhost'] });
      expect(await codeOf(session())).toBe('ECONNREFUSED');
    }));

  test('has real locks and isolation, with timers in virtual time', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, table);
      const one = await session();
      const other = await session();
      await one('BEGIN; INSERT INTO t VALUES (1)');
      await other('BEGIN; INSERT INTO t VALUES (2)');
      expect(await other('TABLE t')).toEqual(['2']);
      const startMs = Date.now();
      const codes = await Promise.all([one('INSERT INTO t VALUES (2)'), other('INSERT INTO t VALUES (1)')].map(codeOf));
      expect(codes.sort()).toEqual(['40P01', 'ok']);
      expect(await codeOf(query("SET statement_timeout = '30s'; SELECT pg_sleep(3600)"))).toBe('57014');
      expect(Math.round((Date.now() - startMs) / 1_000)).toBe(31);
    }));

  test('keeps the locks of a client that has vanished, until a timeout of its session', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, { args: ['-c', 'tcp_keepalives_idle=2'] });
      const sessions = [
        // Linux sends 9 probes, 75 s apart.
        'SELECT 1',
        'SET tcp_keepalives_interval = 2; SET tcp_keepalives_count = 3',
        "SET idle_in_transaction_session_timeout = '5s'; BEGIN",
        // Their replies are never acknowledged, so no probes are sent.
        'SET tcp_keepalives_interval = 1; SELECT pg_sleep(1)',
        "SET tcp_user_timeout = '5s'; SELECT pg_sleep(1)",
      ];
      for (const [lock, sql] of sessions.entries()) {
        const run = await session();
        await run(`SELECT pg_advisory_lock(${lock})`);
        void codeOf(run(sql));
      }
      await cluster.sleep(100);
      await cluster.isolate('pod/db-0');
      await cluster.sleep(15_000);
      await cluster.heal();
      await untilServing(cluster);
      expect(await query("SELECT objid FROM pg_locks WHERE locktype = 'advisory' ORDER BY 1")).toEqual(['0', '3']);
    }));

  test('runs the pipeline of a client that has given up and closed its connection', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, table);
      const holder = await session();
      const late = await session();
      await holder('BEGIN; LOCK t');
      for (const sql of ['BEGIN; INSERT INTO t VALUES (1)', 'COMMIT']) void codeOf(late(sql));
      await cluster.sleep(100);
      late.close();
      await cluster.sleep(100);
      await holder('COMMIT');
      await cluster.sleep(100);
      expect(await holder('TABLE t')).toEqual(['1']);
      expect(await holder("SELECT count(*) FROM pg_stat_activity WHERE query = 'COMMIT'")).toEqual(['0']);
    }));

  test('meets pauses, partitions, and the disk and the clock of its node', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, table);
      const run = await session();
      const faults = [
        [() => cluster.pause('pod/db-0'), () => cluster.resume('pod/db-0')],
        [() => cluster.isolate('pod/db-0'), () => cluster.heal()],
      ];
      for (const [begin, end] of faults) {
        await begin();
        const reply = run('SELECT 1');
        expect(await Promise.race([reply, cluster.sleep(1_500)])).toBeUndefined();
        await end();
        expect(await reply).toEqual(['1']);
      }
      const steps = [
        { slowDisk: 'node-0', by: '400ms', for: '1s' },
        { skewClock: 'node-0', by: '3s', for: '1s' },
      ] as const;
      void cluster.faults.run({ steps });
      await cluster.sleep(100);
      const startMs = Date.now();
      await run('INSERT INTO t VALUES (1)');
      expect(Date.now() - startMs).toBeCloseTo(400, -2);
      const [seconds] = await run('SELECT extract(epoch FROM now())');
      expect(Number(seconds) - Date.now() / 1_000).toBeCloseTo(3, 1);
      await cluster.sleep(1_000);
    }));

  test('recovers from its WAL, and keeps its data as long as its claim', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, table);
      await query('INSERT INTO t VALUES (1)');
      await (await session())('BEGIN; INSERT INTO t VALUES (2)');
      await query('SET synchronous_commit = off; INSERT INTO t VALUES (3)');
      await cluster.kill('pod/db-0');
      await untilServing(cluster);
      expect(await query('TABLE t')).toEqual(['1']);
      expect(await cluster.podLog('pod/db-0')).toContain('automatic recovery in progress');

      await cluster.kill('node-0');
      await cluster.restart('node-0');
      await untilServing(cluster);
      const ended = codeOf((await session())('SELECT pg_sleep(100)'));
      await cluster.api.delete('pod/db-0');
      expect(await ended).toBe('57P01');
      await untilServing(cluster);
      expect(await query('TABLE t')).toEqual(['1']);
      expect(await cluster.podLog('pod/db-0')).toContain('database system was shut down');
    }));

  test('loses the data of an emptyDir with its pod', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, { ...table, volume: { emptyDir: {} } });
      await query('INSERT INTO t VALUES (1)');
      await cluster.api.delete('pod/db-0');
      await untilServing(cluster);
      expect(await query('TABLE t')).toEqual([]);
    }));

  test('loses the data in a volume above that of its image with its container, as the image warns', () =>
    inSimulation(async (cluster) => {
      const volumeMounts = [{ name: 'data', mountPath: '/var/lib/postgresql' }];
      await deploy(cluster, { image: 'postgres:16', volumeMounts });
      await query('CREATE TABLE t ()');
      await cluster.kill('pod/db-0');
      await untilServing(cluster);
      expect(await codeOf(query('TABLE t'))).toBe('42P01');
      expect(await cluster.podLog('pod/db-0')).toContain('mount one at /var/lib/postgresql/data');
    }));

  test.for([
    ['fsync=off', true],
    ['fsync=on', false],
  ] as const)('with %s, a power failure can cost commits: %s', async ([setting, canLose]) => {
    const counts: unknown[] = [];
    const work = async (cluster: Cluster) => {
      await deploy(cluster, { ...table, args: ['-c', setting] });
      const run = await session();
      await run('CREATE EXTENSION pgcrypto; CREATE TABLE large AS SELECT generate_series(1, 1e4); DROP TABLE large');
      await run('INSERT INTO t VALUES (1); CHECKPOINT');
      await cluster.kill('pod/db-0');
      await untilServing(cluster);
      expect(await query('TABLE t')).toEqual(['1']);
      // By then, the kernel has written everything back.
      await cluster.sleep(31_000);
      for (let k = 2; k <= 10; k++) await query(`INSERT INTO t VALUES (${k})`);
      await cluster.kill('node-0');
      await cluster.restart('node-0');
      await untilServing(cluster);
      counts.push(await query('SELECT count(*) FROM t').then(String, String));
    };
    const hashes: string[] = [];
    for (const seed of [1, 2, 3, 1]) hashes.push(await inSimulation(work, { simulated: { seed } }));
    expect(hashes[3]).toBe(hashes[0]);
    decidePowerFailures(allLost);
    await inSimulation(work);
    if (canLose) expect(counts.at(-1)).toBe('1');
    else expect(new Set(counts)).toEqual(new Set(['10']));
  });

  test('meets a full disk, and recovers from it', () =>
    inSimulation(async (cluster) => {
      await deploy(cluster, table);
      const run = await session();
      const fault = cluster.faults.run({ steps: [{ fullDisk: 'node-0', for: '1s' }] });
      await cluster.sleep(100);
      expect(await codeOf(run('INSERT INTO t VALUES (1)'))).toBe('53100');
      await fault;
      expect(await run('INSERT INTO t VALUES (2); TABLE t')).toEqual(['2']);
    }));

  test('has a warning in its verdict if two pods share a volume', async () => {
    const setup = async (cluster: Cluster) => {
      await deploy(cluster, { volume: { hostPath: { path: '/data' } } });
      await cluster.api.patch('statefulset/db', { spec: { replicas: 2 } });
    };
    const { warning } = await stress({ ...oneNode, seconds: 2, workloads: [{ run() {} }], setup });
    expect(warning).toContain('share a volume');
  });

  test('repeats its time, random numbers and IDs with the seed, and further runs leave nothing behind', async () => {
    const values: string[][] = [];
    const work = async (cluster: Cluster) => {
      await deploy(cluster, table);
      await query('INSERT INTO t VALUES (1); CREATE TABLE u ()');
      await cluster.kill('pod/db-0');
      await untilServing(cluster);
      const sql = `CREATE EXTENSION "uuid-ossp";
        SELECT (now(), random(), gen_random_uuid(), uuid_generate_v1(), uuid_generate_v4(), pg_backend_pid(), 'u'::regclass::oid)`;
      values.push(await query(sql));
    };
    const earlier = servers().length;
    const hashes = [await inSimulation(work)];
    const folders = dataFolders();
    const descriptors = readdirSync('/proc/self/fd').length;
    hashes.push(await inSimulation(work));
    await inSimulation(work, { simulated: { seed: 2 } });
    expect(folders).not.toEqual([]);
    expect(folders).toEqual(expect.arrayContaining([...dataFolders()]));
    await expect.poll(() => readdirSync('/proc/self/fd').length).toBeLessThanOrEqual(descriptors);
    await expect.poll(() => servers().length).toBeLessThanOrEqual(earlier);
    expect(hashes[1]).toBe(hashes[0]);
    expect(values[1]).toEqual(values[0]);
    expect(values[2]).not.toEqual(values[0]);
  });

  test.for([
    [
      { scripts: { 'a.sql': 'SELECT 1; SELEKT' } },
      '/docker-entrypoint-initdb.d/a.sql: syntax error at or near "SELEKT"',
    ],
    [{ args: ['-c', 'no_such=1'] }, 'unrecognized configuration parameter "no_such"'],
    [
      { image: 'postgres:9', env: { POSTGRES_PASSWORD: '' } },
      /postgres:9 runs this machine's[^]*set POSTGRES_PASSWORD/,
    ],
  ] as const)('says in its log why it does not start: %j', ([options, reason]) =>
    inSimulation(async (cluster) => {
      await cluster.apply(database(options));
      await expect(cluster.waitFor('pod/db-0', 'Ready', { timeoutMs: 500 })).rejects.toThrow(reason);
    }),
  );
});

test('an image of that name that the test maps itself wins', () =>
  inSimulation(
    (cluster) => deployModule(cluster, 'postgres', { image: 'postgres:16' }),
    withImages({ postgres: server() }),
  ));
