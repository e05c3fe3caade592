/** Runs tests of Node.js in simulated pods. They need child processes, because a test can hang or end its process. */
import { fork } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Result {
  /** The exit code was 0, and the test did not skip itself. */
  readonly hasPassed: boolean;
  readonly output: string;
}

const version = 'the folder `test` of Node.js 26.5.1, as in the repository denoland/node_test at commit f287abd8';
/** That of the sample's files and their harness. */
const digest = 'b88eee50793b367eda4f381cc576a4166ee8f79fd0c7d178e0c55affd6bf8c19';
const testsPerProcess = 40;
const processes = 2;
/** Only a test that blocks its thread takes this long. */
const silenceMs = 90_000;

/** Copies what the tests `names` need from `source` to `project/test`. Throws if that is another version. */
export function copyTests(source: string, names: readonly string[], project: string): void {
  const folder = existsSync(join(source, 'test', 'common')) ? join(source, 'test') : source;
  const refusal = (problem: string) => new Error(`NODE_TESTS must name ${version}, but ${folder} ${problem}`);
  const hash = createHash('sha256');
  for (const name of ['common/index.js', ...names]) {
    if (!existsSync(join(folder, name))) throw refusal(`has no ${name}`);
    hash.update(readFileSync(join(folder, name)));
  }
  const found = hash.digest('hex');
  if (found !== digest) throw refusal(`has another version of the tests: their SHA-256 is ${found}, not ${digest}`);
  for (const part of ['common', 'es-module', 'fixtures', 'parallel'])
    cpSync(join(folder, part), join(project, 'test', part), { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "type": "commonjs" }');
}

/**
 * Resolves with the result of each test. Pods share the built-in modules of their process, so a test can fail because
 * of an earlier one. Such a test runs again as the first of a new process, and that result counts.
 */
export async function runTests(project: string, names: readonly string[]): Promise<ReadonlyMap<string, Result>> {
  const results = new Map<string, Result>();
  const waiting = [...names];
  const work = async (): Promise<void> => {
    while (waiting.length > 0) {
      const batch = waiting.splice(0, testsPerProcess);
      while (batch.length > 0) {
        for (const result of await runUntilFailure(project, batch)) results.set(batch.shift() as string, result);
      }
    }
  };
  await Promise.all(Array.from({ length: processes }, work));
  return results;
}

/** Resolves with at least one result. A failure is among them only if it is that of the first test. */
async function runUntilFailure(project: string, names: readonly string[]): Promise<readonly Result[]> {
  const files = names.map((name) => join(project, 'test', name));
  const options = { cwd: project, env: { HOME: project }, execArgv: [], silent: true };
  const child = fork(new URL('run-pods.mjs', import.meta.url), files, options);
  const end = () => child.kill('SIGKILL');
  const watchdog = setTimeout(end, silenceMs);
  const results: Result[] = [];
  let printed = '';
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (bytes) => (printed += bytes));
  child.on('message', (result: Result) => {
    watchdog.refresh();
    if (child.killed) return;
    if (result.hasPassed || results.length === 0) results.push(result);
    else end();
  });
  const [code, signal] = await once(child, 'close');
  clearTimeout(watchdog);
  return results.length > 0
    ? results
    : [{ hasPassed: false, output: `its process ended with ${code ?? signal}\n${printed}` }];
}
