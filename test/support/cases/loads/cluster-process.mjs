/** Runs a cluster with 10 MB in each API, and reports its memory. The argument is the folder of a built release. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The process is killed above this size, as in a container with a memory limit. */
const memoryBytesMax = 2 * 1024 ** 3;
const [root] = process.argv.slice(2);
const library = await import(pathToFileURL(resolve(root, 'dist/index.js')).href);
const cluster = await library.Cluster.start({ masters: 3, nodes: 0, serveEtcd: true });
const megabyte = 'x'.repeat(1_000_000);
const stored = { start: 'big/', end: 'big0' };
const firstRevision = await cluster.store.revision();
for (let index = 0; index < 10; index += 1) {
  await cluster.store.put(`big/${index}`, megabyte);
  const metadata = { name: `big-${index}`, namespace: 'default' };
  await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { megabyte } });
}
let before = 0;
let peak = 0;
const sample = () => {
  peak = Math.max(peak, process.memoryUsage.rss());
  if (peak > memoryBytesMax) process.kill(process.pid, 'SIGKILL');
};
setInterval(sample, 20);
const outcomes = async (calls) => (await Promise.allSettled(calls)).map(({ reason }) => reason?.code ?? 'ok');

async function flood(args) {
  const actor = await cluster.spawn('flood', new URL('flooding-actor.mjs', import.meta.url), { args });
  actor.ask('flood', null, { timeoutMs: 60_000 }).catch(() => {});
}

const commands = {
  logs: () => flood('logs'),
  puts: () => flood('puts'),
  largePuts: () => flood('largePuts'),
  async begin() {
    const { url, token, authority, etcd } = cluster.access;
    const [ca, cert, key] = [etcd.caFile, etcd.certFile, etcd.keyFile].map((file) => readFileSync(file, 'utf8'));
    const lease = await cluster.store.grantLease(600);
    before = process.memoryUsage.rss();
    peak = before;
    return { url, token, authority, endpoint: etcd.endpoints[0], credentials: { ca, cert, key }, firstRevision, lease };
  },
  growth() {
    sample();
    return peak - before;
  },
  transaction() {
    const range = { type: 'range', query: { range: stored, revision: 0, limit: 0, keysOnly: false, countOnly: false } };
    const success = [library.putKey('written', 'yes'), ...Array.from({ length: 64 }, () => range)];
    return outcomes([cluster.store.transaction({ compares: [], success })]);
  },
  ranges: () => outcomes(Array.from({ length: 100 }, () => cluster.store.range(stored).then(() => {}))),
};

process.on('message', async (name) => process.send({ result: await commands[name]() }));
process.on('disconnect', () => process.exit());
process.send({});
