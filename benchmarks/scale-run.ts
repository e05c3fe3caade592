/** One cluster of the benchmark `scale`: `scale-run.ts FOLDER SCENARIO`. Prints each figure as a line of JSON. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { catchError, EMPTY, firstValueFrom, from, interval, mergeMap, startWith } from 'rxjs';
import type { KubernetesObject } from '../src/index.ts';
import type { KubeObject, ListMeta } from '../src/kubernetes/api/object-meta.ts';
import { resourceRequest } from '../src/kubernetes/client/api-client.ts';
import { poll } from '../src/lab/common/attempt.ts';
import { handOver } from '../src/lab/common/hand-over.ts';
import { processorMsOf } from './statistics.ts';

export interface ScaleScenario {
  readonly nodes: number;
  /** The cluster rests for this time, and is then measured for as long. */
  readonly idleSeconds?: number;
  /** The numbers of pods, one after another. */
  readonly pods?: readonly number[];
  /** The number of Deployments that share the pods. Default: 1. */
  readonly deployments?: number;
  readonly failsOver?: boolean;
}

const startMsMax = 60_000;
const podMsMax = 40;
/** The time in which the other controllers finish their lists. */
const listsMs = 15_000;
const handOverMs = 30_000;
const credentials = { type: 'component', user: 'benchmark', groups: ['system:masters'] } as const;

const [root = '', given = ''] = process.argv.slice(2);
const { idleSeconds, pods = [], deployments = 1, failsOver, ...options } = JSON.parse(given) as ScaleScenario;
const { Cluster }: typeof import('../src/index.ts') = await import(pathToFileURL(join(root, 'dist/index.js')).href);

function report(name: string, value: number, unit: string): void {
  process.stdout.write(`${JSON.stringify({ name, value, unit })}\n`);
}

function stopwatch(): () => number {
  const startMs = performance.now();
  return () => (performance.now() - startMs) / 1_000;
}

/** Returns the number of events that masters have sent in watches of pods. Informers list by a watch. */
async function podsSentBy(masters: readonly string[]): Promise<number> {
  const request = { type: 'nonResource', path: '/metrics', parameters: {}, accept: '', credentials } as const;
  let sent = 0;
  for (const master of masters) {
    const page = Buffer.from((await cluster.apiOf(master).send(request)).bytes).toString();
    sent += Number(/^apiserver_watch_events_total\{.*"(?:pods|Pod)".*\} (\d+)$/m.exec(page)?.[1]);
  }
  return sent;
}

/** Reads all objects of a resource in pages, as kubectl does, so that the client adds little to the peak memory. */
async function fieldOfAll(resource: string, fieldOf: (object: KubernetesObject) => unknown): Promise<unknown[]> {
  const values: unknown[] = [];
  for (let token: string | undefined = ''; token !== undefined;) {
    const parameters = { limit: '500', continue: token };
    const subject = { verb: 'list', resource: { group: '', version: 'v1', resource }, parameters } as const;
    const { bytes } = await cluster.api.send(resourceRequest(subject, { credentials, userAgent: 'benchmark' }));
    const page = JSON.parse(Buffer.from(bytes).toString()) as { metadata: ListMeta; items: KubernetesObject[] };
    values.push(...page.items.map(fieldOf));
    token = page.metadata.continue || undefined;
  }
  return values;
}

async function idle(seconds: number): Promise<void> {
  await cluster.sleep(seconds * 1_000);
  report('idle, processor', (await processorMsOf(() => cluster.sleep(seconds * 1_000))) / seconds / 10, '% of a core');
  report('idle, memory', process.memoryUsage.rss() / 1e6, 'MB');
}

function deploymentOf(name: string, replicas: number): KubeObject & { readonly spec: object } {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec };
}

async function scaleTo(count: number, former: number): Promise<void> {
  const names = Array.from({ length: deployments }, (_, index) => `web-${index}`);
  const replicas = count / deployments;
  const seconds = stopwatch();
  const bytes = process.memoryUsage.rss();
  const added = count - former;
  const processorMs = await processorMsOf(async () => {
    const timeoutMs = 30_000 + added * podMsMax;
    for (const name of names) await cluster.apply(deploymentOf(name, replicas));
    for (const name of names)
      await cluster.waitFor(`deployment/${name}`, ({ status }) => status?.readyReplicas === replicas, { timeoutMs });
  });
  const title = `pods ${former} to ${count}`;
  report(`${title}, started`, added / seconds(), '/s');
  report(`${title}, processor time of each`, processorMs / added, 'ms');
  report(`${title}, memory of each`, (process.memoryUsage.rss() - bytes) / added / 1_000, 'KB');
  report(`${title}, memory afterwards`, process.memoryUsage.rss() / 1e6, 'MB');
}

/** Kills the leader of the scheduler and the store, and looks at the cluster when the nodes' grace period is over. */
async function failOver(): Promise<void> {
  const uids = (): Promise<unknown[]> => fieldOfAll('pods', ({ metadata }) => metadata.uid);
  const before = await uids();
  const { scheduler } = (await cluster.status()).leaders;
  if (!(await poll(cluster, () => handOver(cluster, scheduler ?? ''), Boolean, handOverMs)))
    throw new Error(`${scheduler} has not become the leader of the store`);
  const { leaders } = await cluster.status();
  report(
    'failover, roles of the killed master',
    Object.values(leaders).filter((name) => name === leaders.scheduler).length,
    'of 3',
  );
  const survivors = cluster.masters().filter((name) => name !== leaders.scheduler);
  const sentBefore = await podsSentBy(survivors);
  const seconds = stopwatch();
  await cluster.kill(leaders.scheduler ?? '');
  // A write that is lost with the leader takes seconds to fail, so the next one does not wait for it.
  const write = (): Promise<unknown> =>
    cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'object-' } });
  const writes = interval(100).pipe(
    startWith(0),
    mergeMap(() => from(write()).pipe(catchError(() => EMPTY))),
  );
  await firstValueFrom(writes);
  report('failover, next write', seconds(), 's');
  const spec = { containers: [{ name: 'web', image: 'web' }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'next' }, spec });
  await cluster.waitFor('pod/next', (pod) => pod.spec?.nodeName !== undefined, { timeoutMs: 120_000 });
  report('failover, next scheduled pod', seconds(), 's');
  await cluster.sleep(listsMs);
  report('failover, lists of all pods', ((await podsSentBy(survivors)) - sentBefore) / before.length, '');
  const { nodeGraceMs, nodeMonitorMs } = cluster.inspection.options.timing;
  await cluster.sleep(Math.max(0, nodeGraceMs + nodeMonitorMs - listsMs));
  const after = new Set(await uids());
  const reasons = await fieldOfAll('events', (event) => event['reason']);
  report('failover, nodes that became NotReady', reasons.filter((reason) => reason === 'NodeNotReady').length, '');
  report('failover, replaced pods', before.filter((uid) => !after.has(uid)).length, '');
}

const startSeconds = stopwatch();
const giveUp = setTimeout(() => process.exit(1), startMsMax);
const cluster = await Cluster.start({ masters: 3, ...options });
clearTimeout(giveUp);
report('start', startSeconds(), 's');
if (idleSeconds !== undefined) await idle(idleSeconds);
for (const [index, count] of pods.entries()) await scaleTo(count, pods[index - 1] ?? 0);
if (failsOver === true) await failOver();
report('peak memory', (process.resourceUsage().maxRSS * 1_024) / 1e6, 'MB');
await cluster.stop();
process.exit(0);
