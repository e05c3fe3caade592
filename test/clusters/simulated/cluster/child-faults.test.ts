/** Faults of the children of spawned actors: docs/reference/faults.md, "Single actors". */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { actorAt } from '../../../support/actor-tree.ts';
import rooms from './rooms-actor.ts';

const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;

/** Starts `chat` on a shared thread, with the child `near` beside it and `far` on another thread. */
async function startChat() {
  const cluster = await Cluster.start(bare);
  const chat = await cluster.spawn('chat', rooms, { thread: 'pool' });
  await chat.ask('open', { name: 'near' });
  await chat.ask('open', { name: 'far', thread: 'other' });
  const answers = (name: string) =>
    chat.ask('count', name).then(
      () => true,
      () => false,
    );
  return { cluster, chat, answers, [Symbol.asyncDispose]: () => cluster.stop() };
}

test.each([
  ['near', 'far'],
  ['far', 'near'],
])('the child %s takes each fault alone', async (hit, spared) => {
  await using started = await startChat();
  const { cluster, answers } = started;
  const path = `chat/${hit}`;
  const faults = [
    ['killed', () => cluster.kill(path), () => cluster.restart(path)],
    ['paused', () => cluster.pause(path), () => cluster.resume(path)],
    ['slowed', () => cluster.slow(path, { runMs: 1, ofMs: 600_000 }), () => cluster.resume(path)],
    ['running', () => cluster.isolate(path), () => cluster.heal()],
  ] as const;
  for (const [state, begin, end] of faults) {
    await begin();
    expect([(await actorAt(cluster, path))?.state, await answers(hit), await answers(spared)]).toEqual([
      state,
      false,
      true,
    ]);
    await end();
    expect(await answers(hit)).toBe(true);
  }
  expect((await actorAt(cluster, 'chat'))?.restarts).toBe(0);
  expect((await actorAt(cluster, path))?.restarts).toBe(1);
});

test('a plan chooses among the children that run, in the same way for the same seed', async () => {
  const steps = [
    { kill: 'random child', for: '10ms', times: 8, every: '100ms' },
    { at: '1s', pause: 'every child', for: '10ms' },
    { at: '2s', isolate: 'actor chat/far', for: '10ms' },
  ];
  const run = async () => {
    await using started = await startChat();
    return (await started.cluster.faults.run({ steps })).faults.map(({ targets }) => targets.join(' '));
  };
  const targets = await run();
  expect(new Set(targets.slice(0, 8))).toEqual(new Set(['chat/near', 'chat/far']));
  expect(targets.slice(8)).toEqual(['chat/far chat/near', 'chat/far']);
  expect(await run()).toEqual(targets);
});

test('the thread of a child outlives the last spawned actor on it, and ends after the child, also in a fork', async () => {
  await using started = await startChat();
  const { cluster, answers } = started;
  await (await cluster.spawn('guest', rooms, { thread: 'other' })).stop();
  expect([await answers('far'), (await actorAt(cluster, 'chat/far'))?.restarts]).toEqual([true, 0]);
  await cluster.kill('chat');
  await using fork = await cluster.fork();
  for (const each of [cluster, fork]) {
    expect(each.inspection.universe?.thread('thread.other')).toBeDefined();
    await each.sleep(16_000);
    expect(each.inspection.universe?.thread('thread.other')).toBeUndefined();
  }
});
