/**
 * Puts a steady load on a simulated cluster of the release whose library is the first argument, for as many simulated
 * minutes as the second says. Prints the live memory every five minutes. Needs `--expose-gc`.
 */
const { Cluster } = await import(process.argv[2]);
const minutes = Number(process.argv[3]);
const cluster = await Cluster.start({ masters: 3, nodes: 3, simulated: { seed: 1 } });
const { api } = cluster;

async function churn(name) {
  await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { payload: 'x'.repeat(1024) } });
  await api.patch(`configmap/${name}`, { data: { patched: 'yes' } });
  await api.delete(`configmap/${name}`);
}

function runJob(name) {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'job' }] } };
  const spec = { ttlSecondsAfterFinished: 10, template };
  return api.create({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec });
}

const startMs = cluster.nowMs();
for (let second = 1; second <= minutes * 60; second += 1) {
  await Promise.all(['a', 'b', 'c'].map((name) => churn(`${name}-${second}`)));
  if (second % 2 === 0) await runJob(`job-${second}`);
  await cluster.sleep(Math.max(0, startMs + second * 1_000 - cluster.nowMs()));
  if (second % 300 !== 0) continue;
  // The first collection only starts to free the memory of buffers.
  globalThis.gc();
  globalThis.gc();
  const { heapUsed, arrayBuffers, rss } = process.memoryUsage();
  console.log(JSON.stringify({ minute: second / 60, heapUsed, arrayBuffers, rss }));
}
await cluster.stop();
