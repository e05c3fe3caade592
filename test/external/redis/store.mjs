// The manifests of Redis, and a client that needs no package.
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { delimiter } from 'node:path';

const hasValkey = process.env.PATH.split(delimiter).some((folder) => existsSync(`${folder}/valkey-server`));
export const image = hasValkey ? 'valkey/valkey' : 'redis';

/** Returns a headless Service and a StatefulSet. Its pods have a claim at /data, and `files` at /etc/redis. */
export function store({ name = 'redis', replicas = 1, files = {}, pod = {}, ...container } = {}) {
  const metadata = { name };
  const labels = { app: name };
  const own = {
    name,
    image,
    readinessProbe: { exec: { command: ['redis-cli', 'ping'] }, periodSeconds: 1, timeoutSeconds: 30 },
    volumeMounts: [
      { name: 'data', mountPath: '/data' },
      { name: 'files', mountPath: '/etc/redis' },
    ],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumes = [{ name: 'files', configMap: metadata }];
  const template = { tolerations: [{ operator: 'Exists' }], containers: [{ ...own, ...container }], volumes, ...pod };
  const spec = {
    replicas,
    serviceName: name,
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: template },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: files },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { selector: labels, clusterIP: 'None', ports: [{ port: 6379 }] },
    },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec },
  ];
}

/** Resolves with the addresses of the pods. */
export async function deploy(cluster, options = {}) {
  const { name = 'redis', replicas = 1 } = options;
  await cluster.apply(store(options));
  const addresses = [];
  for (let index = 0; index < replicas; index++) {
    await cluster.waitFor(`pod/${name}-${index}`, 'Ready');
    addresses.push((await cluster.api.get(`pod/${name}-${index}`)).status.podIP);
  }
  await cluster.sleep(200);
  return addresses;
}

/** Runs a Job with these arguments, and resolves with the log of its pod. */
export async function runJob(cluster, name, args) {
  const pod = { restartPolicy: 'Never', containers: [{ name, image, args }] };
  await cluster.apply([{ apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec: { template: { spec: pod } } }]);
  await cluster.waitFor(`job/${name}`, 'Complete');
  const pods = await cluster.api.list('pods');
  return cluster.podLog(`pod/${pods.find(({ metadata }) => metadata.name.startsWith(`${name}-`)).metadata.name}`);
}

/** Returns a value and the rest of the text, or null if it is not complete. */
function parse(text) {
  const [head, type, line] = /^(.)(.*)\r\n/.exec(text) ?? [];
  if (head === undefined) return null;
  let rest = text.slice(head.length);
  if (type === '+' || type === '-') return [type === '+' ? line : new Error(line), rest];
  const number = Number(line);
  if (type === ':' || number < 0) return [type === ':' ? number : null, rest];
  if (type === '$') return rest.length < number + 2 ? null : [rest.slice(0, number), rest.slice(number + 2)];
  const items = [];
  while (items.length < number) {
    const item = parse(rest);
    if (item === null) return null;
    items.push(item[0]);
    rest = item[1];
  }
  return [items, rest];
}

/** Returns a function that sends a command, and resolves with its reply. */
export function session(host = 'redis', port = 6379) {
  const awaited = [];
  let text = '';
  let failure;
  const socket = connect(port, host).setEncoding('latin1');
  socket.on('error', (error) => (failure = error));
  socket.on('close', () => {
    failure ??= Object.assign(new Error('the server has closed the connection'), { code: 'EPIPE' });
    for (const { reject } of awaited.splice(0)) reject(failure);
  });
  socket.on('data', (more) => {
    text += more;
    for (let next; (next = parse(text)) !== null; text = next[1])
      awaited.shift()?.[next[0] instanceof Error ? 'reject' : 'resolve'](next[0]);
  });
  const send = (...words) =>
    new Promise((resolve, reject) => {
      if (failure) return reject(failure);
      awaited.push({ resolve, reject });
      socket.write(`*${words.length}\r\n${words.map((word) => `$${String(word).length}\r\n${word}\r\n`).join('')}`);
    });
  return Object.assign(send, { close: () => socket.destroy() });
}

export function command(host, ...words) {
  const send = session(host);
  return send(...words).finally(send.close);
}

/** Resolves with the first result that is truthy, and rejects after 60 s. */
export async function until(cluster, look) {
  let last;
  for (let tries = 0; tries < 300; tries++) {
    last = await look().catch((error) => error);
    if (last && !(last instanceof Error)) return last;
    await cluster.sleep(200);
  }
  throw new Error(`${look} still gives ${last}`);
}
