/**
 * Goal: an Ingress forwards requests to real pods, and NetworkPolicies apply to them. Method: one cluster, the HTTP
 * clients of Node.js, and commands in pods.
 */
import { X509Certificate } from 'node:crypto';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { makeCertificates } from '../../../src/platform/data-directory/certificates.ts';

let cluster;

beforeAll(async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker' });
  for (const object of [...server('front'), ...server('back')]) await cluster.api.create(object);
  await Promise.all(['front', 'back'].map((name) => cluster.waitFor(`pod/${name}`, 'Ready')));
});

afterAll(() => cluster?.stop());

const server = (name) => [
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels: { app: name } },
    spec: { containers: [{ name, image: 'threemaster/echo', args: ['--port=8080'] }] },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default' },
    spec: { clusterIP: 'None', selector: { app: name }, ports: [{ name: 'http', port: 80, targetPort: 8080 }] },
  },
];

const ingress = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name: 'shop', namespace: 'default' },
  spec: {
    tls: [{ hosts: ['shop.example'], secretName: 'shop-tls' }],
    rules: [
      {
        host: 'shop.example',
        http: {
          paths: [
            { path: '/', pathType: 'Prefix', backend: { service: { name: 'front', port: { name: 'http' } } } },
            { path: '/api', pathType: 'Prefix', backend: { service: { name: 'back', port: { number: 80 } } } },
          ],
        },
      },
    ],
  },
};

function ask(open, options) {
  return new Promise((resolve, reject) => {
    const asked = open({ agent: false, headers: { host: 'shop.example' }, ...options }, (reply) => {
      const { fingerprint256: shown } = reply.socket.getPeerCertificate?.() ?? {};
      const parts = [];
      reply.on('data', (part) => parts.push(part));
      reply.on('end', () => resolve({ status: reply.statusCode, text: Buffer.concat(parts).toString(), shown }));
    });
    asked.on('error', reject);
    asked.end();
  });
}

test('host and path choose the Service, and the certificate of the Secret is shown for its host', async () => {
  const { server: certificate, serverKey: key } = await makeCertificates();
  const data = { 'tls.crt': btoa(certificate), 'tls.key': btoa(key) };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'shop-tls', namespace: 'default' },
    type: 'kubernetes.io/tls',
    data,
  };
  for (const object of [secret, ingress]) await cluster.api.create(object);
  const known = await cluster.waitFor(
    'ingress/shop',
    ({ status }) => status?.loadBalancer?.ingress?.[0]?.ports?.length === 2,
  );
  const [{ ip: host, ports }] = known.status.loadBalancer.ingress;
  const [plain, secure] = ports.map(({ port }) => port);

  const until = async (path, name) => {
    for (;;) {
      const reply = await ask(httpRequest, { host, port: plain, path });
      if (reply.status === 200 || reply.status !== 503) return expect(reply.text).toContain(name);
    }
  };
  await until('/', 'front');
  await until('/api/orders', 'back');
  expect(await ask(httpRequest, { host, port: plain, headers: { host: 'other.example' } })).toMatchObject({
    status: 404,
  });
  const reply = await ask(httpsRequest, {
    host,
    port: secure,
    servername: 'shop.example',
    ca: certificate,
    rejectUnauthorized: false,
  });
  expect([reply.status, reply.shown]).toEqual([200, new X509Certificate(certificate).fingerprint256]);
});

test('a NetworkPolicy admits only the listed peers and takes effect at once', async () => {
  const { status } = await cluster.api.get('pod/back');
  const client = (name, labels, address) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels },
    spec: {
      restartPolicy: 'Never',
      containers: [{ name, image: 'busybox', command: ['nc', '-z', '-w', '5', address, '8080'] }],
    },
  });
  const phaseOf = async (name, labels, address = status.podIP) => {
    await cluster.api.create(client(name, labels, address));
    const isOver = (pod) => ['Succeeded', 'Failed'].includes(pod.status?.phase);
    return (await cluster.waitFor(`pod/${name}`, isOver)).status.phase;
  };
  const inIpv6 = `::ffff:${status.podIP}`;
  expect(await Promise.all([phaseOf('before', {}), phaseOf('before-6', {}, inIpv6)])).toEqual([
    'Succeeded',
    'Succeeded',
  ]);
  const from = [{ podSelector: { matchLabels: { role: 'friend' } } }];
  await cluster.api.create({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'guard', namespace: 'default' },
    spec: { podSelector: { matchLabels: { app: 'back' } }, ingress: [{ from }] },
  });
  const after = [phaseOf('stranger', {}), phaseOf('stranger-6', {}, inIpv6), phaseOf('friend', { role: 'friend' })];
  expect(await Promise.all(after)).toEqual(['Failed', 'Failed', 'Succeeded']);
});

test('a pod isolated by a policy receives replies to its own datagrams', async () => {
  const pod = (name, args, labels = {}) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels },
    spec: { restartPolicy: 'Never', containers: [{ name, image: 'threemaster/agnhost', args }] },
  });
  await cluster.api.create({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed', namespace: 'default' },
    spec: { podSelector: { matchLabels: { app: 'asks' } }, policyTypes: ['Ingress'] },
  });
  await cluster.api.create(pod('answers', ['netexec', '--udp-port=8081']));
  const { status } = await cluster.waitFor('pod/answers', 'Ready');
  const question = ['connect', '--protocol=udp', '--timeout=2s', `${status.podIP}:8081`];
  await cluster.api.create(pod('question', question, { app: 'asks' }));
  const over = await cluster.waitFor('pod/question', (seen) => ['Succeeded', 'Failed'].includes(seen.status?.phase));
  expect(over.status.phase).toBe('Succeeded');
});
