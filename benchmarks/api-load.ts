/**
 * A load generator for any Kubernetes API server. It writes and reads ConfigMaps of 1 KB. Each connection sends its
 * next request when it has the reply. A failed request ends the measurement, because failures can be faster than
 * replies.
 */
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { type ApiAddress, ApiClient } from './api-client.ts';
import { quantile } from './statistics.ts';

export interface Latency {
  readonly medianMs: number;
  readonly p99Ms: number;
}

export interface Throughput extends Latency {
  readonly operation: string;
  readonly connections: number;
  readonly perSecond: number;
}

export interface LoadSize {
  /** For each operation and number of connections. */
  readonly seconds: number;
  readonly connections?: readonly number[];
  /** The number of objects in a list. */
  readonly listed?: number;
}

/** Sends the request with this number. */
type Send = (client: ApiClient, index: number) => Promise<void>;

const payload = 'x'.repeat(800);
const createIntervalMs = 10;

/** Measures create, get, patch, update, list, a page of a list, and delete. The namespaces stay. */
export async function measureRequests(
  address: ApiAddress,
  { seconds, connections = [1, 16, 64], listed = 1_000 }: LoadSize,
): Promise<Throughput[]> {
  const maps = await newCollection(address, 'load');
  const list = await newCollection(address, 'load-list');
  const results: Throughput[] = [];
  /** Returns the number of requests. Their numbers go on from one row to the next. */
  const measure = async (operation: string, send: Send, total = Number.POSITIVE_INFINITY): Promise<number> => {
    let first = 0;
    for (const count of connections) {
      const beganMs = performance.now();
      const limits = { first, count: Math.floor(total / connections.length), endMs: beganMs + seconds * 1_000 };
      const samples = await repeat(address, count, send, limits);
      const perSecond = (samples.length / (performance.now() - beganMs)) * 1_000;
      results.push({ operation, connections: count, perSecond, ...latencyOf(samples) });
      first += samples.length;
    }
    return first;
  };
  const created = await measure('create', (client, index) => client.send('POST', maps, configMap(index)));
  const path = (index: number): string => `${maps}/map-${index % created}`;
  await measure('get', (client, index) => client.send('GET', path(index)));
  await measure('patch', (client, index) => client.send('PATCH', path(index), { data: { edition: `${index}` } }));
  await measure('update', (client, index) => client.send('PUT', path(index), configMap(index % created, `u${index}`)));
  const fill: Send = (client, index) => client.send('POST', list, configMap(index));
  await repeat(address, 16, fill, { first: 0, count: listed, endMs: Number.POSITIVE_INFINITY });
  await measure('list', (client) => client.send('GET', list));
  await measure('list of 100', (client) => client.send('GET', `${list}?limit=100`));
  await measure('delete', (client, index) => client.send('DELETE', path(index)), created);
  return results;
}

/** Measures the time from the start of a create to its event at each watcher, at 100 creates a second. */
export async function measureWatches(address: ApiAddress, watchers: number, creates = 500): Promise<Latency> {
  const maps = await newCollection(address, `load-watch-${watchers}`);
  using client = new ApiClient(address);
  const sentMs = new Map<string, number>();
  const watch = `${maps}?watch=true&labelSelector=app%3Dload&timeoutSeconds=120`;
  const streams = await Promise.all(Array.from({ length: watchers }, () => client.open('GET', watch)));
  const received = streams.map(async (input) => {
    const samples: number[] = [];
    for await (const line of createInterface({ input })) {
      samples.push(performance.now() - (sentMs.get(JSON.parse(line).object.metadata.name) ?? Number.NaN));
      if (samples.length === creates) return samples;
    }
    throw new Error(`a watch ended after ${samples.length} of ${creates} events`);
  });
  const sent = Array.from({ length: creates }, async (_, index) => {
    await delay(index * createIntervalMs);
    sentMs.set(`map-${index}`, performance.now());
    await client.send('POST', maps, configMap(index));
  });
  const [samples] = await Promise.all([Promise.all(received), Promise.all(sent)]);
  for (const stream of streams) stream.destroy();
  return latencyOf(samples.flat());
}

/** Sends requests until `count` are sent or the time is over. Returns their durations in milliseconds. */
async function repeat(
  address: ApiAddress,
  connections: number,
  send: Send,
  { first, count, endMs }: { readonly first: number; readonly count: number; readonly endMs: number },
): Promise<number[]> {
  using client = new ApiClient(address);
  const samples: number[] = [];
  let begun = 0;
  const connection = async (): Promise<void> => {
    while (begun < count && performance.now() < endMs) {
      const beganMs = performance.now();
      begun += 1;
      await send(client, first + begun - 1);
      samples.push(performance.now() - beganMs);
    }
  };
  await Promise.all(Array.from({ length: connections }, connection));
  return samples;
}

/** Creates a namespace, and returns the path of its ConfigMaps. */
async function newCollection(address: ApiAddress, name: string): Promise<string> {
  using client = new ApiClient(address);
  await client.send('POST', '/api/v1/namespaces', { metadata: { name } });
  return `/api/v1/namespaces/${name}/configmaps`;
}

function configMap(index: number, edition = 'first'): object {
  const metadata = { name: `map-${index}`, labels: { app: 'load' } };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { payload, edition } };
}

function latencyOf(samples: readonly number[]): Latency {
  return { medianMs: quantile(samples, 0.5), p99Ms: quantile(samples, 0.99) };
}
