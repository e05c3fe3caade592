/** The stages of .ci/stages.sh leave out no test file. They run here with steps that only print their commands. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { has } from '../../support/needs.ts';

const vitest = 'node_modules/vitest/vitest.mjs';

/** Returns the words of all commands of some stages, which can be an array of stages.sh. */
function commandsOf(stages: string): string {
  const script = `set -euo pipefail
    source .ci/stages.sh
    source .ci/steps.sh
    for name in ${stages}; do commands_of "$name"; done`;
  return execFileSync('bash', ['-c', script], { encoding: 'utf8' });
}

function filesIn(text: string): Set<string> {
  return new Set(text.match(/test\/\S+\.test\.ts/g));
}

function listedByVitest(...args: string[]): Set<string> {
  return filesIn(execFileSync(process.execPath, [vitest, 'list', '--filesOnly', ...args], { encoding: 'utf8' }));
}

describe.runIf(has('linux'))('the stages', () => {
  const files = readdirSync('test', { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(test|spec)\.[cm]?[jt]sx?$/.test(name))
    .map((name) => `test/${name}`)
    // These fail on purpose, and saved-failures.integration.slow.test.ts runs them.
    .filter((file) => !file.startsWith('test/support/fixtures/failure-files/'))
    .sort();
  let ofNpmTest: Set<string>;
  beforeAll(() => {
    ofNpmTest = listedByVitest('--project', 'fast');
  });

  function filesOf(stages: string): string[] {
    const commands = commandsOf(`"\${${stages}[@]}"`);
    expect(commands).toMatch(/ npm test$/m);
    return [...new Set([...ofNpmTest, ...filesIn(commands.match(/ vitest run .*/g)?.join('\n') ?? '')])].sort();
  }

  test('of a commit run exactly the files that are not slow', () => {
    expect(filesOf('commit_stages')).toEqual(files.filter((file) => !file.endsWith('.slow.test.ts')));
  });

  test('of a release run every test file', () => {
    expect(files.length).toBeGreaterThan(0);
    expect(filesOf('stages')).toEqual(files);
    // Vitest ignores a file that is in none of its projects, if it is given together with others.
    expect([...listedByVitest()].sort()).toEqual(files);
  });

  test('name the test files that their steps find by themselves, so that a change outdates them', () => {
    const all = commandsOf(`"\${stages[@]}"`);
    expect(all.match(/ npm test$/gm)).toHaveLength(2);
    for (const stage of ['check', 'variants'])
      expect([...filesIn(commandsOf(stage))]).toEqual(expect.arrayContaining(files));
    const ofMutants = [...listedByVitest('--config', 'scripts/mutants/vitest.config.ts')];
    expect(ofMutants.length).toBeGreaterThan(0);
    expect([...filesIn(commandsOf('mutants'))]).toEqual(expect.arrayContaining(ofMutants));
    expect([...filesIn(commandsOf('soak'))]).toEqual(['test/clusters/threads/durability.slow.test.ts']);
    expect(filesIn(commandsOf('bugs:1/12')).size).toBe(0);
  });

  test('fail for a file whose tests are all skipped', () => {
    const file = files.find((each) => each.startsWith('test/external/published.'));
    const run = (REQUIRE_PROGRAMS: string) =>
      spawnSync(process.execPath, [vitest, 'run', file], { env: { REQUIRE_PROGRAMS }, encoding: 'utf8' });
    expect(run('no').status).toBe(0);
    expect(run('yes')).toMatchObject({ status: 1, stderr: expect.stringContaining('All of its tests were skipped') });
  });
});
