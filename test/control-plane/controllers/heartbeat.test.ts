/** The detection of silent nodes. If the controller itself was paused, this does not count as silence of the nodes. */
import { expect, test } from 'vitest';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import {
  isFullDisruption,
  type Signs,
  silenceOf,
} from '../../../src/control-plane/controllers/nodelifecycle/heartbeat-monitor.ts';
import { NodeMemory } from '../../../src/control-plane/controllers/nodelifecycle/memory.ts';
import { nodeReads, reconcileNode } from '../../../src/control-plane/controllers/nodelifecycle/reconcile.ts';
import type { ApiOutcome } from '../../../src/kubernetes/client/api-client.ts';
import { Indexer } from '../../../src/kubernetes/informers/indexer.ts';
import type { Lease } from '../../../src/kubernetes/kinds/lease/strategy.ts';
import type { Node } from '../../../src/kubernetes/kinds/node/strategy.ts';

const at = (monotonicMs: number): MonotonicMs => monotonicMs as MonotonicMs;

function node(name: string, ready = 'True'): Node {
  const conditions = [{ type: 'Ready', status: ready }];
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, uid: name }, spec: {}, status: { conditions } } as Node;
}

function signs(nodes: readonly Node[], renewals: Readonly<Record<string, string>> = {}): Signs {
  const cache = new Indexer<Node>({ range: () => [] });
  for (const one of nodes) cache.set(one);
  return { nodes: cache, leaseOf: (name) => ({ spec: { renewTime: renewals[name] ?? '' } }) as Lease };
}

test("a heartbeat's age counts from when it was first observed", () => {
  const memory = new NodeMemory();
  const one = node('a');
  const before = signs([one]);
  expect(silenceOf(one, before, { memory, monotonicMs: at(0) })).toBe(0);
  expect(silenceOf(one, before, { memory, monotonicMs: at(900) })).toBe(900);
  expect(silenceOf(one, signs([one], { a: 'later' }), { memory, monotonicMs: at(1_000) })).toBe(0);
});

test('a controller stall does not count against node heartbeats', () => {
  const memory = new NodeMemory();
  const one = node('a');
  memory.noteLook(at(0), 2_000);
  silenceOf(one, signs([one]), { memory, monotonicMs: at(0) });
  memory.noteLook(at(1_500), 2_000);
  expect(silenceOf(one, signs([one]), { memory, monotonicMs: at(1_500) })).toBe(1_500);
  memory.noteLook(at(5_000), 2_000);
  expect(silenceOf(one, signs([one]), { memory, monotonicMs: at(5_000) })).toBe(0);
});

test('a disruption is full when no node is both ready and sending heartbeats', () => {
  const memory = new NodeMemory();
  const quiet = signs([node('a'), node('b'), node('c', 'Unknown')]);
  expect(isFullDisruption(quiet, { memory, monotonicMs: at(0) }, 2_000)).toBe(false);
  expect(isFullDisruption(quiet, { memory, monotonicMs: at(1_999) }, 2_000)).toBe(false);
  // b was looked at for the first time only now: the walk ends at the first node that lives.
  for (const one of quiet.nodes.values()) silenceOf(one, quiet, { memory, monotonicMs: at(2_000) });
  expect(isFullDisruption(quiet, { memory, monotonicMs: at(4_000) }, 2_000)).toBe(true);
  const heard = signs([node('a'), node('b'), node('c', 'Unknown')], { b: 'later' });
  expect(isFullDisruption(heard, { memory, monotonicMs: at(4_100) }, 2_000)).toBe(false);
  const unwell = signs([node('a', 'False'), node('b', 'Unknown')], { a: 'later', b: 'latest' });
  expect(isFullDisruption(unwell, { memory, monotonicMs: at(4_200) }, 2_000)).toBe(true);
});

test("the first heartbeat after a full disruption resets the other nodes' grace periods", () => {
  const memory = new NodeMemory();
  const one = node('a');
  silenceOf(one, signs([one]), { memory, monotonicMs: at(0) });
  memory.noteDisruption(true, at(9_000));
  expect(silenceOf(one, signs([one]), { memory, monotonicMs: at(9_500) })).toBe(9_500);
  memory.noteDisruption(false, at(10_000));
  expect(silenceOf(one, signs([one]), { memory, monotonicMs: at(10_500) })).toBe(500);
});

const timing = { graceMs: 4_000, startupGraceMs: 8_000, monitorMs: 500 };
const lease = (renewTime: string): ApiOutcome =>
  ({ type: 'done', object: { spec: { renewTime } }, revision: 1 }) as unknown as ApiOutcome;

test.each<[string, ApiOutcome, boolean]>([
  ['has not been renewed there either', lease('once'), true],
  ['is gone', { type: 'refused', status: { code: 404 } as never }, true],
  ['is answered with an error', { type: 'refused', status: { code: 504 } as never }, false],
  ['was renewed behind the back of the cache', lease('later'), false],
  ['cannot be asked for', { type: 'unanswered', definite: true }, false],
])("reads a silent node's Lease past the cache: the Lease %s", (_name, response, isLost) => {
  const memory = new NodeMemory();
  const [silent, lively] = [node('a'), node('b')];
  const look = (monotonicMs: number): readonly string[] => {
    const observed = { node: silent, pods: () => [], ...signs([silent, lively], { a: 'once', b: `${monotonicMs}` }) };
    const moment = { memory, monotonicMs: at(monotonicMs), wallMs: 0 as WallMs };
    const reads = nodeReads(observed, moment, timing);
    const responses = reads.map(() => response);
    const context = { ...moment, random: new Random(1, 'test'), failure: null, certificate: null, responses };
    const { groups } = reconcileNode(observed, context, timing);
    const marks = groups.flat().filter(({ subresource }) => subresource === 'status');
    return [...reads.map(({ name }) => `reads ${name}`), ...marks.map(({ name }) => `marks ${name}`)];
  };
  for (let nowMs = 0; nowMs < 4_000; nowMs += 500) expect(look(nowMs)).toEqual([]);
  expect(look(4_000)).toEqual(isLost ? ['reads a', 'marks a'] : ['reads a']);
});
