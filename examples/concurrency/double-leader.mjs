// Leader election with a Lease, written for a real cluster: with @kubernetes/client-node, timers and dates. The leader
// believes in its last renewal until the next one fails, so after a pause it works beside its successor.
//
//   npx threemaster lab fuzz examples/concurrency/double-leader.mjs --failures 1
import { CoordinationV1Api, CoreV1Api, KubeConfig, V1MicroTime } from '@kubernetes/client-node';
import { clientNodeConfig, never, objects$ } from 'threemaster/lab';

const leaseKey = { namespace: 'default', name: 'leader' };
const leaseDurationSeconds = 15;

/** Resolves with the term in which this candidate leads, or with null. */
async function renew(leases, identity) {
  const spec = { holderIdentity: identity, leaseDurationSeconds, renewTime: new V1MicroTime(), leaseTransitions: 1 };
  const lease = await leases
    .readNamespacedLease(leaseKey)
    .catch((error) => (error.code === 404 ? null : Promise.reject(error)));
  if (lease === null) {
    await leases.createNamespacedLease({ ...leaseKey, body: { metadata: leaseKey, spec } });
    return 1;
  }
  const isOwn = lease.spec.holderIdentity === identity;
  if (!isOwn && Date.now() < new Date(lease.spec.renewTime).getTime() + leaseDurationSeconds * 1_000) return null;
  const leaseTransitions = lease.spec.leaseTransitions + (isOwn ? 0 : 1);
  await leases.replaceNamespacedLease({ ...leaseKey, body: { ...lease, spec: { ...spec, leaseTransitions } } });
  return leaseTransitions;
}

async function candidate({ cluster, client, signal }) {
  const config = clientNodeConfig(cluster, KubeConfig);
  const [leases, core] = [config.makeApiClient(CoordinationV1Api), config.makeApiClient(CoreV1Api)];
  let term = null;
  const electing = setInterval(async () => {
    term = await renew(leases, `candidate-${client}`).catch(() => null);
  }, 2_000);
  const working = setInterval(async () => {
    const body = { metadata: { generateName: 'work-' }, data: { term: String(term) } };
    if (term !== null) await core.createNamespacedConfigMap({ namespace: 'default', body });
  }, 1_000);
  await new Promise((resolve) => signal.addEventListener('abort', resolve));
  for (const timer of [electing, working]) clearInterval(timer);
}

function invariants(cluster) {
  let newest = 0;
  const isOfFormerLeader = ({ object }) => {
    const term = Number(object.data?.term ?? newest);
    newest = Math.max(newest, term);
    return term < newest;
  };
  return { 'one leader works at a time': never(objects$(cluster, 'configmaps'), isOfFormerLeader) };
}

export default {
  masters: 3,
  nodes: 0,
  controllers: [],
  scheduler: false,
  seconds: 60,
  workloads: [{ run: candidate, clients: 2 }],
  invariants,
};
