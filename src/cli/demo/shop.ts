/** The shop of the demo: Deployments in the namespace `shop`, and a Service for its page. */

import { readFile } from 'node:fs/promises';
import { distinct, filter, map, type Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { Customer, untilOpen } from './customer.ts';

export interface ShopOptions {
  /** How the pods run. */
  readonly runtime: 'worker' | 'containers';
  readonly manifest: URL;
  readonly print: (line: string) => void;
}

export interface Shop {
  readonly url: string;
  readonly customer: Customer;
}

type PodEvent = AnyObject & { readonly type?: string; readonly reason?: string; readonly message?: string };

export interface PodFacts {
  readonly name: string;
  readonly uid: string;
  readonly restarts: number;
}

export const namespace = 'shop';
/** The number of frontend pods after the shop was scaled. */
export const replicasAfter = 3;
/** Images from docker.io can take minutes. */
const maxWaitMs = { worker: 60_000, containers: 900_000 } as const;
/** The reasons of events that tell why a pod does not start. */
const troubles: ReadonlySet<string> = new Set(['Failed', 'BackOff', 'FailedCreatePodSandBox', 'FailedMount']);

/** Applies the manifest, and resolves with a string about it when all pods of the shop are ready. */
export async function startShop(cluster: Cluster, { manifest, runtime, print }: ShopOptions): Promise<string> {
  const startedMs = cluster.nowMs();
  const text = await readFile(manifest, 'utf8');
  const applied = await cluster.apply(text.replaceAll('runtimeClassName: worker', `runtimeClassName: ${runtime}`));
  const namesOf = (kind: string): string[] =>
    applied.filter(({ object }) => object.kind === kind).map(({ object }) => object.metadata.name ?? '');
  const deployments = namesOf('Deployment');
  const sets = namesOf('StatefulSet');
  const waitOptions = { namespace, timeoutMs: maxWaitMs[runtime] };
  const telling = printPodWarnings(cluster, print);
  try {
    await Promise.all([
      ...deployments.map((name) => cluster.waitFor(`deployment/${name}`, 'Available', waitOptions)),
      ...sets.map((name) => cluster.waitFor(`pod/${name}-0`, 'Ready', waitOptions)),
    ]);
  } finally {
    telling.unsubscribe();
  }
  const names = [...deployments, ...sets].join(', ');
  return `applied ${applied.length} objects; ${names} were available after ${(cluster.nowMs() - startedMs).toFixed(0)} ms`;
}

/** Publishes the page of the shop, and lets a customer in. */
export async function openShop(cluster: Cluster): Promise<Shop> {
  const { address, port } = await cluster.publish('frontend', { namespace });
  const url = `http://${address}:${port}`;
  await untilOpen(url);
  return { url, customer: new Customer(url) };
}

/** Updates the shop to a new version. */
export async function renewShop(cluster: Cluster): Promise<void> {
  const env = [{ name: 'VERSION', value: '2' }];
  const template = { spec: { containers: [{ name: 'frontend', env }] } };
  await cluster.api.patch('deployment/frontend', { spec: { template } }, { namespace, type: 'strategic' });
  await cluster.waitFor('deployment/frontend', isRolledOut, { namespace });
}

export async function podsOf(cluster: Cluster): Promise<PodFacts[]> {
  const pods = await cluster.api.list('pods', { namespace });
  return pods.map(({ metadata, ...pod }) => {
    const { containerStatuses = [] } =
      (pod as { status?: { containerStatuses?: { restartCount: number }[] } }).status ?? {};
    const restarts = containerStatuses.reduce((sum, { restartCount }) => sum + restartCount, 0);
    return { name: metadata.name ?? '', uid: metadata.uid ?? '', restarts };
  });
}

/** Returns the pods that are gone, were replaced or were restarted. */
export function disturbedPods(before: readonly PodFacts[], after: readonly PodFacts[]): string[] {
  return before
    .filter((pod) => !after.some(({ uid, restarts }) => uid === pod.uid && restarts === pod.restarts))
    .map(({ name }) => name);
}

export function isScaled(object: AnyObject): boolean {
  const { status } = object as { status?: { readyReplicas?: number; observedGeneration?: number } };
  return (
    status?.readyReplicas === replicasAfter && (status.observedGeneration ?? 0) >= (object.metadata.generation ?? 0)
  );
}

/** True if all pods are new and the old ones are gone. */
function isRolledOut(object: AnyObject): boolean {
  const { status } = object as { status?: { replicas?: number; updatedReplicas?: number } };
  return isScaled(object) && status?.updatedReplicas === replicasAfter && status.replicas === replicasAfter;
}

/** Prints why pods do not start, once for each reason. */
function printPodWarnings(cluster: Cluster, print: (line: string) => void): Subscription {
  const messages$ = cluster.api.watch<PodEvent>('events', { namespace }).pipe(
    filter(({ object }) => object.type === 'Warning' && troubles.has(object.reason ?? '')),
    map(({ object }) => object.message ?? ''),
    // The reason has an event of its own.
    filter((message) => !/^Error: (ErrImagePull|ImagePullBackOff)$/.test(message)),
    distinct(),
  );
  return messages$.subscribe({ next: print, error: () => {} });
}
