/** A ReplicationController manages its pods like a ReplicaSet, with a selector of plain labels. */
import { expect, test } from 'vitest';
import { replicationControllerController } from '../../../src/control-plane/controllers/replicationcontroller/controller.ts';
import type { ReplicationController } from '../../../src/kubernetes/kinds/replicationcontroller/strategy.ts';
import { caches, context, pod, statusOf, told } from './builders.ts';

const labels = { app: 'web' };
const controller: ReplicationController = {
  apiVersion: 'v1',
  kind: 'ReplicationController',
  metadata: { name: 'web', namespace: 'default', uid: 'rc', generation: 1, resourceVersion: '1' },
  spec: {
    replicas: 2,
    selector: labels,
    template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'a' }] } },
  },
};

test('adopts matching pods, creates missing ones and updates the status', () => {
  const known = caches(replicationControllerController, {
    replicaSets: [controller],
    pods: [pod('stray', { isReady: true })],
  });
  const observed = replicationControllerController.observe('default/web', known);
  if (observed === null) throw new Error('nothing observed');
  const plan = replicationControllerController.reconcile(observed, context());
  expect(told(plan)).toEqual([['patch pods stray', 'update replicationcontrollers/status web', 'create pods web-']]);
  expect(statusOf(plan)).toMatchObject({ replicas: 1, readyReplicas: 1 });
});

test('is reconciled for its own pods and adoptable ones', () => {
  const known = caches(replicationControllerController, { replicaSets: [controller] });
  const keys = (object: ReturnType<typeof pod>): readonly string[] =>
    replicationControllerController.keys({ cache: 'pods', old: null, object }, known);
  expect(keys(pod('a', { owner: controller }))).toEqual(['default/web']);
  expect(keys(pod('a'))).toEqual(['default/web']);
  expect(keys(pod('a', { metadata: { labels: {} } }))).toEqual([]);
});
