/** Watches of programs that were interrupted for so long that no server has the history of this time. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

interface Note {
  readonly metadata: { readonly name: string };
  readonly data: Record<string, string>;
}

const note = (name: string, text = 'old') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data: { text },
});

test('after a long gap, a watch emits what differs', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, controllers: [], simulated: { seed: 1 } });
  for (const name of ['stays', 'changes', 'goes', 'renewed']) await cluster.api.create(note(name));
  const events: string[] = [];
  const changes: string[] = [];
  const { name: other } =
    (await cluster.leader()).name === 'master-1' ? cluster.member('master-2') : cluster.member('master-1');
  const api = cluster.apiOf(other);
  api.watch('configmaps').subscribe(({ type, object, isAfterGap }) => {
    events.push(`${type} ${object.metadata.name ?? '-'}${isAfterGap ? ' after gap' : ''}`);
    // The objects belong to the program.
    object.metadata.name = 'scribble';
  });
  api.watch$<Note>('configmaps').subscribe((change) => {
    const old = change.type === 'updated' ? `${change.old.data['text']} > ` : '';
    changes.push(`${change.type} ${change.object.metadata.name} ${old}${change.object.data['text']}`);
  });
  await cluster.sleep(1_000);
  expect(events.splice(0)).toEqual(['ADDED changes', 'ADDED goes', 'ADDED renewed', 'ADDED stays', 'BOOKMARK -']);
  expect(changes.splice(0)).toEqual(['added changes old', 'added goes old', 'added renewed old', 'added stays old']);

  await cluster.disturb({ from: other, to: 'main', drop: 1 }, { from: 'main', to: other, drop: 1 });
  await cluster.api.patch('configmap/changes', { data: { text: 'new' } });
  await cluster.api.delete('configmap/goes');
  await cluster.api.delete('configmap/renewed');
  await cluster.api.create(note('renewed', 'again'));
  await cluster.api.create(note('comes'));
  // The servers keep the last 2,048 events, and all that are younger than 75 s.
  for (let n = 0; n < 2_100; n += 1) await cluster.api.patch('configmap/changes', { data: { text: `new ${n}` } });
  await cluster.sleep(80_000);
  await cluster.api.create(note('last'));
  await cluster.heal();
  await cluster.sleep(30_000);
  const missed = ['ADDED comes', 'ADDED last', 'ADDED renewed', 'DELETED goes', 'DELETED renewed', 'MODIFIED changes'];
  expect(events.splice(0).toSorted()).toEqual(missed.map((event) => `${event} after gap`));
  expect(changes.toSorted()).toEqual([
    'added comes old',
    'added last old',
    'added renewed again',
    'deleted goes old',
    'deleted renewed old',
    'updated changes old > new 2099',
  ]);
  await cluster.api.delete('configmap/last');
  await cluster.sleep(1_000);
  expect(events).toEqual(['DELETED last']);
});

test('a watch with a wrong selector fails instead of waiting forever', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, controllers: [], simulated: { seed: 1 } });
  const failed = (selection: object): Promise<unknown> =>
    new Promise((resolve) => void cluster.api.watch('pods', selection).subscribe({ error: resolve }));
  const failures = [failed({ selector: 'a in (' }), failed({ fieldSelector: 'spec.color=red' })];
  await cluster.sleep(1_000);
  for (const failure of failures) expect(await failure).toMatchObject({ name: 'StatusError', status: { code: 400 } });
});
