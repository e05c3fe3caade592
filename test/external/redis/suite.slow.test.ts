/**
 * Redis' own tests pass against a server in lockstep. REDIS_TESTS names the sources of the machine's version. They are
 * a real program, so the cluster is on threads, with the same library.
 */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { findPackaged } from '../../support/installed.ts';
import { installedRedis } from '../../support/installed-redis.ts';
import { onThreads } from './modes.ts';
import { deploy } from './store.mjs';

const sources = process.env['REDIS_TESTS'];
/** With the least number of tests that each has for an external server. Lists and sorted sets have blocking commands. */
const units = {
  expire: 60,
  multi: 55,
  scripting: 270,
  functions: 90,
  pubsub: 25,
  'type/stream': 65,
  'type/stream-cgroups': 45,
  'type/list': 230,
  'type/zset': 300,
};

function checkVersion(version: string): void {
  const file = join(sources, 'src', 'version.h');
  const found = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (!found.includes(`"${version}"`))
    throw new Error(`REDIS_TESTS must name the sources of version ${version}, but ${file} does not have it`);
}

test.runIf(sources).for(Object.entries(units))('the unit %s passes', { timeout: 900_000 }, ([unit, passedMin]) =>
  onThreads(async (cluster) => {
    const tclsh = findPackaged('tclsh', 'tcl');
    if (installedRedis === null || tclsh === null)
      throw new Error('the tests need Redis, tclsh and a C compiler on Linux');
    checkVersion(installedRedis.version);
    const cwd = temporaryProject({});
    cpSync(join(sources, 'tests'), join(cwd, 'tests'), { recursive: true });
    const [host] = await deploy(cluster, {
      args: ['--enable-debug-command', 'yes', '--enable-protected-configs', 'yes'],
      // A probe would be one more client.
      readinessProbe: undefined,
      // A test names this master, which must not be looked up outside of the cluster.
      pod: { hostAliases: [{ ip: '127.0.0.1', hostnames: ['localhsot'] }] },
    });
    await expect.poll(() => cluster.podLog('pod/redis-0')).toContain('Ready to accept');
    const args = ['tests/test_helper.tcl', '--host', host, '--port', '6379', '--single', `unit/${unit}`, '--durable'];
    const run = promisify(execFile)(tclsh, args, { cwd, env: { PATH: process.env['PATH'] }, maxBuffer: 2 ** 27 });
    const { stdout, code = 0 } = await run.catch((failure) => failure);
    expect(stdout.match(/^\[(?:err|exception)\].*\n.*/gm) ?? []).toEqual([]);
    expect(stdout.match(/^\[ok\]/gm)?.length).toBeGreaterThanOrEqual(passedMin);
    expect(code).toBe(0);
  }),
);
