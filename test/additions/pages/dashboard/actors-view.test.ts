/** The part of the tree of actors that a dashboard shows. */
import { expect, test } from 'vitest';
import { actorsView } from '../../../../src/additions/pages/dashboard/core/actors-view.ts';
import { actorRowsMax } from '../../../../src/additions/pages/dashboard/core/limits.ts';
import { treeOf } from '../../../../src/cluster/reports/core/actor-tree.ts';

const tree = (paths: readonly string[]) =>
  treeOf(paths.map((path) => ({ path, thread: 'a', state: 'running', restarts: 0, mailbox: 0, deadLetters: 0 })));

test('a search keeps the ancestors of its matches, grouped by member', () => {
  const roots = tree([
    'balancer',
    'master-0/store',
    'master-0/controllers',
    'master-0/controllers/job',
    'master-0/controllers/node',
  ]);
  expect(actorsView(roots, '').members.map(({ name, actors }) => [name, actors.length])).toEqual([
    ['balancer', 1],
    ['master-0', 2],
  ]);
  expect(actorsView(roots, 'job')).toMatchObject({
    members: [{ actors: [{ path: 'master-0/controllers', children: [{ path: 'master-0/controllers/job' }] }] }],
    omitted: 0,
  });
});

test('actors beyond the limit are counted, and a search finds them', () => {
  const roots = tree(
    Array.from({ length: actorRowsMax }, (_, at) => [`node-${at}/kubelet`, `node-${at}/kubelet/web`]).flat(),
  );
  const { members, omitted } = actorsView(roots, '');
  expect([members.length, omitted]).toEqual([actorRowsMax / 2, actorRowsMax]);
  expect(actorsView(roots, 'node-999/').members).toMatchObject([{ name: 'node-999' }]);
});
