/**
 * Simulated pods pass the tests of Node.js that sample.txt lists with `pass`, and fail those with `fail`. The result of
 * one with `racy` depends on the timing of its run, so it does not count as passed. NODE_TESTS names a copy of these
 * tests. Some reach the real modules of Node.js, so run them in a network namespace that has only loopback.
 */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { copyTests, runTests } from './runner.ts';

const source = process.env['NODE_TESTS'] ?? '';
const lines = readFileSync(new URL('sample.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n');
const sample = lines.map((line) => ({ name: line.slice('pass '.length), result: line.split(' ')[0] }));
const names = sample.map(({ name }) => name);

describe.runIf(source !== '')('the tests of Node.js', () => {
  let project = '';

  beforeAll(() => {
    project = realpathSync(mkdtempSync(join(tmpdir(), 'threemaster-nodejs-')));
    expect(process.version, 'the results in sample.txt are those of Node.js 26').toMatch(/^v26\./);
    copyTests(source, names, project);
  });

  afterAll(() => rmSync(project, { recursive: true, force: true }));

  test('a copy of another version is refused', () => {
    expect(() => copyTests(project, names.slice(1), project)).toThrow('has another version of the tests');
    expect(() => copyTests(join(project, 'missing'), names, project)).toThrow('has no common/index.js');
  });

  test('only a test that meets all its checks passes', { timeout: 600_000 }, async () => {
    const controls = {
      'met.js': 'setTimeout(common.mustCall(), 10);',
      'never-called.js': 'common.mustCall();',
      'fails-at-exit.js': "process.on('exit', () => require('assert').fail());",
      'skipped.js': "common.skip('on purpose');",
      'endless.js': 'setInterval(() => {}, 1000);',
      'throws-later.js': 'setTimeout(common.mustNotCall(), 10);',
      'rejects.js': "(async () => require('assert').fail())();",
      'exits-early.js': 'common.mustCall(); process.exit(0);',
      'met.mjs': 'await new Promise((resolve) => setTimeout(common.mustCall(resolve), 10));',
      'never-called.mjs': 'common.mustCall();',
      'never-settled.mjs': 'await new Promise(() => {});',
    };
    for (const [name, code] of Object.entries(controls)) {
      const head = name.endsWith('.mjs')
        ? "import * as common from './common/index.mjs';"
        : "const common = require('./common');";
      writeFileSync(join(project, 'test', name), `${head}\n${code}`);
    }
    const results = await runTests(project, Object.keys(controls));
    expect(Object.keys(controls).filter((name) => results.get(name)?.hasPassed)).toEqual(['met.js', 'met.mjs']);
  });

  test('each test of the sample has its listed result', { timeout: 1_800_000 }, async () => {
    const results = await runTests(project, names);
    for (const { name, result } of sample.filter((each) => each.result !== 'racy')) {
      const passes = result === 'pass';
      const { hasPassed, output = '' } = results.get(name) ?? {};
      const news = passes ? `fails: ${output.slice(0, 2_000)}` : 'passes now: correct sample.txt and the manual';
      expect.soft(hasPassed, `${name} ${news}`).toBe(passes);
    }
  });
});
