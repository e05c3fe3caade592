/** What pods in simulation can do with etcd's API. */
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { testPodEtcdView } from '../../../support/cases/pod-etcd-view.ts';

describe('etcd3 in a pod', () => testPodEtcdView({ simulated: { seed: 1 } }));

test('a promotion that the cluster has missed is noticed when it next looks at its masters', async () => {
  await using cluster = await Cluster.start({ masters: 2, learners: 1, kubernetes: false, simulated: { seed: 1 } });
  await cluster.store.put('key', 'value');
  await cluster.store.request({ type: 'memberPromote', replica: 2 as never }, 'members');
  expect(cluster.inspection.roster.voters()).toEqual(['master-0']);
  await cluster.addMaster({ learner: true });
  await cluster.sleep(2_000);
  expect(cluster.inspection.roster.voters()).toEqual(['master-0', 'master-1']);
});
