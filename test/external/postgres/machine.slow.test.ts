/** What the image `postgres` needs of the machine, what it does to it, and how it runs there in real time. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { machineVariables } from '../../../src/additions/containers/programs/environment.ts';
import { sourcesOf } from '../../../src/additions/node-pods/servers/lockstep/build.ts';
import { TemporaryFolder } from '../../../src/additions/node-pods/servers/lockstep/folders.ts';
import { buildOf, ownSources } from '../../../src/additions/node-pods/servers/postgres/entry-point.ts';
import { checkDeterminism } from '../../../src/additions/node-pods/servers/postgres/self-test.ts';
import { templateOf } from '../../../src/additions/node-pods/servers/postgres/template.ts';
import { Cluster } from '../../../src/index.ts';
import { serverOfTool } from '../../../src/kubernetes/ports/server-catalog.ts';
import { linkPackages, temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { has } from '../../support/needs.ts';
import { networkSocketsOf } from '../../support/server-leftovers.ts';
import { database, deploy } from './database.mjs';

/** Returns the IDs of the server processes whose data is within a folder. */
function serversIn(folder: string): readonly string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return (
        readlinkSync(`/proc/${pid}/cwd`).startsWith(folder) && readlinkSync(`/proc/${pid}/exe`).endsWith('/postgres')
      );
    } catch {
      return false;
    }
  });
}

async function startError(variables: Record<string, string>): Promise<string> {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } });
  await cluster.apply(database());
  return await cluster.waitFor('pod/db-0', 'Ready', { timeoutMs: 5_000 }).then(() => 'ready', String);
}

test('without a server, the error says how to get one', async () => {
  const expected = has('linux') ? /there is none where PG_CONFIG=.*apt-get install postgresql/ : /needs Linux.*WSL/;
  expect(await startError({ PG_CONFIG: join(temporaryProject({}), 'pg_config') })).toMatch(expected);
});

describe.runIf(installedPostgres !== null)('with a server', () => {
  test('without a compiler, the error says how to get one', async () => {
    const empty = temporaryProject({});
    const { PG_CONFIG } = machineVariables();
    const variables = {
      PATH: empty,
      XDG_CACHE_HOME: empty,
      PG_CONFIG: PG_CONFIG || join(installedPostgres.folder, 'pg_config'),
    };
    expect(await startError(variables)).toMatch(/there is no cc.*apt-get install gcc/);
  });

  test('the library compiles without warnings, and the self-test notices if random bytes escape it', () => {
    const temporary = new TemporaryFolder(temporaryProject({}));
    onTestFinished(() => temporary.remove());
    const library = join(temporary.path, 'leaky.so');
    const sources = sourcesOf(ownSources.machine).filter((path) => path.endsWith('.c'));
    const flags = ['-O2', '-Wall', '-Wextra', '-shared', '-fPIC', '-DRAND_bytes=unused_bytes'];
    expect(spawnSync('cc', [...flags, '-o', library, ...sources], { encoding: 'utf8' })).toMatchObject({
      status: 0,
      stderr: '',
    });
    const where = { server: serverOfTool('postgres'), machine: machineVariables() };
    const build = buildOf(where, null);
    const template = templateOf(where, build, []);
    expect(() => checkDeterminism({ ...build, library }, template, temporary)).toThrow(
      /two results for "SELECT random/,
    );
  });

  test('a server is private and not root, and a kill -9 of its test leaves nothing, even in an endless query', async () => {
    const folder = temporaryProject({
      'tmp/.keep': '',
      'test.mjs': `import { stress } from 'threemaster/lab';
        import { deploy, session } from '${new URL('database.mjs', import.meta.url)}';
        async function setup(cluster) {
          await deploy(cluster, { args: ['-c', 'listen_addresses=0.0.0.0'] });
          const run = await session();
          console.log(await run("COPY (SELECT 1) TO PROGRAM 'true'").catch(({ message }) => message));
          await run('DO $$ BEGIN LOOP END LOOP; END $$');
        }
        await stress({ masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 }, workloads: [{ run() {} }], setup });`,
    });
    linkPackages(folder, 'threemaster');
    const TMPDIR = join(folder, 'tmp');
    const child = spawn(process.execPath, ['test.mjs'], { cwd: folder, env: { ...process.env, TMPDIR } });
    onTestFinished(() => void child.kill('SIGKILL'));
    expect(String(await once(child.stdout, 'data'))).toContain('could not execute command "true"');

    const own = () => readdirSync(TMPDIR).filter((name) => name.startsWith('threemaster-server'));
    expect(own().map((name) => statSync(join(TMPDIR, name)).mode & 0o777)).toEqual([0o700]);
    const statuses = () => serversIn(TMPDIR).map((pid) => readFileSync(`/proc/${pid}/status`, 'utf8'));
    await expect.poll(() => statuses().join()).toMatch(/State:\sR/);
    expect(statuses().join()).not.toMatch(/Uid:.*\b0\b/);
    expect(serversIn(TMPDIR).flatMap(networkSocketsOf)).toEqual([]);
    child.kill('SIGKILL');
    await expect.poll(() => [...serversIn(TMPDIR), ...own()], { timeout: 8_000 }).toEqual([]);
  });

  test('the same manifest works on threads, for psql with SCRAM', async () => {
    const dataDirectory = join(temporaryProject({}), 'cluster');
    await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', dataDirectory });
    const scripts = { 'a.sql': 'CREATE TABLE t (k int)' };
    await deploy(cluster, { scripts, env: { POSTGRES_HOST_AUTH_METHOD: '' } });
    const psql = async (sql: string, PGPASSWORD = 'sesame'): Promise<string> => {
      const { status } = await cluster.api.get('pod/db-0');
      const args = ['-XqAt', '-h', status.podIP, '-U', 'shop', '-c', sql];
      const run = promisify(execFile)(join(installedPostgres.folder, 'psql'), args, { env: { PGPASSWORD } });
      return run.then(
        ({ stdout }) => stdout.trim(),
        ({ stderr }) => stderr,
      );
    };
    expect(await psql('SELECT 1', 'wrong')).toContain('password authentication failed');
    const seconds = await psql('INSERT INTO t VALUES (7); SELECT extract(epoch FROM now())');
    expect(Math.abs(Number(seconds) - Date.now() / 1_000)).toBeLessThan(30);

    await cluster.kill('pod/db-0');
    await expect.poll(() => psql('TABLE t')).toBe('7');
    await expect.poll(() => cluster.podLog('pod/db-0')).toContain('automatic recovery in progress');
    await cluster.api.delete('pod/db-0');
    await expect.poll(() => cluster.podLog('pod/db-0').catch(String)).toContain('database system was shut down');
    await expect.poll(() => psql('TABLE t')).toBe('7');
    expect(serversIn(dataDirectory)).not.toEqual([]);
    await cluster.stop();
    await expect.poll(() => serversIn(dataDirectory)).toEqual([]);
  });
});
