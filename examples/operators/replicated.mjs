/**
 * An operator that runs as several replicas, which elect their leader with a Lease. The leader copies the data of each
 * ConfigMap with the label `type=site` into a Secret. A leader that cannot renew its Lease in time ends. With the
 * argument `--keep-working` it has a common mistake: it only logs the loss, and its informer goes on.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { CoordinationV1Api, CoreV1Api, KubeConfig, makeInformer, V1MicroTime } from '@kubernetes/client-node';

const { values } = parseArgs({
  options: { 'keep-working': { type: 'boolean' }, 'lease-seconds': { type: 'string', default: '3' } },
});
const leaseDurationSeconds = Number(values['lease-seconds']);
const renewDeadlineMs = (leaseDurationSeconds * 1000 * 2) / 3;
const retryMs = 200;
const config = new KubeConfig();
config.loadFromDefault();
const core = config.makeApiClient(CoreV1Api);
const leases = config.makeApiClient(CoordinationV1Api);
const namespace = 'default';
const identity = randomUUID();
/** The version of the Lease that was seen last, and since when. The clocks of other replicas cannot be trusted. */
let seen = { version: '', sinceMs: 0 };

/** Takes or renews the Lease, and resolves with whether this replica holds it. */
async function tryLease(name = 'sites') {
  const spec = { holderIdentity: identity, leaseDurationSeconds, renewTime: new V1MicroTime() };
  const lease = await leases.readNamespacedLease({ namespace, name }).catch((error) => {
    if (error.code !== 404) throw error;
  });
  if (lease === undefined) {
    await leases.createNamespacedLease({ namespace, body: { metadata: { name }, spec } });
    return true;
  }
  const { resourceVersion } = lease.metadata;
  if (resourceVersion !== seen.version) seen = { version: resourceVersion, sinceMs: performance.now() };
  const isExpired = performance.now() - seen.sinceMs > lease.spec.leaseDurationSeconds * 1000;
  if (lease.spec.holderIdentity !== identity && !isExpired) return false;
  await leases.replaceNamespacedLease({ namespace, name, body: { metadata: { name, resourceVersion }, spec } });
  return true;
}

async function reconcile({ metadata: { name }, data }) {
  const body = { metadata: { name }, stringData: data };
  await core.replaceNamespacedSecret({ namespace, name, body }).catch((error) => {
    if (error.code !== 404) throw error;
    return core.createNamespacedSecret({ namespace, body });
  });
}

function startWorking() {
  const labelSelector = 'type=site';
  const list = () => core.listNamespacedConfigMap({ namespace, labelSelector });
  const informer = makeInformer(config, `/api/v1/namespaces/${namespace}/configmaps`, list, labelSelector);
  let queue = Promise.resolve();
  const later = (site) => {
    queue = queue
      .then(() => reconcile(informer.get(site.metadata.name, namespace) ?? site))
      .catch(() => void setTimeout(later, retryMs, site));
  };
  informer.on('add', later);
  informer.on('update', later);
  informer.on('error', () => setTimeout(() => informer.start(), retryMs));
  void informer.start();
}

function lost() {
  console.error('leader election lost');
  if (!values['keep-working']) process.exit(1);
}

let deadline;
for (;;) {
  const begunMs = performance.now();
  if (await tryLease().catch(() => false)) {
    if (deadline === undefined) startWorking();
    clearTimeout(deadline);
    deadline = setTimeout(lost, begunMs + renewDeadlineMs - performance.now());
  }
  await sleep(retryMs);
}
