/** An actor learns nothing of another one's death while the two are partitioned, and everything after the heal. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const module = new URL('messenger.ts', import.meta.url);
const layouts = [
  { a: {}, b: { thread: 'pool' }, dies: 'thread.pool' },
  { a: { thread: 'other' }, b: { thread: 'pool' }, dies: 'thread.pool' },
  { a: { thread: 'other' }, b: {}, dies: 'b' },
  { a: {}, b: {}, dies: 'b' },
];
const call = { to: 'b', text: 'reply', afterMs: 60_000 };

test.for(layouts.flatMap((layout) => [false, true].map((restarts) => ({ restarts, ...layout }))))(
  '%j',
  async ({ dies, restarts, ...options }) => {
    await using cluster = await Cluster.start({ kubernetes: false, masters: 1, simulated: { seed: 1 } });
    const a = await cluster.spawn('a', module, options.a);
    const witness = await cluster.spawn('witness', module, options.a);
    await cluster.spawn('b', module, options.b);
    const notes = async (actor, waitMs: number) => {
      await cluster.sleep(waitMs);
      return (await actor.ask('take')).filter((note) => note !== 'unresponsive');
    };
    for (const actor of [a, witness]) await actor.ask('watch', 'b');
    a.tell('call', call);
    a.tell('follow', 'b');
    expect(await notes(a, 50)).toEqual(['running', 'item']);

    const partition = cluster.faults.run({ steps: [{ partition: ['actor a', 'actor b'], for: '2s' }] });
    await cluster.sleep(50);
    await cluster.kill(dies);
    await cluster.sleep(50);
    a.tell('call', call);
    a.tell('follow', 'b');
    if (restarts) await cluster.restart(dies);
    expect(await notes(a, 1_000)).toEqual([]);
    expect(await notes(witness, 0)).toContain('terminated');

    await partition;
    const after = await notes(a, 1_500);
    const statuses = after.filter((note) => ['running', 'restarting', 'terminated'].includes(note));
    expect(statuses).toEqual(restarts ? [expect.not.stringMatching('running'), 'running'] : ['terminated']);
    expect(after).toEqual(expect.arrayContaining(['peerFailed', 'stream failed']));
    if (dies === 'thread.pool' && !restarts) expect(after).toContain('noSuchActor');
  },
);
