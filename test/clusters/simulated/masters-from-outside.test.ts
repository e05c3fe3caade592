import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const bare = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;
const identities = { namespace: 'kube-system', selector: 'apiserver.kubernetes.io/identity=kube-apiserver' };

async function leasesByHost(cluster: Cluster) {
  const leases = await cluster.api.list('leases', identities);
  return Object.fromEntries(leases.map((lease) => [lease.metadata.labels?.['kubernetes.io/hostname'], lease]));
}

test('an API server renews its identity Lease, has a new identity after a restart, and deletes expired ones', async () => {
  await using cluster = await Cluster.start(bare);
  const before = await leasesByHost(cluster);
  expect(Object.keys(before).toSorted()).toEqual(cluster.masters());
  expect(before['master-0'].metadata.name).toMatch(/^apiserver-[a-z2-7]{26}$/);
  await cluster.restart('master-1');
  await cluster.kill('master-2');
  const expired = { spec: { leaseDurationSeconds: 1 } };
  await cluster.api.patch(`lease/${before['master-2'].metadata.name}`, expired, { namespace: 'kube-system' });
  await cluster.sleep(12_000);
  const after = await leasesByHost(cluster);
  expect(after['master-0'].spec.renewTime > before['master-0'].spec.renewTime).toBe(true);
  expect(after['master-0'].spec.holderIdentity).toBe(before['master-0'].spec.holderIdentity);
  expect(after['master-1'].metadata.uid).toBe(before['master-1'].metadata.uid);
  expect(after['master-1'].spec.holderIdentity).not.toBe(before['master-1'].spec.holderIdentity);
  expect(after['master-2']).toBeUndefined();
});

test.each(['fast', 'kubernetes'] as const)('a new leader records an event about its Lease: %s', async (profile) => {
  await using cluster = await Cluster.start({ ...bare, scheduler: {}, profile, timing: { roleLeaseSeconds: 1 } });
  const leaders: string[] = [];
  for (const isLast of [false, true]) {
    await cluster.sleep(2_500);
    leaders.push((await cluster.status()).leaders.scheduler ?? '');
    if (!isLast) await cluster.kill(`${leaders[0]}/scheduler`);
  }
  const events = await cluster.api.list('events', { namespace: 'kube-system' });
  expect(events.filter((event) => event['involvedObject'].name === 'kube-scheduler')).toMatchObject(
    leaders.map((leader) => ({
      reason: 'LeaderElection',
      message: expect.stringMatching(`^${leader}${profile === 'fast' ? '' : '_[0-9a-f-]{36}'} became leader$`),
    })),
  );
});

test.each(['isolate', 'pause'] as const)('clients learn of %s only from their requests', async (fault) => {
  await using cluster = await Cluster.start(bare);
  await cluster[fault]('master-0');
  const asked: string[] = [];
  cluster.inspection.onAsk((to) => () => void asked.push(to));
  await Promise.all([cluster.store.get('a'), cluster.api.list('configmaps')]);
  for (const part of ['store', 'apiserver']) {
    const own = asked.filter((path) => path.endsWith(part));
    expect(own[0]).toBe(`master-0/${part}`);
    expect(own.at(-1)).not.toBe(own[0]);
  }
});
