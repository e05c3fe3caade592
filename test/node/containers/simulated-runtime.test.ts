/** The small parts of a simulated node: profiles, commands, logs, addresses and waits. */

import { describe, expect, test } from 'vitest';
import { builtInShell } from '../../../src/additions/shell/fake-containers/built-in-shell.ts';
import { dryRun } from '../../../src/additions/shell/fake-containers/command.ts';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { utf8Text } from '../../../src/base/bytes.ts';
import { goDuration } from '../../../src/base/go-duration.ts';
import { expand } from '../../../src/kubernetes/kinds/pod/variable-references.ts';
import type { ContainerConfig } from '../../../src/kubernetes/protocol/runtime.ts';
import { containerProfileOf } from '../../../src/node/containers/fake/container-profile.ts';
import { LogReaders } from '../../../src/node/containers/log-readers.ts';
import { Backoff } from '../../../src/node/kubelet/container/backoff.ts';
import { LogRing, logLinesMax } from '../../../src/node/kubelet/log-ring.ts';
import { AddressPool } from '../../../src/node/kubelet/node/address-pool.ts';

const config = (rest: Partial<ContainerConfig> = {}): ContainerConfig => ({
  name: 'main',
  attempt: 0,
  image: 'example.com/team/app:1.2',
  imageId: 'sha256:1',
  command: [],
  args: [],
  workingDirectory: '',
  env: [],
  memoryLimitBytes: 0,
  cpuLimitMillis: 0,
  isExpectedToEnd: false,
  mounts: [],
  stdin: false,
  stdinOnce: false,
  tty: false,
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  ...rest,
});

describe('profiles', () => {
  test('precedence is container annotation, pod annotation, command, then image', () => {
    const profiles = { app: { runMs: 1, exitCode: 1, startLatencyMs: 5 } };
    const annotations = { 'threemaster.dev/exit-code': '3', 'threemaster.dev/exit-code.main': '4' };
    const command = ['sh', '-c', 'sleep 2; exit 2'];
    expect(containerProfileOf(builtInShell, config(), profiles, {})).toMatchObject({
      runMs: 1,
      exitCode: 1,
      startLatencyMs: 5,
    });
    expect(containerProfileOf(builtInShell, config({ command }), profiles, {})).toMatchObject({
      runMs: 2_000,
      exitCode: 2,
    });
    expect(containerProfileOf(builtInShell, config({ command }), profiles, annotations)).toMatchObject({
      runMs: 2_000,
      exitCode: 4,
    });
    expect(containerProfileOf(builtInShell, config({ name: 'other' }), profiles, annotations)).toMatchObject({
      exitCode: 3,
    });
  });

  test('a container that is expected to end ends at once, unless its profile has a run time', () => {
    const isExpectedToEnd = true;
    expect(containerProfileOf(builtInShell, config({ isExpectedToEnd }), {}, {})).toMatchObject({
      runMs: 0,
      exitCode: 0,
    });
    const command = ['sh', '-c', 'until wget frontend; do sleep 1; done'];
    expect(containerProfileOf(builtInShell, config({ isExpectedToEnd, command }), {}, {}).runMs).toBe(0);
    expect(containerProfileOf(builtInShell, config({ isExpectedToEnd, command: ['sleep', '5'] }), {}, {}).runMs).toBe(
      5_000,
    );
    expect(
      containerProfileOf(builtInShell, config({ isExpectedToEnd }), {}, { 'threemaster.dev/run-ms': '7' }).runMs,
    ).toBe(7);
  });

  test('a non-numeric annotation is ignored', () => {
    const annotations = { 'threemaster.dev/run-ms': 'soon' };
    expect(containerProfileOf(builtInShell, config(), {}, annotations).runMs).toBe(Number.POSITIVE_INFINITY);
  });
});

test.each([
  [['true'], { runMs: 0, exitCode: 0, firstLines: [] }],
  [['/bin/false'], { runMs: 0, exitCode: 1, firstLines: [] }],
  [['sleep', '1m'], { runMs: 60_000, exitCode: 0, firstLines: [] }],
  [['sleep', 'infinity'], { runMs: Number.POSITIVE_INFINITY, exitCode: 0, firstLines: [] }],
  [['sh', '-c', 'echo "Hello World" && sleep 1 && exit 5'], { runMs: 1_000, exitCode: 5, firstLines: ['Hello World'] }],
  [['sh', '-c', 'echo ready; nginx'], { firstLines: ['ready'] }],
  [['sh', '-c', 'false; echo on || echo off'], { runMs: 0, exitCode: 0, firstLines: ['on'] }],
  [
    ['sh', '-ec', 'echo a > /tmp/b; touch /c; sleep 3; rm -f /c; false; echo d'],
    { runMs: 3_000, exitCode: 1, firstLines: [] },
  ],
  [
    ['sh', '-c', 'for i in 1 2; do echo $i $NAME; sleep $i; done'],
    { runMs: 3_000, exitCode: 0, firstLines: ['1 x', '2 x'] },
  ],
  [['sh', '-c', 'sleep 5 & wait; seq 9 | tail -n1'], { runMs: 5_000, exitCode: 0, firstLines: ['9'] }],
  [['sh', '-c', 'echo up; tail -f /dev/null'], { runMs: Number.POSITIVE_INFINITY, exitCode: 0, firstLines: ['up'] }],
  [['sh', '-c', 'while true; do sleep 1; done'], {}],
  [['sh', '-c', 'yes'], {}],
  [['sh', '-c', 'until [ -f /ready ]; do sleep 1; done'], {}],
  [['sh', '-c', 'cp /a/* /b'], {}],
  [['sh', '-c', 'date; hostname'], {}],
  [['sh', '-c', 'if then'], {}],
  [['seq', '1000000000000'], {}],
  [['sh', '-c', 'cat /dev/zero > /dev/null'], {}],
  [['cat', '/dev/zero'], {}],
  [['sh', '-c', 'seq 1000000000000 > /tmp/a'], {}],
  [['cp', '--into-space', 'a', 'b'], { remark: 'cp: unrecognized option: --into-space' }],
  [
    ['sh', '-c', 'echo a; echo a1 | grep -oP "a\\K."'],
    { remark: expect.stringContaining('bad regular expression'), firstLines: ['a'] },
  ],
  [['sh', '-c', 'seq 100000000 | head -n 1'], { runMs: 0, exitCode: 0, firstLines: ['1'] }],
  [['sh'], {}],
  [['cat'], {}],
  [['nginx', '-g', 'daemon off;'], {}],
  [[], {}],
])('the command %j has the expected lifetime', (words, incarnation) => {
  expect({ ...dryRun(words, [{ name: 'NAME', value: 'x' }]), unknown: undefined }).toEqual(incarnation);
});

test.each([
  ['sh', '-c', 'if [ "$NAME" = x ]; then exit 7; fi'],
  ['sh', '-c', 'i=0; while [ $i -lt 7 ]; do i=$((i + 1)); done; exit $i'],
  ['sh', '-e', '-c', '(exit 7); true'],
  ['sh', '-ce', '(exit 7); true'],
  ['sh', '-c', '--', 'exit 7'],
  ['bash', '--noprofile', '-Eeuo', 'pipefail', '-c', '(exit 7) | true; true'],
  ['sh', '-c', 'set -o errexit -o pipefail; (exit 7) | true; true'],
  ['sh', '-c', 'trap "exit 7" EXIT; true'],
  ['sh', '-c', 'trap "true" EXIT; exit 7'],
  ['sh', '-c', 'echo "$(date) $(hostname) failed"; exit 7'],
  ['sh', '-c', 'start=$(date +%s); sleep 7; exit $(($(date +%s) - start))'],
])('a script that fails does not succeed: %s %s %s', (...command) => {
  const job = config({ command, isExpectedToEnd: true, env: [{ name: 'NAME', value: 'x' }] });
  expect(containerProfileOf(builtInShell, job, {}, {}, 'web-0', 5_000 as WallMs)).toMatchObject({
    exitCode: 7,
    remark: '',
  });
});

test.each([
  ['migrate || exit 7', 'the command depends on the program migrate'],
  ['[ -f /ready ] || exit 7', 'the command depends on the file /ready'],
  ['exit $((RANDOM % 2))', 'the command depends on chance'],
  ['if then', 'the script cannot be read'],
])('a Job says why its script %j was not run', (script, cause) => {
  const command = ['sh', '-c', script];
  expect(containerProfileOf(builtInShell, config({ command, isExpectedToEnd: true }), {}, {}).remark).toContain(cause);
  expect(containerProfileOf(builtInShell, config({ command }), {}, {}).remark).toBe('');
});

test('a command knows the name of its pod and its working directory', () => {
  const command = ['sh', '-c', 'echo "I am $HOSTNAME in $PWD, $HOME"; pwd'];
  const { firstLines } = containerProfileOf(
    builtInShell,
    config({ command, workingDirectory: '/data' }),
    {},
    {},
    'web-0',
  );
  expect(firstLines).toEqual(['I am web-0 in /data, /root', '/data']);
});

describe('logs', () => {
  const at = (ms: number) => ms as WallMs;
  const filled = (count: number): LogRing => {
    const ring = new LogRing();
    for (let n = 0; n < count; n += 1) ring.write({ atMs: at(n * 1_000), text: `line ${n}` });
    return ring;
  };
  const all = (ring: LogRing, tailLines: number | null, sinceMs: WallMs | null): string =>
    utf8Text(ring.read(ring.start({ tailLines, sinceMs }), false, 1_000_000).bytes);

  test('the last lines, or those since an instant, are read', () => {
    expect(all(filled(5), 2, null)).toBe('line 3\nline 4\n');
    expect(all(filled(5), null, at(3_000))).toBe('line 3\nline 4\n');
    expect(all(filled(5), 1, at(1_000))).toBe('line 4\n');
    expect(all(filled(5), 0, null)).toBe('');
  });

  test('a long line has one timestamp, though it comes in several messages', () => {
    const ring = new LogRing();
    const part = 'x'.repeat(40_000);
    for (const isOpen of [true, false]) ring.write({ atMs: at(0), text: part, ...(isOpen ? { isOpen } : {}) });
    const readers = new LogReaders(() => ({ ring, isRunning: false }));
    const options = { follow: false, tailLines: null, sinceMs: null, timestamps: true, limitBytes: null };
    const messages = readers
      .open(1, 'a', options, 10)
      .flatMap((effect) => (effect.type === 'emit' ? [(effect.body as { readonly bytes: Uint8Array }).bytes] : []));
    expect(messages).toHaveLength(2);
    expect(messages.map(utf8Text).join('')).toBe(`1970-01-01T00:00:00.000000000Z ${part}${part}\n`);
  });

  test.for([true, false])('a slow reader gets the whole log of a container that was removed (follow: %s)', (follow) => {
    const ring = new LogRing();
    for (const letter of 'ab') ring.write({ atMs: at(0), text: letter.repeat(40_000) });
    const views = new Map([['a', { ring, isRunning: true }]]);
    const readers = new LogReaders((id) => views.get(id));
    readers.open(1, 'a', { follow, tailLines: null, sinceMs: null, timestamps: false, limitBytes: null }, 1);
    views.clear();
    expect(readers.changed('a')).toEqual([]);
    expect(readers.grant(1, 1)).toEqual([
      { type: 'emit', stream: 1, body: { bytes: ring.read(1, false, Infinity).bytes } },
      { type: 'end', stream: 1, reason: 'completed' },
    ]);
  });

  test('the oldest lines are dropped, and a slow reader continues with the lines that are left', () => {
    const ring = filled(logLinesMax + 10);
    const { bytes } = ring.read(0, false, 80);
    expect(utf8Text(bytes)).toMatch(/^\[10 lines were dropped, .*\]\nline 10\n/);
    expect(ring.end).toBe(logLinesMax + 10);
  });

  test('lines are kept until an open stream has read them', () => {
    const ring = filled(10);
    const reader = { position: 5 };
    ring.readers.add(reader);
    const oldestAfter = (count: number): number => {
      for (let index = 0; index < count; index += 1) ring.write({ atMs: 0, text: 'a' });
      return ring.start({ tailLines: null, sinceMs: null });
    };
    expect(oldestAfter(10 * logLinesMax)).toBe(5);
    ring.readers.delete(reader);
    expect(oldestAfter(1)).toBe(ring.end - logLinesMax);
  });

  test('a timestamp stands before each line when asked for', () => {
    const ring = filled(2);
    expect(utf8Text(ring.read(1, true, 100).bytes)).toBe('1970-01-01T00:00:01.000000000Z line 1\n');
  });
});

describe('addresses', () => {
  test('network, gateway and broadcast are left out, and a freed address is used again as late as possible', () => {
    const pool = new AddressPool('10.244.7.0/29');
    expect(Array.from({ length: 6 }, () => pool.allocate('a'))).toEqual([
      '10.244.7.2',
      '10.244.7.3',
      '10.244.7.4',
      '10.244.7.5',
      '10.244.7.6',
      null,
    ]);
    pool.release('10.244.7.3', 'a');
    pool.release('10.244.7.5', 'a');
    expect([pool.allocate('a'), pool.allocate('a')]).toEqual(['10.244.7.3', '10.244.7.5']);
  });

  test('the address of a running pod is not given to another', () => {
    const pool = new AddressPool('10.244.7.0/24');
    pool.reserve('10.244.7.2', 'a');
    pool.reserve('192.168.0.1', 'a');
    expect(pool.allocate('a')).toBe('10.244.7.3');
  });
});

test('a back-off doubles up to its maximum, and begins again after a time without failures', () => {
  const at = (ms: number) => ms as MonotonicMs;
  const backoff = new Backoff({ minMs: 10, maxMs: 40, resetAfterMs: 1_000 });
  const waits: number[] = [];
  for (const ms of [0, 100, 200, 300, 400]) {
    waits.push(backoff.waitMs(at(ms)));
    backoff.count(at(ms), at(ms));
  }
  expect(waits).toEqual([0, 10, 20, 40, 40]);
  expect(backoff.waitMs(at(1_401))).toBe(0);
});

test.each([
  [0, '0s'],
  [150, '150ms'],
  [1_500, '1.5s'],
  [10_000, '10s'],
  [80_000, '1m20s'],
  [300_000, '5m0s'],
  [3_600_000, '1h0m0s'],
])('%d ms is written as Go does: %s', (durationMs, text) => {
  expect(goDuration(durationMs)).toBe(text);
});

test('variables are expanded in commands, and what is unknown stays', () => {
  const values = new Map([['NAME', 'web']]);
  expect(expand('$(NAME) $(OTHER) $$(NAME) $NAME', (name) => values.get(name))).toBe('web $(OTHER) $(NAME) $NAME');
});
