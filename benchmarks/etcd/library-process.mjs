/**
 * One client for the benchmark `store-library`, in a process of its own, so that its code is cold. The argument is the
 * JSON of `{ root, dataDirectory }` for a release of Threemaster, or of `{ endpoint, tls }` for `etcd3` with an etcd.
 * Prints the median latencies in µs.
 */
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const value = Buffer.alloc(256, 'x');
let calls = 0;
const nextName = () => `bench/${calls++ % 10_000}`;

async function threemaster({ root, dataDirectory }) {
  const { Cluster } = await import(pathToFileURL(resolve(root, 'dist/index.js')).href);
  const cluster = await Cluster.start({ masters: 3, nodes: 0, dataDirectory });
  return {
    put: () => cluster.store.put(nextName(), value),
    lock: async () => (await cluster.acquireLock(nextName())).release(),
  };
}

async function etcd3({ endpoint, tls }) {
  const { Etcd3 } = await import('etcd3');
  const [rootCertificate, certChain, privateKey] = [tls.ca, tls.cert, tls.key].map((pem) => Buffer.from(pem));
  const client = new Etcd3({ hosts: endpoint, credentials: { rootCertificate, certChain, privateKey } });
  return {
    put: () => client.put(nextName()).value(value).exec(),
    lock: async () => (await client.lock(`lock/${nextName()}`).acquire()).release(),
  };
}

async function medianUs(call, count, pauseMs = 0) {
  const times = [];
  while (times.length < count) {
    if (pauseMs > 0) await delay(pauseMs);
    const startMs = performance.now();
    await call();
    times.push(1_000 * (performance.now() - startMs));
  }
  return times.sort((left, right) => left - right)[count >> 1];
}

const settings = JSON.parse(process.argv[2]);
const { put, lock } = await ('root' in settings ? threemaster(settings) : etcd3(settings));
const coldPut = await medianUs(put, 2_000);
await medianUs(put, 4_000);
const warmPut = await medianUs(put, 2_000);
const coldLock = await medianUs(lock, 500);
await medianUs(lock, 1_000);
const warmLock = await medianUs(lock, 500);
const singleLock = await medianUs(lock, 50, 60);
process.stdout.write(JSON.stringify({ coldPut, warmPut, coldLock, warmLock, singleLock }), () => process.exit());
