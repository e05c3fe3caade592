// A registry writes routes to etcd, and each proxy keeps a copy of them with a list and a watch.
// Bug: when the revision to resume from is compacted, the proxy watches from the present without listing again.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';
import { express, hasBug, log, serve } from './serving.mjs';

const read = (name) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/etcd/${name}`);
const etcd = new Etcd3({
  hosts: 'https://etcd.cluster.local:2379',
  credentials: { rootCertificate: read('ca.crt'), certChain: read('client.crt'), privateKey: read('client.key') },
  grpcOptions: { 'grpc.keepalive_time_ms': 10_000, 'grpc.keepalive_timeout_ms': 5000 },
  defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + 5000 }),
});

let routes = new Set();
let revision;

async function list() {
  const { header, kvs } = await etcd.getAll().prefix('routes/').exec();
  routes = new Set(kvs.map(({ key }) => String(key)));
  revision = Number(header.revision);
}

/** Follows the changes after `revision`, and resolves to the reason why the watch has ended. */
function follow() {
  const builder = etcd.watch().prefix('routes/');
  const watcher = (revision ? builder.startRevision(String(revision + 1)) : builder).watcher();
  watcher.on('put', ({ key, mod_revision }) => {
    routes.add(String(key));
    revision = Number(mod_revision);
  });
  return new Promise((resolve) => {
    watcher.on('error', () => resolve('compacted'));
    watcher.once('disconnected', () => (watcher.cancel(), resolve('disconnected')));
  });
}

const roles = {
  registry() {
    serve(
      express()
        .put('/routes/:name', async ({ params: { name } }, response) => {
          await etcd.put(`routes/${name}`).value('up');
          response.end();
        })
        .get('/routes', async (_request, response) => response.json(await etcd.getAll().prefix('routes/').keys())),
    );
  },
  async proxy() {
    const listUntilDone = async () => {
      while (await list().catch((error) => (log(error), true))) await sleep(1000);
    };
    await listUntilDone();
    serve(express().get('/routes', (_request, response) => response.json([...routes])));
    for (;;) {
      const reason = await follow();
      console.error(`the watch has ended: ${reason}`);
      await sleep(1000);
      if (reason !== 'compacted') continue;
      if (hasBug) revision = undefined;
      else await listUntilDone();
    }
  },
};

await roles[process.env.ROLE]();
