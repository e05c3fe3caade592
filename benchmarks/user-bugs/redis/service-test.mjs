// The test of all features of service.mjs: two replicas, and Redis, which syncs each write before its reply.
import { deploy, envOf, thingsTest, volumeAt } from '../services/things-test.mjs';

const images = { app: import.meta.resolve('./service.mjs'), configure: import.meta.resolve('./configure.mjs') };
const durable = ['appendonly yes', 'appendfsync always'];

/** Sentinel rewrites the configuration files, so they are in the volumes. */
function deployServer(cluster, name, port, lines, { program = 'redis-server', ...options } = {}) {
  const volume = volumeAt('/data');
  const env = envOf({ CONFIGURATION: [`port ${port}`, 'protected-mode no', ...lines, ''].join('\n') });
  const initContainers = [{ name: 'configure', image: 'configure', env, volumeMounts: volume.volumeMounts }];
  const args = [program, '/data/redis.conf'];
  return deploy(cluster, name, port, { image: 'redis', args, initContainers, ...volume, ...options });
}

/** Each server announces the address of its own Service, because that of a pod can change. */
async function addressOf(cluster, name) {
  const spec = { selector: { app: name }, ports: [{ port: 6379 }] };
  await cluster.apply([{ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec }]);
  return (await cluster.api.get(`service/${name}`)).spec.clusterIP;
}

async function deployWithSentinels(cluster) {
  const master = await addressOf(cluster, 'db');
  const replica = await addressOf(cluster, 'standby');
  const linesOf = (address) => [...durable, 'repl-diskless-sync-delay 0', `replica-announce-ip ${address}`];
  await deployServer(cluster, 'db', 6379, linesOf(master));
  await deployServer(cluster, 'standby', 6379, [...linesOf(replica), `replicaof ${master} 6379`]);
  const lines = [`monitor main ${master} 6379 2`, 'down-after-milliseconds main 1000', 'failover-timeout main 3000'];
  const options = { program: 'redis-sentinel', replicas: 3, service: { clusterIP: 'None' } };
  await deployServer(
    cluster,
    'sentinel',
    26379,
    lines.map((line) => `sentinel ${line}`),
    options,
  );
  // The Sentinels find each other within two seconds.
  await cluster.sleep(2000);
}

const deployAlone = (cluster) => deployServer(cluster, 'db', 6379, durable);

export function serviceTest(feature, hasBug) {
  const deployDatabase = feature === 'failover' ? deployWithSentinels : deployAlone;
  return thingsTest(feature, hasBug, { images, deployDatabase, clients: 2 });
}
