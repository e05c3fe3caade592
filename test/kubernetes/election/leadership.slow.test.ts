/** Three candidates and one store in a simulated universe: which candidate believes to be the leader, and when. */
import { BehaviorSubject, ignoreElements, map, merge, tap } from 'rxjs';
import { expect, test } from 'vitest';
import { must } from '../../../src/base/assert.ts';
import { deathWatches$ } from '../../../src/kubernetes/election/death-watch.ts';
import { type LeadershipEvent, leadership$ } from '../../../src/kubernetes/election/leadership.ts';
import type { Fence } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { Actor } from '../../../src/runtime/actor/actor.ts';
import { tells } from '../../../src/runtime/actor/inputs.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';
import { ScriptedStore } from './scripted-store.ts';

interface CandidateProtocol {
  readonly tells: { readonly resign: null; readonly refused: null };
  readonly asks: object;
  readonly streams: object;
}

interface Candidates {
  readonly universe: Universe;
  readonly log: string[];
  /** What each one that lives last said. */
  readonly last: Map<string, LeadershipEvent>;
  readonly leaders: () => string[];
  readonly say: (name: string, type: 'resign' | 'refused') => void;
}

function describe(event: LeadershipEvent): string {
  if (event.type === 'deposed') return `deposed: ${event.reason}`;
  return event.type === 'following' ? `follows ${event.leader}` : event.type;
}

/** `areLinked`: the candidates learn of each other's death. */
function startCandidates(count: number, { seed = 1, ttlSeconds = 2, areLinked = false } = {}): Candidates {
  const universe = new Universe({ seed });
  const log: string[] = [];
  const last: Candidates['last'] = new Map();
  const actor: Actor<readonly string[]> = (inputs$, context) => {
    const name = context.self.path.split('/')[0] as string;
    last.delete(name);
    const candidacy = {
      key: 'leadership',
      name,
      ttlSeconds,
      replicas$: context.args$,
      refusals$: tells<CandidateProtocol, 'refused'>(inputs$, 'refused').pipe(map(() => 'refused')),
      resign$: tells<CandidateProtocol, 'resign'>(inputs$, 'resign'),
      ...(areLinked ? { pathOf: (other: string) => `${other}/c` } : {}),
    };
    const fence$ = new BehaviorSubject<Fence | null>(null);
    const noted$ = leadership$(candidacy, context).pipe(
      tap((event) => {
        last.set(name, event);
        log.push(`${name} ${describe(event)}`);
        fence$.next(event.type === 'elected' ? event.fence : null);
      }),
      ignoreElements(),
    );
    return merge(deathWatches$(inputs$, fence$), noted$);
  };
  const role = defineRole({ name: 'candidate', actor });
  universe.startThread('s', [new ScriptedStore().role()]);
  universe.thread('s')?.host.start({ path: 's/store', role: 'store', args: null, incarnation: 1 });
  for (let index = 0; index < count; index += 1) {
    const path = `m-${index}/c`;
    universe.startThread(`m-${index}`, [role]);
    universe.connect(`m-${index}`, [path], 's', ['s/store']);
    const others = areLinked ? index : 0;
    for (let other = 0; other < others; other += 1)
      universe.connect(`m-${index}`, [path], `m-${other}`, [`m-${other}/c`]);
    universe.thread(`m-${index}`)?.host.start({ path, role: 'candidate', args: ['s/store'], incarnation: 1 });
  }
  const leaders = (): string[] => [...last].filter(([, { type }]) => type === 'elected').map(([name]) => name);
  const say: Candidates['say'] = (name, type) => {
    const thread = must(universe.thread(name), 'a living candidate');
    const from = { path: 's/test', incarnation: 1 };
    const cell = must(thread.host.cellAt(`${name}/c`), 'a living candidate');
    thread.host.kernel.deliver(cell, { type: 'tell', from, body: { type, message: null } as never });
    thread.wake();
  };
  return { universe, log, last, leaders, say };
}

test('exactly one candidate is elected, and the others know who', () => {
  const { universe, last, leaders } = startCandidates(3);
  universe.runFor(500);
  const [leader = ''] = leaders();
  expect(leaders()).toHaveLength(1);
  const others = [...last].filter(([name]) => name !== leader).map(([, event]) => event);
  expect(others).toEqual([
    { type: 'following', leader },
    { type: 'following', leader },
  ]);
});

test('a leader keeps the leadership as long as it renews', () => {
  const { universe, log, leaders } = startCandidates(3);
  universe.runFor(500);
  const first = leaders();
  universe.runFor(600_000);
  expect(leaders()).toEqual(first);
  expect(log.filter((line) => line.includes('elected'))).toHaveLength(1);
});

test('a leader keeps the leadership although each reply to a renewal is late', () => {
  const { universe, log } = startCandidates(3);
  universe.runFor(500);
  universe.setFaults([{ from: 's', to: '*', delayMinMs: 700, delayMaxMs: 1_000 }]);
  universe.runFor(60_000);
  expect(log.filter((line) => /elected|deposed/.test(line))).toHaveLength(1);
});

test('a leader keeps the leadership while the store becomes slower and slower', () => {
  const { universe, log } = startCandidates(3);
  universe.runFor(500);
  for (const delayMs of [600, 900, 1_500, 2_500]) {
    universe.setFaults([{ from: 's', to: '*', delayMinMs: delayMs, delayMaxMs: delayMs }]);
    universe.runFor(20_000);
  }
  expect(log.filter((line) => /elected|deposed/.test(line))).toHaveLength(1);
});

test('when the store is fast again, a leader that is paused is replaced after the usual time', () => {
  const { universe, leaders } = startCandidates(2);
  universe.runFor(500);
  const [first = ''] = leaders();
  universe.setFaults([{ from: 's', to: '*', delayMinMs: 900, delayMaxMs: 900 }]);
  universe.runFor(10_000);
  universe.setFaults([]);
  universe.runFor(120_000);
  universe.pauseThread(first);
  universe.runFor(2_100);
  expect(leaders()).toHaveLength(2);
});

test('a leader that dies after it has moved to a longer lease is replaced at once', () => {
  const { universe, log, last, leaders } = startCandidates(2, { areLinked: true });
  universe.runFor(500);
  const [first = ''] = leaders();
  universe.setFaults([{ from: 's', to: first, delayMinMs: 900, delayMaxMs: 900 }]);
  universe.runFor(10_000);
  expect(leaders()).toEqual([first]);
  expect(log.filter((line) => line.includes('elected'))).toHaveLength(1);
  universe.killThread(first);
  last.delete(first);
  universe.runFor(50);
  expect(leaders()).toHaveLength(1);
});

test('a leader that stalled past its lease first processes the reply that has arrived', () => {
  const { universe, log, leaders } = startCandidates(1);
  universe.runFor(500);
  universe.setFaults([{ from: 's', to: '*', delayMinMs: 200, delayMaxMs: 200 }]);
  for (let stall = 0; stall < 20; stall += 1) {
    universe.runFor(550);
    universe.pauseThread('m-0');
    universe.runFor(1_300);
    universe.resumeThread('m-0');
  }
  expect(log.filter((line) => line.includes('elected'))).toHaveLength(1);
  expect(leaders()).toEqual(['m-0']);
});

test('when the leader dies another one is elected as soon as its lease has ended', () => {
  const { universe, last, leaders } = startCandidates(3);
  universe.runFor(500);
  const [first = ''] = leaders();
  universe.killThread(first);
  last.delete(first);
  universe.runFor(1_400);
  expect(leaders()).toEqual([]);
  universe.runFor(700);
  expect(leaders()).toHaveLength(1);
});

test('when the thread of the leader dies another candidate is elected at once', () => {
  const { universe, last, leaders } = startCandidates(3, { areLinked: true });
  universe.runFor(500);
  for (let lives = 3; lives > 1; lives -= 1) {
    const [dead = ''] = leaders();
    universe.killThread(dead);
    last.delete(dead);
    universe.runFor(50);
    expect(leaders()).toHaveLength(1);
  }
});

test('a leader that is paused or cut off from the other candidates keeps its lease', () => {
  const { universe, log, leaders } = startCandidates(3, { areLinked: true });
  universe.runFor(500);
  const [leader = ''] = leaders();
  universe.pauseThread(leader);
  universe.runFor(1_000);
  universe.resumeThread(leader);
  universe.setFaults(['m-0', 'm-1', 'm-2'].map((other) => ({ from: leader, to: other, drop: 1 })));
  universe.runFor(60_000);
  expect(log.filter((line) => line.includes('elected'))).toEqual([`${leader} elected`]);
});

test('a leader that crashes and starts again takes over its own leadership at once', () => {
  const { universe, log } = startCandidates(1, { areLinked: true });
  universe.runFor(500);
  const host = must(universe.thread('m-0'), 'a living candidate').host;
  host.kill('m-0/c');
  host.start({ path: 'm-0/c', role: 'candidate', args: ['s/store'], incarnation: 2 });
  universe.thread('m-0')?.wake();
  universe.runFor(50);
  expect(log).toEqual(['m-0 elected', 'm-0 elected']);
});

test("a resigning leader is replaced at once, and the resignation completes with the store's reply", () => {
  const { universe, log, leaders, say } = startCandidates(2);
  universe.runFor(500);
  const [first = ''] = leaders();
  const other = first === 'm-0' ? 'm-1' : 'm-0';
  say(first, 'resign');
  universe.runFor(100);
  expect(log.slice(-3).toSorted()).toEqual(
    [`${first} deposed: resigned`, `${first} resigned`, `${other} elected`].toSorted(),
  );
  universe.runFor(60_000);
  expect(leaders()).toEqual([other]);
});

test('with an unresponsive store, a leader resigns after a timeout and a follower at once', () => {
  const { universe, log, leaders, say } = startCandidates(2);
  universe.runFor(500);
  const [first = ''] = leaders();
  const other = first === 'm-0' ? 'm-1' : 'm-0';
  universe.setFaults([{ from: '*', to: 's', drop: 1 }]);
  say(other, 'resign');
  say(first, 'resign');
  universe.runFor(5);
  expect(log.slice(-2).toSorted()).toEqual([`${first} deposed: resigned`, `${other} resigned`].toSorted());
  universe.runFor(1_100);
  expect(log.at(-1)).toBe(`${first} resigned`);
});

test('a leader whose write is rejected steps down, releases its lease and campaigns again', () => {
  const { universe, log, leaders, say } = startCandidates(1);
  universe.runFor(500);
  say('m-0', 'refused');
  universe.runFor(5);
  expect(leaders()).toEqual([]);
  universe.runFor(300);
  expect(log).toEqual(['m-0 elected', 'm-0 deposed: refused', 'm-0 elected']);
});

test('two candidates never lead at once, whichever link is cut or slow in either direction', () => {
  for (let seed = 1; seed <= 60; seed += 1) {
    const { universe, leaders, log } = startCandidates(3, { seed, areLinked: seed % 2 === 0 });
    for (let round = 0; round < 12; round += 1) {
      const victim = `m-${universe.random.integer(0, 2)}`;
      const fault = universe.random.integer(0, 3);
      if (fault === 3) universe.setFaults([{ from: '*', to: '*', delayMinMs: 0, delayMaxMs: 1_500 }]);
      if (fault === 0) universe.setFaults([{ from: victim, to: 's', drop: 1 }]);
      if (fault === 1) universe.setFaults([{ from: 's', to: victim, drop: 1 }]);
      const endMs = universe.nowMs + universe.random.integer(100, 4_000);
      while (universe.nowMs < endMs) {
        universe.step();
        if (leaders().length > 1) throw new Error(`seed ${seed}: ${leaders().join()}\n${log.join('\n')}`);
      }
      universe.setFaults([]);
    }
    universe.runFor(5_000);
    expect(leaders()).toHaveLength(1);
  }
});

test('a leader on an overloaded machine requests longer leases until it can keep one', () => {
  const { universe, log, leaders } = startCandidates(1);
  const stalls = (count) => {
    for (let stall = 0; stall < count; stall += 1) {
      universe.runFor(1_000);
      universe.pauseThread('m-0');
      universe.runFor(3_000);
      universe.resumeThread('m-0');
    }
  };
  stalls(10);
  const elections = log.filter((line) => line.includes('elected')).length;
  expect(elections).toBeGreaterThan(1);
  expect(elections).toBeLessThan(5);
  stalls(10);
  expect(log.filter((line) => line.includes('elected'))).toHaveLength(elections);
  expect(leaders()).toEqual(['m-0']);
});

test('a candidate pauses between its attempts while no replica runs, and is elected when one is back', () => {
  const { universe, leaders } = startCandidates(1);
  const host = must(universe.thread('s'), 'a store').host;
  host.kill('s/store');
  let messages = 0;
  universe.messages.listeners.add(() => (messages += 1));
  universe.runFor(10_000);
  expect(messages).toBeGreaterThan(100);
  expect(messages).toBeLessThan(300);
  host.start({ path: 's/store', role: 'store', args: null, incarnation: 2 });
  universe.thread('s')?.wake();
  universe.runFor(200);
  expect(leaders()).toEqual(['m-0']);
});
