/** Runs a cluster of one release for the benchmark `etcd`. Arguments: the folder of the release, and the options. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const [root, options] = process.argv.slice(2);
const { Cluster } = await import(pathToFileURL(resolve(root, 'dist/index.js')).href);
const cluster = await Cluster.start({ masters: 3, nodes: 0, serveEtcd: true, ...JSON.parse(options) });
let acquisitions = 0;
let paused = null;

async function contend(name) {
  for (;;) {
    const lock = await cluster.acquireLock(name);
    acquisitions += 1;
    await lock.release().catch(() => {});
  }
}

const commands = {
  access: () => cluster.access.etcd,
  contend(count) {
    for (let index = 0; index < count; index += 1) void contend('bench');
  },
  acquisitions: () => acquisitions,
  leader: async () => cluster.masters().indexOf((await cluster.leader()).name),
  pause(index) {
    paused = cluster.masters()[index];
    return cluster.pause(paused);
  },
  resume: () => cluster.resume(paused),
};

process.on('message', async ([name, argument]) => process.send({ result: await commands[name](argument) }));
process.on('disconnect', () => process.exit());
process.send({});
