// Partitions, pauses and kills the leader of jobs.mjs in real time. See docs/guides/own-service.md.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { clusterTest } from 'threemaster/vitest';
import { afterAll, expect } from 'vitest';

const jobs = [];
const server = createServer((request, response) =>
  json(request)
    .then((job) => jobs.push(job), console.error)
    .finally(() => response.end()),
);
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
const { port } = server.address();

// The pods report their jobs to this server, so they need its port.
const test = clusterTest(
  { masters: 1, nodes: 3, runtime: 'worker', images: { jobs: './jobs.mjs' }, shareWithPods: [port] },
  { scope: 'file' },
);

/** Waits for five more jobs of a term after `term`, and returns the last one. */
async function jobsAfter(term) {
  const { length } = jobs;
  const later = () => jobs.slice(length).filter((job) => job.term > term);
  await expect.poll(() => later().length, { timeout: 50_000 }).toBeGreaterThanOrEqual(5);
  return later().at(-1);
}

const faults = {
  partition: { begin: (cluster, { node }) => cluster.isolate(node), end: (cluster) => cluster.heal() },
  pause: {
    begin: (cluster, { pod }) => cluster.pause(`pod/${pod}`),
    end: (cluster, { pod }) => cluster.resume(`pod/${pod}`),
  },
  kill: { begin: (cluster, { pod }) => cluster.kill(`pod/${pod}`), end: () => {} },
};

test.for(Object.keys(faults))('there is one leader at a time under a %s', async (fault, { cluster }) => {
  const data = { REPORT_URL: `http://127.0.0.1:${port}` };
  await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'jobs' }, data });
  await cluster.apply(readFileSync('jobs.yaml', 'utf8'));
  jobs.length = 0;
  const { pod, term } = await jobsAfter(0);
  const leader = { pod, node: (await cluster.api.get(`pod/${pod}`)).spec.nodeName };

  await faults[fault].begin(cluster, leader);
  await jobsAfter(term);
  await faults[fault].end(cluster, leader);
  await jobsAfter(term);

  const stale = jobs.filter((job) => jobs.some((other) => other.term > job.term && other.at < job.at));
  expect(stale, 'jobs of a former leader').toEqual([]);
});
