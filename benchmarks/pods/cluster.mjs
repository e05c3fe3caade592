/** Runs `traffic.mjs` in two pods of the release whose library is the argument, and prints the figures of the client. */
const { Cluster } = await import(process.argv[2]);
const cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker', profile: 'kubernetes' });

function create(name, nodeName, args) {
  const containers = [{ name, image: new URL('traffic.mjs', import.meta.url).href, args }];
  const spec = { nodeName, restartPolicy: 'Never', containers };
  return cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
}

await create('server', 'node-0', []);
await create('client', 'node-1', [(await cluster.waitFor('pod/server', 'Ready')).status.podIP]);
const { status } = await cluster.waitFor('pod/client', (pod) => pod.status.phase === 'Succeeded', {
  timeoutMs: 300_000,
});
console.log(status.containerStatuses[0].state.terminated.message);
await cluster.stop();
