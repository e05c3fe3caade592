/** What `threemaster lab replay` prints into pipes while it repeats a test many times. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryProject } from '../platform/io/user-modules/projects.ts';

const module = (left: number, clients: number): string => `export default {
  kubernetes: false, masters: 1, seconds: 0.3,
  async setup({ store }) {
    console.log('on stdout');
    console.error('on stderr');
    await store.put('stock/pens', '5');
  },
  workloads: [{ rate: 5, run: ({ cluster }) => cluster.store.get('stock/pens') }].slice(0, ${clients}),
  async check({ store }) {
    if ((await store.get('stock/pens')) && ${left} < 5) throw new Error('stock/pens is wrong');
  },
};`;

test.for([0, 1])(
  'with %d workloads, the output comes once, each phase is announced, and setup is not blamed',
  { timeout: 120_000 },
  (clients) => {
    const cwd = temporaryProject({ 'test.mjs': module(4, clients) });
    const lab = (...args: string[]) =>
      spawnSync(process.execPath, [resolve('dist/command.js'), 'lab', ...args], { cwd, encoding: 'utf8' });
    expect(lab('stress', 'test.mjs', '--simulated').stdout).toContain('VIOLATED');

    const failing = lab('replay', 'failure-1.json');
    expect(failing.stdout).toMatch(
      /put stock\/pens = 5.*(The test (passes|fails differently) if|No change of a single)/s,
    );
    expect(failing.stdout + failing.stderr).not.toContain('setup of the test');
    expect(failing.stderr).toMatch(/^replaying failure-1\.json$.*^looking for changes/ms);

    writeFileSync(join(cwd, 'test.mjs'), module(5, clients));
    const fixed = lab('replay', 'failure-1.json', '--runs', '10');
    expect(fixed.stderr).toContain('trying up to 10 variations');
    for (const { stdout, stderr } of [failing, fixed])
      expect((stdout + stderr).match(/^on std.*/gm)).toEqual(['on stdout', 'on stderr']);
  },
);
