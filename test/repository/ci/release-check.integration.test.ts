/** `.ci/run all`, in a small repository whose stages note their seeds and obey the files in `orders`. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { has } from '../../support/needs.ts';

const stages = `commit_stages=(quick)
stages=(quick long:{1..2}/2 judge)
code_stages=(long)
obey() {
  step_with_network bash -c "echo $stage $seed >> orders/runs; $(cat "orders/\${stage%/*}" 2> /dev/null)" "$@"
}
stage_prepare() { :; }
stage_quick() { obey test/quick/; }
stage_long() { obey $(test_files test/long | this_part); }
stage_judge() { need_copy COPY 'its tests'; obey; }
`;

describe.runIf(has('linux'))('the release check', () => {
  let folder: string;
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  const read = (name: string) => (existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '');
  const environment = () => ({ PATH: process.env['PATH'], COPY: folder });

  /** Returns the stages that have run since the last call, with their seeds. */
  function takeRuns(): Record<string, number> {
    const lines = read('orders/runs').match(/.+/g) ?? [];
    write('orders/runs', '');
    return Object.fromEntries(lines.map((line) => line.split(' ')).map(([stage, seed]) => [stage, Number(seed)]));
  }

  function run(args: string[], env = {}) {
    const options = { env: { ...environment(), ...env }, encoding: 'utf8' } as const;
    const { status, stdout, stderr } = spawnSync(join(folder, '.ci/run'), args, options);
    const table = stdout.split(/^STAGE +SECONDS +STATE$/m)[1] ?? '';
    const states = [...table.matchAll(/^[a-z]\S+ +\d* +(.+)$/gm)].map(([, state]) => state);
    const seeds = takeRuns();
    return { status, stdout, stderr, states, seeds, ran: Object.keys(seeds) };
  }

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'release-check-'));
    for (const name of ['run', 'all', 'steps.sh']) cpSync(join('.ci', name), join(folder, '.ci', name));
    for (const name of ['orders', 'test/quick', 'test/long']) mkdirSync(join(folder, name), { recursive: true });
    for (const name of ['quick/a', 'long/a', 'long/b']) write(`test/${name}.test.ts`, 'one');
    write('.ci/stages.sh', stages);
    write('.gitignore', 'orders\n*.log\n');
    write('code.ts', 'one');
    execFileSync('git', ['init', '--quiet'], { cwd: folder });
    return () => rmSync(folder, { recursive: true });
  });

  const all = ['quick', 'long:1/2', 'long:2/2', 'judge'];
  const passed = all.map(() => 'passed');

  test('runs each stage once, and passes only when all have passed', () => {
    expect(run(['all', '--minutes', '0'])).toMatchObject({ status: 1, ran: [], states: all.map(() => 'never run') });
    expect(run(['all', 'long'])).toMatchObject({ status: 1, states: ['never run', 'passed', 'passed', 'never run'] });
    expect(run(['all'])).toMatchObject({ status: 0, ran: ['quick', 'judge'], states: passed });
    expect(run(['all'])).toMatchObject({ status: 0, ran: [], states: passed });
  });

  test('continues in a clone, although the results were committed after the run', () => {
    run(['all', 'quick']);
    const original = folder;
    const git = (...args: string[]) => execFileSync('git', args, { cwd: original, env: environment() });
    git('add', '--all');
    git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--message', 'Record');
    git('clone', '--quiet', '.', 'orders/clone');
    folder = join(original, 'orders/clone');
    mkdirSync(join(folder, 'orders'));
    expect(run(['all'])).toMatchObject({ status: 0, ran: all.slice(1) });
    folder = original;
  });

  test('a change outdates the stages that can read it, and no range of seeds comes twice', () => {
    const first = run(['all']);
    write('README.md', 'new');
    expect(run(['all', '--minutes', '0']).states).toEqual(['outdated', 'passed', 'passed', 'outdated']);
    write('code.ts', 'two');
    expect(run(['all', '--minutes', '0'])).toMatchObject({ status: 1, states: all.map(() => 'outdated') });
    const second = run(['all']);
    expect(second).toMatchObject({ status: 0, ran: all });
    const seeds = [first, second].flatMap((each) => Object.values(each.seeds));
    expect(seeds.slice(1).map((seed, index) => seed - seeds[index])).toEqual(Array(7).fill(10_000));
  });

  test('the change of a test outdates the parts that run it, and that of a helper all stages', () => {
    run(['all']);
    write('test/long/b.test.ts', 'two');
    expect(run(['all'])).toMatchObject({ status: 0, ran: ['long:2/2'] });
    write('test/quick/new.test.ts', 'one');
    expect(run(['all'])).toMatchObject({ status: 0, ran: ['quick'] });
    rmSync(join(folder, 'test/long/a.test.ts'));
    expect(run(['all'])).toMatchObject({ status: 0, ran: ['long:1/2', 'long:2/2'] });
    write('test/long/helper.ts', 'one');
    expect(run(['all'])).toMatchObject({ status: 0, ran: all });
  });

  test("a benchmark's record outdates the stages that read it or Markdown", () => {
    write('.ci/stages.sh', `${stages}code_stages=(long judge); stage_judge() { reads_record benchmarks/a.tsv; obey; }`);
    mkdirSync(join(folder, 'benchmarks'));
    run(['all']);
    write('benchmarks/a.tsv', 'one');
    expect(run(['all'])).toMatchObject({ status: 0, ran: ['quick', 'judge'] });
  });

  test('a stage whose commands cannot be listed ends the check', () => {
    write('.ci/stages.sh', `${stages}stage_judge() { false; obey; }`);
    expect(run(['all'])).toMatchObject({ status: 2, ran: [], stderr: expect.stringContaining('judge: FAILED') });
  });

  test('keeps the whole log of a failed stage, also after later stages and a pass on retry', () => {
    write('orders/long:1', 'seq 1000; seq 2 3 >&2; exit 1');
    const log = `.ci/logs/long-1-2.${run(['all']).seeds['long:1/2']}.log`;
    write('orders/long:1', '');
    expect(run(['all']).states[1]).toContain(`: see ${log}`);
    expect(read(log)).toMatch(/^1\n2\n.*^1000\n2\n3\n.*FAILED/ms);
  });

  test('a failed stage comes last and keeps its seeds, and a pass on retry shows the failure', () => {
    write('orders/quick', 'exit 124');
    const seed = run(['all', 'quick']).seeds['quick'];
    const again = run(['all']);
    expect(again).toMatchObject({ status: 1, ran: [...all.slice(1), 'quick'], seeds: { quick: seed } });
    expect(again.states[0]).toBe(`failed, with SEED=${seed}: see .ci/logs/quick.${seed}.log`);
    write('orders/quick', '');
    expect(run(['all'])).toMatchObject({
      status: 0,
      states: [`passed after a failure, with SEED=${seed}: see .ci/logs/quick.${seed}.log`, ...passed.slice(1)],
    });
  });

  test('a stage without its copy is not run', () => {
    const { status, states, stdout } = run(['all'], { COPY: '' });
    expect([status, states.at(-1)]).toEqual([1, 'never run']);
    expect(stdout).toMatch(/NOT RUN .* set COPY to a folder with its tests/);
    expect(run(['judge'], { COPY: '' }).status).toBe(3);
  });

  test('a result is dropped if a file changes during its stage', () => {
    write('orders/quick', 'echo two > code.ts');
    expect(run(['all'])).toMatchObject({ status: 1, ran: ['quick'], stderr: expect.stringContaining('have changed') });
    write('code.ts', 'one');
    expect(run(['all', '--minutes', '0']).states[0]).toBe('never run');
  });

  test('a kill ends the step, and the next call resumes with its stage and seeds', async () => {
    write('orders/long:2', 'echo $$ > orders/pid; exec sleep 1000');
    const child = spawn(join(folder, '.ci/run'), ['all'], { env: environment(), stdio: 'ignore' });
    await expect.poll(() => read('orders/pid')).toMatch(/\n/);
    child.kill('SIGKILL');
    await once(child, 'exit');
    // Without a parent, the process can stay a zombie, which has no command line.
    const commandLine = () => spawnSync('cat', [`/proc/${Number(read('orders/pid'))}/cmdline`]).stdout.length;
    await expect.poll(commandLine).toBe(0);
    const seed = takeRuns()['long:2/2'];
    write('orders/long:2', '');
    expect(run(['all'])).toMatchObject({ status: 0, ran: all.slice(2), seeds: { 'long:2/2': seed }, states: passed });
  });

  test('starts no stage that took longer than the minutes that are left', () => {
    run(['all']);
    write('.ci/results.tsv', read('.ci/results.tsv').replace(/^(long:1\/2(?:\t\S+){3})\t\d+/m, '$1\t900'));
    write('code.ts', 'two');
    expect(run(['all', '--minutes', '10'])).toMatchObject({ status: 1, ran: ['quick', 'long:2/2', 'judge'] });
  });

  test('ends a stage at the limit, and goes on with the others in the next call', () => {
    // A minute lasts five seconds here.
    write('.ci/all', read('.ci/all').replace('* 60))', '* 5))'));
    write('orders/quick', 'exec sleep 1000');
    expect(run(['all', '--minutes', '1'])).toMatchObject({ status: 1, ran: ['quick'] });
    expect(run(['all', '--minutes', '0']).states[0]).toBe('never run');
    expect(run(['all', '--minutes', '1']).ran).not.toContain('quick');
  });

  test('the quick run has only the stages of a commit, and records nothing', () => {
    expect(run([])).toMatchObject({ status: 0, ran: ['quick'] });
    write('orders/quick', 'exit 3');
    expect(run([]).status).toBe(1);
    expect(read('.ci/results.tsv')).toBe('');
  });

  test.each([['nightly'], ['all', 'none'], ['all', '--minutes', 'ten'], ['all', '--minutes']])(
    'refuses %j',
    (...args) => {
      expect(run(args)).toMatchObject({ status: 2, ran: [], stderr: expect.stringContaining('expected') });
    },
  );
});
