/**
 * The time for a request must be proportional to its size, not to the square, because one thread serves all clients of
 * a master. With quadratic time, each of these requests took between ten seconds and a minute. Now each takes less than
 * one second.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { duplicatesIn } from '../../../src/base/repeats.ts';
import { rulesNotHeld } from '../../../src/control-plane/apiserver/access/rbac/escalation.ts';
import { parseBody } from '../../../src/kubernetes/api/body.ts';
import { applyJsonPatch } from '../../../src/kubernetes/api/patch/json-patch.ts';
import { Harness, pod } from './harness.ts';

const timeout = 60_000;
const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);

/**
 * Expects that eight times as much takes less than half of what it would if time grew with the square. Other processes
 * do not count.
 */
function expectLinear(count: number, run: (count: number) => unknown): void {
  const cpuMs = (each: number): number => {
    const before = process.cpuUsage().user;
    run(each);
    return (process.cpuUsage().user - before) / 1000;
  };
  run(count);
  const few = Math.min(cpuMs(count), cpuMs(count));
  expect(cpuMs(8 * count)).toBeLessThan(30 * few + 500);
}

test.each<readonly [string, (index: number) => string]>([
  ['keys', (index) => `k${index}: v`],
  ['aliases', (index) => `a${index}: &x${index} v\nb${index}: *x${index}`],
])('YAML with many %s', { timeout: 60_000 }, (_, line) => {
  expectLinear(2_500, (count) => parseBody(utf8(numbers(count).map(line).join('\n')), 'yaml'));
});

test('YAML with a long line that is not the last one', { timeout }, () => {
  expectLinear(10_000, (count) => parseBody(utf8(`a: ${'x'.repeat(count)}\nb: c\n`), 'yaml'));
});

test('a path and a token with many of the characters that are cut from their ends', { timeout }, () => {
  const harness = new Harness();
  expectLinear(10_000, (count) => harness.path(`${'/'.repeat(count)}x`));
  expectLinear(10_000, (count) => harness.path('/api', '', { type: 'bearer', token: `${'='.repeat(count)}x.a.b` }));
});

test('an alias may stand for a long list, but not for more than a body could hold', () => {
  const list = `a: &x [${numbers(20_000).join(', ')}]`;
  const uses = (count: number): Uint8Array =>
    utf8([list, ...numbers(count).map((index) => `b${index}: *x`)].join('\n'));
  expect(parseBody(uses(3), 'yaml')).toMatchObject({ b2: expect.any(Array) });
  expect(() => parseBody(uses(90), 'yaml')).toThrow('yaml: document contains excessive aliasing');
});

test('a JSON patch that copies an object into itself', { timeout }, () => {
  const copies = numbers(30).map((index) => ({ op: 'copy', from: '/a', path: `/a/${index}` }));
  expect(applyJsonPatch({ a: { b: 'c' } }, copies)).toEqual({
    type: 'failed',
    message: expect.stringMatching(
      /^Unable to complete the copy, the accumulated size increase of copy is \d+, exceeding the limit 3145728$/,
    ),
  });
  const moves = numbers(4_000).map((index) => ({ op: 'move', from: `/a${index}`, path: `/a${index + 1}` }));
  const moved = applyJsonPatch({ a0: numbers(100_000) as number[] }, moves);
  expect(moved.type === 'patched' && Object.keys(moved.value as object)).toEqual(['a4000']);
});

test('a pod with many files in a volume, and one with many tolerations', { timeout }, () => {
  const harness = new Harness();
  const items = numbers(15_000).map((index) => ({ key: 'a', path: `p${index}` }));
  const volumes = [{ name: 'v', configMap: { name: 'a', items } }];
  const credentials = { type: 'bearer', token: 'secret' } as const;
  expect(harness.create('core/v1/default/pods', pod('files', { volumes }), { credentials }).status).toBe(201);
  const tolerations = numbers(4_000).map((index) => ({ key: `k${index}`, operator: 'Exists' }));
  harness.create('core/v1/default/pods', pod('tolerant', { tolerations }));
  const labels = { a: 'b' };
  expect(harness.patch('core/v1/default/pods/tolerant', 'merge', { metadata: { labels } }).status).toBe(200);
});

test('a role whose lists multiply is compared as a whole', () => {
  const names = numbers(1_000).map(String);
  const rule = { apiGroups: names, resources: names, verbs: names, resourceNames: names };
  expect(rulesNotHeld([], [rule])).toEqual([rule]);
  const everything = { apiGroups: ['*'], resources: ['*'], verbs: ['*'] };
  expect(rulesNotHeld([everything], [rule])).toEqual([]);
  expect(rulesNotHeld([{ ...everything, verbs: names.slice(1) }], [rule])).toEqual([rule]);
  expect(rulesNotHeld([everything], [{ ...rule, nonResourceURLs: ['/metrics'] }])).toHaveLength(1);
});

test('duplicate items are found by position', () => {
  expect([...duplicatesIn(['a', 'b', 'a', 'a', 'c', 'b'])]).toEqual([2, 3, 5]);
});
