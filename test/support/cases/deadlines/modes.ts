/** Makes every call of the table in a healthy cluster of one kind. A call must work, or say what it needs. */
import type { Cluster, ClusterOptions } from '../../../../src/index.ts';
import { rows, rowsOnThreads } from './calls.ts';
import { prepare, start } from './run.ts';

const needsKubernetes =
  /^(ApiClient|ClusterWebhooks|ClusterExtensions|Published|Dashboard|Access)\.|^Cluster\.(apply|why|podLog|exec|waitFor|waitForDeleted|settled|addNode|removeNode|pushImage|publish|dashboard|kubeconfigFor)$/;

/** These rows wait for something that never happens. */
const unfulfilled = /^(Cluster\.(waitFor|waitForDeleted|settled)|SpawnedActor\.ask)$/;

/** These calls take away what others need, so they come last, in this order. */
const last = 'removeNode addMaster removeMaster waitForNewLeader recover ready stop'
  .split(' ')
  .map((name) => `Cluster.${name}`);

/** What must have happened for a call to succeed. */
const preconditions: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  async 'Cluster.waitForNewLeader'(cluster) {
    const leader = await cluster.leader();
    await leader.kill();
    return { leader };
  },
  'Cluster.recover': async (cluster) => (await cluster.leader()).kill(),
};

/** Returns the error that a call must have, or null if it must work. */
function expectedError(name: string, { kubernetes = true, simulated }: ClusterOptions): RegExp | null {
  if (!kubernetes && needsKubernetes.test(name)) return /^ClusterOptionsError: .*needs Kubernetes/;
  if (simulated && name === 'Cluster.pushImage') return /^ClusterOptionsError: .*names no registry/;
  if (simulated && name in rowsOnThreads && name !== 'Cluster.saveSnapshot') return /^ClusterOptionsError: .*simulated/;
  if (!simulated && name === 'Cluster.fork') return /^ForkError: .*simulated/;
  if (name === 'Cluster.podLog') return /^StatusError: .*does not have a host/;
  if (name === 'Cluster.exec') return /^StatusError: .*is not running/;
  if (name === 'ApiClient.referenceOf') return /^StatusError: .*widgets/;
  return unfulfilled.test(name) ? /Timed out after/ : null;
}

/** Resolves with a line for each call that ends otherwise, and for each crash on threads. */
export async function violationsOfMode(options: ClusterOptions, folder: string): Promise<string[]> {
  const all = { ...rowsOnThreads, ...rows };
  const names = [...Object.keys(all).filter((name) => !last.includes(name)), ...last];
  await using cluster = await start({ options: { nodes: options.kubernetes === false ? 0 : 1, ...options } });
  const given = { ...(await prepare(cluster)), folder };
  const found: string[] = [];
  // A subscription would let virtual time run while a call waits for a file.
  if (!options.simulated)
    cluster.events$.subscribe((event) => /crashed/i.test(event.type) && found.push(JSON.stringify(event)));
  for (const name of names) {
    const call = async (): Promise<unknown> => {
      const own = { ...given, ...(await preconditions[name]?.(cluster)), ...(await all[name].prepare?.(given)) };
      return all[name].call(own, unfulfilled.test(name) ? { timeoutMs: 100 } : {});
    };
    const outcome = await call().then(() => 'resolved', String);
    if (!(expectedError(name, options) ?? /^resolved$/).test(outcome)) found.push(`${name}: ${outcome}`);
  }
  return found;
}
