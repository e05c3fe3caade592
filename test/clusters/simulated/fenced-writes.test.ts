/** The fenced writes of an actor, while their requests or replies are late or lost. */
import { expect, test } from 'vitest';
import { Cluster, textOf } from '../../../src/index.ts';

const masters = ['master-0', 'master-1', 'master-2'];
const faults = {
  'paused master': (master) => [{ pause: master, for: '1400ms' }],
  'slow request': (master) => [{ delay: 'actor writer', to: master, by: '1400ms', oneWay: true, for: '500ms' }],
  'lost replies': () => masters.map((from) => ({ drop: from, chance: 1, to: 'actor writer', oneWay: true, for: '3s' })),
};

test.each(Object.keys(faults).flatMap((fault) => ['lock$', 'leadership$'].map((call) => [fault, call])))(
  'with a %s, each write under %s is applied at most once, and as its outcome says',
  async (fault, call) => {
    await using cluster = await Cluster.start({
      masters: 3,
      nodes: 0,
      controllers: [],
      scheduler: false,
      simulated: { seed: 1 },
    });
    const actor = await cluster.spawn('writer', new URL('./fenced-writer.ts', import.meta.url), { args: call });
    const history = [];
    cluster.store.watch('key', 1).subscribe(({ keyValue }) => history.push(textOf(keyValue)));
    for (const master of masters) {
      await cluster.sleep(5_000);
      history.length = 0;
      const plan = cluster.faults.run({ steps: faults[fault](master) });
      await cluster.sleep(5);
      const outcomes = await actor.ask('write', ['1', '2'], { timeoutMs: 60_000 });
      await plan;
      await cluster.sleep(5_000);
      const sent = ['1', '2'].filter((_, index) => outcomes[index] !== 'refused');
      expect(history).toEqual(sent);
    }
  },
);
