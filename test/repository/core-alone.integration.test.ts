/** The core compiles, and its clusters survive a failover, in a copy that has neither additions nor entry points. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { asModule, asScript, common, lineMax } from '../../scripts/build-options.ts';
import { writeBundles } from '../../scripts/bundle-parts.ts';
import { has } from '../support/needs.ts';

const copy = mkdtempSync(join(tmpdir(), 'core-alone-'));
const run = (...words: string[]) => promisify(execFile)(process.execPath, words, { cwd: copy });

/** These take the place of the entries that plug additions in. */
const files = {
  'actors/entries/node.ts': `
    import { runWorker } from '../../src/platform/threads/worker-main.ts';
    import { kubeletRole, nodeRuntimeRole } from '../kubelet/main.ts';
    import { proxyRole } from '../proxy/main.ts';
    runWorker([kubeletRole, nodeRuntimeRole({}), proxyRole]);`,
  'actors/entries/simulation.ts': `
    import { rolesWith } from '../simulation/roles.ts';
    export { switchBugs } from '../../src/base/bugs.ts';
    export const simulatedRoles = rolesWith({});`,
  'src/failover.ts': `
    import { stress } from './lab/stress/stress.ts';
    const { outcome, text } = await stress({
      ...(process.argv[2] === 'in simulation' && { simulated: { seed: 1 } }),
      masters: 3,
      nodes: 2,
      seconds: 3,
      workloads: ['counters', 'registers', 'pods'],
      faults: { steps: [{ at: '1s', kill: 'leader', for: '1s' }] },
    });
    console.log(JSON.stringify({ outcome, text }));`,
  'tsconfig.core.json': JSON.stringify({ extends: './tsconfig.json', include: ['src', 'actors'] }),
};

beforeAll(() => {
  for (const name of ['src', 'actors', 'package.json', 'tsconfig.json'])
    cpSync(name, join(copy, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(copy, 'node_modules'), 'junction');
  const entries = readdirSync('actors/entries')
    .map((name) => `actors/entries/${name}`)
    .filter((path) => !path.endsWith('.ts') || readFileSync(path, 'utf8').includes('/additions/'));
  const entryPoints = readdirSync('src').flatMap((name) => (name.endsWith('.ts') ? [`src/${name}`] : []));
  for (const path of ['src/additions', ...entryPoints, ...entries]) rmSync(join(copy, path), { recursive: true });
  for (const [path, text] of Object.entries(files)) writeFileSync(join(copy, path), text);
});

afterAll(() => rmSync(copy, { recursive: true }));

test.runIf(has('compilerApi'))('it compiles', async () => {
  const { stdout } = await run('node_modules/typescript/bin/tsc', '-p', 'tsconfig.core.json').catch((error) => error);
  expect(stdout).toBe('');
});

test('its clusters survive the death of their leader, on threads and in simulation', async () => {
  const workers = join(copy, 'dist/workers');
  const threads = readdirSync(join(copy, 'actors/entries')).map((name) => `actors/entries/${name}`);
  const inCopy = { absWorkingDir: copy, outdir: workers };
  await writeBundles({ ...common, ...inCopy }, threads, workers, lineMax);
  await build({ ...asScript, ...inCopy, entryPoints: ['src/platform/threads/worker-entry.ts'] });
  const entryPoints = { failover: 'src/failover.ts', history: 'src/lab/checks/history-thread.ts' };
  await build({ ...asModule, ...inCopy, entryPoints, splitting: true });
  for (const mode of ['in simulation', 'on threads']) {
    const { outcome, text } = JSON.parse((await run('dist/workers/failover.js', mode)).stdout);
    expect(outcome, `${mode}: ${text}`).toBe('ok');
  }
});
