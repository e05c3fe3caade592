/** The loads of `api-peer`: fixed numbers of requests for ConfigMaps of 1 KB, for any Kubernetes API server. */
import { json } from 'node:stream/consumers';
import { ApiClient } from './api-client.ts';
import { type Load, type LoadResult, type Server, sendLoad } from './h2load.ts';

export interface Row extends LoadResult {
  readonly operation: 'first creates' | 'later creates' | 'get' | 'patch' | 'list' | 'delete';
  readonly connections: number;
}

const many = 16;
export const connectionCounts = [1, many] as const;
/** The size of such a ConfigMap in a response. */
export const objectBytes = 1_300;

const firstCreates = 500;
/** These are not measured. With the first creates, they are the objects of a list. */
const listedCreates = 500;
const warmUpCreates = 2_000;
const warmUpGets = 5_000;

/** The numbers of requests with one connection. With many, there are twice as many. */
const requests = { create: 500, get: 2_500, patch: 400, list: 16, delete: 400 } as const;

const configMap = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  // h2load sends the same body each time.
  metadata: { generateName: 'map-', labels: { app: 'load' } },
  data: { payload: 'x'.repeat(800) },
};

const firstMaps = '/api/v1/namespaces/first/configmaps';
const laterMaps = '/api/v1/namespaces/later/configmaps';

/** Measures the first creates of a server that has just started. */
export async function measureFirstCreates(server: Server, connections: number): Promise<Row> {
  await createNamespace(server, 'first');
  const result = await sendLoad(server, creates(firstMaps, firstCreates, connections));
  return { operation: 'first creates', connections, ...result };
}

/** Warms up a server that has had its first creates, and measures the other operations. */
export async function measureLaterRequests(server: Server): Promise<Row[]> {
  await createNamespace(server, 'later');
  await sendLoad(server, creates(firstMaps, listedCreates, many));
  await sendLoad(server, creates(laterMaps, warmUpCreates, many));
  const paths = await pathsIn(server, laterMaps);
  if (paths.length !== warmUpCreates) throw new Error(`${warmUpCreates} creates left ${paths.length} ConfigMaps`);
  const unpatched = [...paths];
  const undeleted = [...paths];
  return [
    ...(await measure(server, 'later creates', requests.create, (count, connections) =>
      creates(laterMaps, count, connections),
    )),
    ...(await measureGets(server, paths[0] as string)),
    // Each object is patched once, because a second patch would change nothing and skip the write.
    ...(await measure(server, 'patch', requests.patch, (count, connections) => ({
      method: 'PATCH',
      connections,
      target: { paths: unpatched.splice(0, count) },
      body: { data: { edition: 'second' } },
    }))),
    ...(await measure(server, 'list', requests.list, (count, connections) => gets(firstMaps, count, connections))),
    ...(await measure(server, 'delete', requests.delete, (count, connections) => ({
      method: 'DELETE',
      connections,
      target: { paths: undeleted.splice(0, count) },
    }))),
  ];
}

export async function measureGets(server: Server, path: string): Promise<Row[]> {
  await sendLoad(server, gets(path, warmUpGets, many));
  return await measure(server, 'get', requests.get, (count, connections) => gets(path, count, connections));
}

async function measure(
  server: Server,
  operation: Row['operation'],
  count: number,
  loadOf: (count: number, connections: number) => Load,
): Promise<Row[]> {
  const rows: Row[] = [];
  for (const connections of connectionCounts) {
    const result = await sendLoad(server, loadOf(connections === 1 ? count : 2 * count, connections));
    rows.push({ operation, connections, ...result });
  }
  return rows;
}

function creates(path: string, count: number, connections: number): Load {
  return { method: 'POST', connections, target: { path, requests: count }, body: configMap };
}

function gets(path: string, count: number, connections: number): Load {
  return { method: 'GET', connections, target: { path, requests: count } };
}

async function createNamespace(server: Server, name: string): Promise<void> {
  using client = new ApiClient(server);
  await client.send('POST', '/api/v1/namespaces', { metadata: { name } });
}

async function pathsIn(server: Server, collection: string): Promise<string[]> {
  using client = new ApiClient(server);
  const list = await json(await client.open('GET', `${collection}?labelSelector=app%3Dload`));
  const { items } = list as { items: { metadata: { name: string } }[] };
  return items.map(({ metadata }) => `${collection}/${metadata.name}`);
}
