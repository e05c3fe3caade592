/**
 * Invariants of simulated clusters: the built-in ones hold under faults. Each violation is found, together with the
 * data that is needed to repeat it.
 */
import { expect, test } from 'vitest';
import { Cluster, type Pod } from '../../../../src/index.ts';
import {
  builtInInvariants,
  eventually,
  keys$,
  leadsTo,
  never,
  type ObjectsSeen,
  objects$,
  watchInvariants,
} from '../../../../src/lab.ts';

const pod = (name: string): string => `
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec: { containers: [{ name: main, image: web:1 }] }
`;

test('the built-in invariants hold while leaders are killed', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 2, simulated: { seed: 11 } });
  const watch = watchInvariants(cluster, builtInInvariants(cluster));
  for (const name of ['a', 'b', 'c']) {
    const leader = await cluster.leader();
    await leader.kill();
    await cluster.apply(pod(name));
    await cluster.waitFor(`pod/${name}`, 'Ready');
    await leader.restart();
    await cluster.ready();
  }
  expect(await watch.violations()).toEqual([]);
});

test('a violated custom invariant names the item, and repeats with the same seed', async () => {
  const run = async (): Promise<unknown> => {
    await using cluster = await Cluster.start({ nodes: 1, simulated: { seed: 12 } });
    const isMany = ({ all }: ObjectsSeen<Pod>): boolean => all.size > 1;
    const watch = watchInvariants(cluster, { 'no second pod': never(objects$<Pod>(cluster, 'pods'), isMany) });
    await cluster.apply(pod('a'));
    expect(await Promise.race([cluster.sleep(100), watch.violations$.forEach(() => {})])).toBe(undefined);
    await cluster.apply(pod('b'));
    const [violation] = await watch.violations();
    expect(violation).toMatchObject({
      invariant: 'no second pod',
      seed: 12,
      item: { object: { metadata: { name: 'b' } } },
    });
    return violation?.text;
  };
  const text = await run();
  expect(text).toMatch(
    /^Invariant "no second pod" was violated by pod\/b \(written at revision \d+\) at [\d.]+ ms \(seed 12\)\.$/,
  );
  expect(await run()).toBe(text);
});

test('deadlines use the virtual clock', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 13 } });
  const changes$ = keys$(cluster, 'signal/');
  const watch = watchInvariants(cluster, {
    'it comes': eventually(changes$, ({ key }) => key === 'signal/on', { within: '1m' }),
    'it never comes': eventually(changes$, ({ key }) => key === 'signal/off', { within: '30s' }),
    'each question is answered': leadsTo(
      changes$,
      ({ value }) => value?.startsWith('question') ?? false,
      ({ value }, { value: request }) => value === request?.replace('question', 'answer'),
      { within: '10s' },
    ),
  });
  await cluster.store.put('signal/on', 'question 1');
  await cluster.store.put('signal/on', 'answer 1');
  await cluster.store.put('signal/on', 'question 2');
  await cluster.sleep(11_000);
  await cluster.store.put('signal/on', 'answer 2');
  const violations = await watch.violations();
  expect(violations.map(({ invariant, reason }) => `${invariant}: ${reason}`)).toEqual([
    'each question is answered: the expected item did not arrive within 10s',
    'it never comes: the expected item did not arrive within 30s',
  ]);
  expect(violations[0]).toMatchObject({ number: 3, item: { value: 'question 2' } });
});

test('a message is named by its ends, its operation and its number', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 14 } });
  const watch = watchInvariants(cluster, { silence: never(cluster.messages$, ({ to }) => to.endsWith('/store')) });
  await cluster.store.put('key', 'value');
  const [violation] = await watch.violations();
  expect(violation?.text).toMatch(
    /^Invariant "silence" was violated by a message from \S+ to master-0\/store: ask.* at [\d.]+ ms \(seed 14\)\.$/,
  );
});
