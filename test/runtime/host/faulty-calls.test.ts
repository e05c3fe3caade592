/** Calls to an etcd under the faults of links: nothing gets through a cut, and streams have no gaps. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { withFaultyCalls } from '../../../src/runtime/host/faults/faulty-calls.ts';
import { FaultPlane, type FaultRule } from '../../../src/runtime/host/faults/link-faults.ts';
import { etcdMember } from '../../../src/store/protocol/etcd-member.ts';

const path = 'master-0/store';
const isolated: FaultRule[] = [
  { from: 'master-0', to: '*', except: ['master-0', 'main'], drop: 1 },
  { from: '*', to: 'master-0', except: ['master-0', 'main'], drop: 1 },
];

function openClient() {
  const plane = new FaultPlane(new Random(1));
  const world = { nowMs: 0, timers: [] as { atMs: number; run: () => void }[] };
  const sent: string[] = [];
  const told: string[] = [];
  let answer = (_event: unknown): void => {};
  const open = withFaultyCalls(
    (emit) => {
      answer = emit;
      return { handle: (each) => void sent.push(`${each.type} ${each.call}`), close: () => {} };
    },
    {
      plane,
      peer: etcdMember,
      nowMs: () => world.nowMs,
      after: (ms, run) => void world.timers.push({ atMs: world.nowMs + ms, run }),
    },
  );
  const client = open((event) => told.push(`${event.type} ${event.call} ${event.isSent ?? ''}`.trim()), { path }, null);
  const pass = (ms: number): void => {
    world.nowMs += ms;
    const due = world.timers.filter(({ atMs }) => atMs <= world.nowMs);
    world.timers = world.timers.filter(({ atMs }) => atMs > world.nowMs);
    for (const { run } of due) run();
  };
  return { plane, client, sent, told, pass, answer: (event: object) => answer(event) };
}

test('an isolated master does not reach the etcd, and then does again', () => {
  const { plane, client, sent, told, pass, answer } = openClient();
  client.handle({ type: 'call', call: 1 });
  plane.setRules(isolated);
  answer({ type: 'replied', call: 1 });
  client.handle({ type: 'call', call: 2 });
  expect([sent, told]).toEqual([['call 1', 'cancel 1'], []]);
  pass(1_000);
  expect(told).toEqual(['failed 1 true', 'failed 2 true']);
  // The connection is known to be lost.
  client.handle({ type: 'call', call: 3 });
  pass(1_000);
  expect(told.at(-1)).toBe('failed 3 false');
  plane.setRules([]);
  client.handle({ type: 'call', call: 4 });
  answer({ type: 'replied', call: 4 });
  expect([sent.at(-1), told.at(-1)]).toEqual(['call 4', 'replied 4']);
});

test('a stream that has lost an event fails, so that its reader continues after the last one', () => {
  const { plane, client, sent, told, pass, answer } = openClient();
  client.handle({ type: 'open', call: 1 });
  answer({ type: 'received', call: 1 });
  plane.setRules([{ from: etcdMember, to: 'master-0', drop: 1 }]);
  answer({ type: 'received', call: 1 });
  plane.setRules([]);
  answer({ type: 'received', call: 1 });
  pass(1_000);
  expect([sent, told]).toEqual([
    ['open 1', 'cancel 1'],
    ['received 1', 'failed 1 true'],
  ]);
});

test('delayed messages keep their order', () => {
  const { plane, client, sent, pass } = openClient();
  plane.setRules([{ from: 'master-0', to: '*', delayMinMs: 50, delayMaxMs: 50 }]);
  client.handle({ type: 'open', call: 1 });
  plane.setRules([]);
  client.handle({ type: 'cancel', call: 1 });
  expect(sent).toEqual([]);
  pass(50);
  expect(sent).toEqual(['open 1', 'cancel 1']);
});
