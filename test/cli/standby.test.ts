/** The decisions about processes that wait for a start. */
import { describe, expect, test } from 'vitest';
import { parseCommandLine } from '../../src/cli/core/command-line.ts';
import { fingerprintOf, type ProcessFacts, waitingVariablesOf } from '../../src/cli/standby/core/fingerprint.ts';
import { blockerOfStandby, endingOf, isQuiet, mayHandOver } from '../../src/cli/standby/core/rules.ts';
import { standbyReport } from '../../src/cli/standby/core/standby-command.ts';

describe('process compatibility', () => {
  const status = 'Name:\tnode\nUmask:\t0022\nPid:\t7\nUid:\t1000\nCapEff:\t0\nSeccomp:\t0\nCpus_allowed:\t3\n';
  const variables = { LANG: 'C', TZ: 'UTC', PWD: '/a', THREEMASTER_TOKEN: 'secret', TMPDIR: '/scratch' };
  const facts: ProcessFacts = { programs: ['v26.0.0', 'command.js 1'], variables, status, confinement: ['net:[1]'] };

  test.each<[string, Partial<ProcessFacts>]>([
    ['another build', { programs: ['v26.0.0', 'command.js 2'] }],
    ['another namespace', { confinement: ['net:[2]'] }],
    ['another umask', { status: status.replace('0022', '0077') }],
    ['another user', { status: status.replace('1000', '0') }],
    ['other capabilities', { status: status.replace('CapEff:\t0', 'CapEff:\t1') }],
    ['a filter of system calls', { status: status.replace('Seccomp:\t0', 'Seccomp:\t2') }],
    ['other processors', { status: status.replace('allowed:\t3', 'allowed:\t1') }],
    ...['NODE_OPTIONS', 'NODE_EXTRA_CA_CERTS', 'UV_THREADPOOL_SIZE', 'LD_PRELOAD', 'TZ', 'https_proxy'].map(
      (name): [string, Partial<ProcessFacts>] => [`another ${name}`, { variables: { ...variables, [name]: 'x' } }],
    ),
  ])('a process with %s is incompatible', (_name, change) => {
    expect(fingerprintOf({ ...facts, ...change })).not.toBe(fingerprintOf(facts));
  });

  test('a process from another terminal, or one that npm has started, is compatible', () => {
    const other = { variables: { TZ: 'UTC', LANG: 'C', PWD: '/b', NODE: 'node', npm_command: 'start' } };
    expect(fingerprintOf({ ...facts, ...other, status: status.replace('Pid:\t7', 'Pid:\t8') })).toBe(
      fingerprintOf(facts),
    );
  });

  test("a standby process is compatible with its parent, but lacks the parent's token", () => {
    const waiting = waitingVariablesOf(variables);
    expect(waiting).toEqual({ LANG: 'C', TZ: 'UTC', TMPDIR: '/scratch' });
    expect(fingerprintOf({ ...facts, variables: waiting })).toBe(fingerprintOf(facts));
  });
});

test.each([
  [{}, null],
  [{ variables: { NODE_OPTIONS: '--max-old-space-size=4096' } }, null],
  [{ hasProc: false }, 'it works on Linux only'],
  [{ variables: { THREEMASTER_STANDBY: 'off' } }, 'THREEMASTER_STANDBY is off'],
  [{ options: ['--trace-gc'] }, 'Node.js has the option --trace-gc'],
  [{ variables: { NODE_OPTIONS: '--inspect-brk=0' } }, 'NODE_OPTIONS has the option --inspect'],
  [{ variables: { NODE_OPTIONS: '--cpu-prof' } }, 'NODE_OPTIONS has the option --cpu-prof'],
])('the blocker of standby with %j is %s', (change, blocker) => {
  expect(blockerOfStandby({ hasProc: true, options: [], variables: {}, ...change })).toBe(blocker);
});

test.each([
  ['start --detach', true],
  ['start --data-dir /dev/shm/data', true],
  ['demo', true],
  ['--once', true],
  ['', false],
  ['status', false],
  ['start --stages /dev/fd/63', false],
  ['start --stages=/dev/stdin', false],
  ['start --etcd-keyfile /proc/self/fd/11', false],
])('"%s" is offered to a waiting process: %s', (line, isOffered) => {
  expect(mayHandOver(line.split(' '))).toBe(isOffered);
});

test('an idle cluster is quiet, and one that starts pods is not', () => {
  expect([isQuiet(70, 1_000), isQuiet(600, 1_000)]).toEqual([true, false]);
});

test.each([
  ['a process that died before it began', { hasPrinted: false }, { type: 'startHere' }],
  ['one that failed before it began', { hasPrinted: false, exitCode: 1, logPath: 'log' }, { type: 'startHere' }],
  ['Ctrl-C before it began', { hasPrinted: false, signal: 'SIGINT' }, { type: 'die', signal: 'SIGINT' }],
  ['an exit', { exitCode: 1 }, { type: 'exit', code: 1 }],
  ['a stop in order after Ctrl-C', { exitCode: 0, signal: 'SIGINT' }, { type: 'exit', code: 0 }],
  ['a closed terminal', { signal: 'SIGHUP' }, { type: 'die', signal: 'SIGHUP' }],
  ['kill -9', {}, { type: 'die', signal: 'SIGKILL' }],
  ['Ctrl-C of a detached start', { logPath: 'log', signal: 'SIGINT' }, { type: 'cancelled', signal: 'SIGINT' }],
  [
    'the end of a detached start',
    { logPath: 'log', exitCode: 143 },
    { type: 'failed', message: 'the process of the cluster ended with exit code 143; see its log in log' },
  ],
])('the ending of a command after %s', (_name, change, ending) => {
  expect(endingOf<string>({ hasPrinted: true, logPath: null, exitCode: null, signal: null, ...change })).toEqual(
    ending,
  );
});

test('prewarm shows the processes unless it gets an action', () => {
  expect(parseCommandLine(['prewarm'], '1')).toEqual({ type: 'prewarm', request: 'status', output: 'text' });
  expect(parseCommandLine(['prewarm', 'on', '-o', 'json'], '1')).toMatchObject({ request: 'on', output: 'json' });
  expect(parseCommandLine(['prewarm', 'of'], '1')).toMatchObject({ type: 'print', exitCode: 2 });
});

test('the report has a line for each process', () => {
  const processes = [
    { pid: 7, purpose: 'start', state: 'warming', leftMs: 1_799_000 },
    { pid: 8, purpose: 'envtest', state: 'ready', leftMs: 0 },
  ] as const;
  expect(standbyReport({ on: true, processes }).split('\n')).toEqual([
    'prewarm is on',
    'process 7 is warming up for the next start; it exits within 30 min',
    'process 8 waits for the next test with envtest; it exits within 1 min',
  ]);
});
