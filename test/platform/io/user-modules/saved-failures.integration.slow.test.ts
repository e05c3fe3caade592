/** What users do with the files of `fuzzTest`. Method: Vitest and the CLI run in a project that has the built package. */
import { execFile } from 'node:child_process';
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { failureText, parseFailure } from '../../../../src/lab/engine/core/failure.ts';
import { linkPackages, temporaryProject, writeFiles } from './projects.ts';

const testFile = (title: string, write: string) => `import { appendFileSync } from 'node:fs';
  import { fuzzTest } from 'threemaster/vitest';
  import { describe, expect, test, vi } from 'vitest';
  import { key } from './keys.js';
  vi.mock('./keys.js', () => ({ key: 'mocked-key' }));
  test('orders', () => appendFileSync('calls', 'another test\\n'));
  describe('orders', () => fuzzTest('${title}', () => {
    appendFileSync('calls', 'run\\n');
    async function run({ cluster }) {
      ${write};
      expect(await cluster.store.get(key)).toBeDefined();
    }
    return { kubernetes: false, masters: 1, seconds: 0.5, workloads: [{ run, rate: 20 }] };
  }, { runs: 12 }));`;
const title = 'are kept (a+b)';
const file = 'test/__failures__/orders.test.js/orders-are-kept-a-b/1-1.json';
const vitestConfig = 'export default { test: { server: { deps: { external: [/dist/] } } } };';

/** Returns a function that runs a program of the packages in this folder. */
function programsOf(root: string) {
  return async (cwd: string, program: string, ...args: string[]) => {
    const running = promisify(execFile)(process.execPath, [join(root, 'node_modules', program), ...args], { cwd });
    const { code = 0, stdout, stderr } = await running.catch((failure) => failure);
    return { code, text: stdout + stderr };
  };
}

test('lab replay shows the trace of a saved failure, and after a fix the test keeps to its runs', async () => {
  const root = temporaryProject({
    'shop/package.json': '{ "type": "module" }',
    'shop/vitest.config.js': vitestConfig,
    'shop/test/keys.js': 'export const key = "real-key";',
    'shop/test/orders.test.js': testFile(title, 'await cluster.store.delete(key)'),
  });
  linkPackages(root, 'threemaster', 'vitest');
  const node = programsOf(root);
  const found = await node(join(root, 'shop'), 'vitest/vitest.mjs', 'run');
  expect(found.text.replaceAll('\\', '/')).toMatch(new RegExp(`threemaster lab replay .?${file}`));

  // The file is committed, so it must work in another checkout, and from any folder.
  const clone = join(root, 'clone');
  renameSync(join(root, 'shop'), clone);
  const replay = (...args: string[]) =>
    node(root, 'threemaster/dist/command.js', 'lab', 'replay', join(clone, file), ...args);
  writeFiles(clone, { calls: '' });
  const replayed = await replay();
  expect(replayed).toEqual({ code: 1, text: expect.stringMatching(/get mocked-key.*orders\.test\.js:11/) });
  expect(replayed.text).not.toContain('not the run that failed');
  expect(readFileSync(join(clone, 'calls'), 'utf8')).not.toContain('another test');

  writeFiles(clone, { 'test/orders.test.js': testFile(title, "await cluster.store.put(key, 'paid')"), calls: '' });
  expect(await node(clone, 'vitest/vitest.mjs', 'run')).toMatchObject({ code: 0 });
  // The test is also made for the saved run, for the check of determinism, and to read its options.
  expect(readFileSync(join(clone, 'calls'), 'utf8').match(/^run$/gm)).toHaveLength(12 + 3);
  expect(await replay('--runs', '10')).toEqual({ code: 0, text: expect.stringContaining('not found in 10 runs') });

  writeFiles(clone, { 'test/orders.test.js': testFile('are renamed', '') });
  expect((await replay()).text).toContain(`Vitest did not run the test "orders > ${title}"`);

  const older = { ...parseFailure(readFileSync(join(clone, file), 'utf8'), file), vitest: undefined };
  writeFileSync(join(clone, file), failureText(older));
  expect((await replay()).text).toMatch(/npx vitest run -t .are kept \\\(a\\\+b\\\)/);
}, 240_000);

test('a failure that fuzzTest of 0.7.0 has saved still fails, in its test and in lab replay', async () => {
  const root = temporaryProject({ 'package.json': '{ "type": "module" }', 'vitest.config.js': vitestConfig });
  cpSync('test/support/fixtures/failure-files/0.7.0/project', root, { recursive: true });
  linkPackages(root, 'threemaster', 'vitest');
  const node = programsOf(root);
  const saved = join('__failures__', 'orders.test.js', 'orders-are-stored-once', '1-1.json');
  const tested = await node(root, 'vitest/vitest.mjs', 'run');
  expect(tested).toEqual({ code: 1, text: expect.stringContaining(`The saved failure ${saved} still fails.`) });
  const replayed = await node(root, 'threemaster/dist/command.js', 'lab', 'replay', saved);
  for (const { code, text } of [tested, replayed])
    expect([code, text]).toEqual([1, expect.stringContaining('stored twice')]);
}, 240_000);
