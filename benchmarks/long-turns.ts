/**
 * Measures how long the thread of a master does nothing else while it works on something large. A probe asks the store
 * for its status all the time, and the figure is its longest wait. The sizes are ten times the usual ones.
 *
 * The probe shares its thread with the client that reads the large answer, and it also waits for the start of a new
 * master. So a note tells the most CPU time that the first master itself had during one probe.
 */

import { get } from 'node:https';
import type { Worker } from 'node:worker_threads';
import { Cluster } from '../src/index.ts';
import { definition, fields } from './large-objects.ts';
import type { Figure } from './statistics.ts';
import { followWorkers } from './threads.ts';

const definitions = 200;
const objects = 10_000;
const rules = 1_000;
const protobuf = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';
const table = 'application/json;as=Table;v=v1;g=meta.k8s.io';

async function repeat(count: number, run: (index: number) => Promise<unknown>): Promise<void> {
  for (let done = 0; done < count; done += 10) {
    await Promise.all(Array.from({ length: 10 }, (_, index) => run(done + index)));
  }
}

function read({ access }: Cluster, path: string, accept = 'application/json'): Promise<void> {
  const headers = { accept, authorization: `Bearer ${access.token}` };
  return new Promise((resolve, reject) => {
    get(access.url + path, { ca: access.authority, headers }, (response) => {
      if (response.statusCode !== 200) reject(new Error(`${path} answers ${response.statusCode}`));
      response.on('end', resolve).resume();
    }).on('error', reject);
  });
}

/** A wait counts at most with the CPU time that the process had in it, so that other programs do not add to it. */
async function longestWait(
  cluster: Cluster,
  master: Worker | undefined,
  name: string,
  work: () => Promise<unknown>,
): Promise<Figure> {
  const state = { isWorking: true };
  const done = work().finally(() => {
    state.isWorking = false;
  });
  let longestMs = 0;
  let ownMs = 0;
  while (state.isWorking) {
    const ownBeforeMs = await processorMsOfThread(master);
    const startMs = performance.now();
    const before = process.cpuUsage();
    await cluster.storeStatuses();
    const { user, system } = process.cpuUsage(before);
    longestMs = Math.max(longestMs, Math.min(performance.now() - startMs, (user + system) / 1_000));
    ownMs = Math.max(ownMs, (await processorMsOfThread(master)) - ownBeforeMs);
    await cluster.sleep(2);
  }
  await done;
  return { name, value: longestMs, unit: 'ms', ...(ownMs > 0 ? { note: `${ownMs.toFixed(0)} ms of the master` } : {}) };
}

async function processorMsOfThread(worker: Worker | undefined): Promise<number> {
  const { user = 0, system = 0 } = (await worker?.cpuUsage()) ?? {};
  return (user + system) / 1_000;
}

export async function benchLongTurns(): Promise<Figure[]> {
  const workers = followWorkers();
  const store = { historyMs: 3_600_000, snapshotEveryBytes: 2 ** 40, snapshotEveryEntries: 2 ** 40 };
  await using cluster = await Cluster.start({
    nodes: 0,
    controllers: [],
    scheduler: false,
    threadsPerMaster: 1,
    store,
  });
  const { api } = cluster;
  const described = fields(400, () => ({ type: 'string', description: 'What this field is for. '.repeat(6) }));
  const ruled = fields(rules, (index) => ({
    type: 'integer',
    'x-kubernetes-validations': [{ rule: `self >= 0 && self <= ${index} + 100` }],
  }));
  const payload = 'x'.repeat(1_000);
  await repeat(definitions, (index) => api.create(definition(`g${index}.example.com`, described)));
  await repeat(objects, async (index) => {
    const metadata = { name: `object-${index}` };
    await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { payload } });
    await api.create({ apiVersion: 'g0.example.com/v1', kind: 'Thing', metadata, spec: { field1: payload } });
  });
  const works: Readonly<Record<string, () => Promise<unknown>>> = {
    [`OpenAPI v2 of ${definitions} CRDs`]: () => read(cluster, '/openapi/v2'),
    'the same as protobuf': () => read(cluster, '/openapi/v2', protobuf),
    'the index of OpenAPI v3': () => read(cluster, '/openapi/v3'),
    [`a list of ${objects} ConfigMaps`]: () => read(cluster, '/api/v1/configmaps'),
    'the same as a table': () => read(cluster, '/api/v1/configmaps', table),
    [`a list of ${objects} custom objects`]: () => read(cluster, '/apis/g0.example.com/v1/things'),
    [`a CRD with ${rules} rules, and its first object`]: async () => {
      await api.create(definition('rules.example.com', ruled));
      await api.create({ apiVersion: 'rules.example.com/v1', kind: 'Thing', metadata: { name: 'a' }, spec: {} });
    },
    'a compaction of the history': () => cluster.faults.run({ steps: [{ compact: 'history' }] }),
    'a new master gets a snapshot': () => cluster.addMaster({ learner: true }),
  };
  const master = [...workers].find(({ threadName }) => threadName?.startsWith('master-0'));
  const figures: Figure[] = [];
  for (const [name, work] of Object.entries(works)) figures.push(await longestWait(cluster, master, name, work));
  return figures;
}
