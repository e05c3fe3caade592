/**
 * A cluster of two machines: one joins the other, pods spread over both, and a machine is cut off. Then the first one
 * fails, and a third one joins.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Kubeconfig } from '../../../src/kubernetes/http/kubeconfig.ts';
import { CommandLine, type Started } from '../../support/command.ts';
import { hasMachines, MachineNetwork } from './machine-network.ts';

interface Listed {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: {
      readonly nodeName?: string;
      readonly clusterIP?: string;
      readonly ports?: readonly { readonly nodePort?: number }[];
    };
    readonly status: {
      readonly phase?: string;
      readonly podIP?: string;
      readonly conditions?: readonly { type: string; status: string }[];
    };
  }[];
}

/** The objects to create, by path. */
const manifest = {
  '/apis/apps/v1/namespaces/default/deployments': {
    kind: 'Deployment',
    apiVersion: 'apps/v1',
    metadata: { name: 'web' },
    spec: {
      replicas: 4,
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web' } },
        spec: {
          containers: [{ name: 'web', image: 'nginx' }],
          topologySpreadConstraints: [
            {
              maxSkew: 1,
              topologyKey: 'threemaster.dev/machine',
              whenUnsatisfiable: 'ScheduleAnyway',
              labelSelector: { matchLabels: { app: 'web' } },
            },
          ],
        },
      },
    },
  },
  '/api/v1/namespaces/default/services': {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name: 'web' },
    spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
  },
};

/** A pod that answers datagrams, and sends some on request. */
const echoOn = (nodeName: string): object => ({
  kind: 'Pod',
  apiVersion: 'v1',
  metadata: { name: `echo-${nodeName}`, labels: { app: 'echo' } },
  spec: {
    nodeName,
    containers: [{ name: 'echo', image: 'registry.k8s.io/e2e-test-images/agnhost:2.47', args: ['netexec'] }],
  },
});
const echoPorts = [
  { name: 'http', port: 8_080 },
  { name: 'datagrams', port: 8_081, protocol: 'UDP' },
];

/** A pod that no Service selects. It tells its name at port 9000, and in datagrams at port 9001. */
const quietOn = (nodeName: string, name: string, ports: readonly object[], hostNetwork = false): object => ({
  kind: 'Pod',
  apiVersion: 'v1',
  metadata: { name, labels: { app: 'quiet' } },
  spec: {
    nodeName,
    hostNetwork,
    containers: [
      {
        name: 'quiet',
        image: 'registry.k8s.io/e2e-test-images/agnhost:2.47',
        args: ['netexec', '--http-port=9000', '--udp-port=9001'],
        ports,
      },
    ],
    terminationGracePeriodSeconds: 1,
  },
});

/** A Service with its own list of endpoints. */
const serviceFor = (name: string, hosts: readonly string[]): Readonly<Record<string, object>> => ({
  '/api/v1/namespaces/default/services': {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name },
    spec: { type: 'NodePort', ports: [{ port: 80 }] },
  },
  '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices': {
    kind: 'EndpointSlice',
    apiVersion: 'discovery.k8s.io/v1',
    metadata: { name, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [{ name: '', port: 9_000, protocol: 'TCP' }],
    endpoints: hosts.map((host) => ({ addresses: [host] })),
  },
});

/**
 * A program that connects to an address and prints how the connection names it. Then it asks for the name of the pod
 * with datagrams, from a connected socket and from another one, and prints who answers.
 */
const nameOfServer = {
  kind: 'ConfigMap',
  apiVersion: 'v1',
  metadata: { name: 'client' },
  data: {
    'client.mjs': `import { createSocket } from 'node:dgram';
      import { once } from 'node:events';
      import { connect } from 'node:net';
      const [host, port] = process.argv[2].split(':');
      const socket = connect(port, host);
      await once(socket, 'connect');
      console.log(socket.remoteAddress + ':' + socket.remotePort);
      socket.destroy();
      const datagrams = createSocket('udp4');
      datagrams.connect(9001, host);
      await once(datagrams, 'connect');
      const { address: peer, port: peerPort } = datagrams.remoteAddress();
      console.log(peer + ':' + peerPort);
      const tell = async () => {
        const [answer, from] = await once(datagrams, 'message');
        console.log(answer + ' ' + from.address + ':' + from.port + ' ' + from.size);
      };
      datagrams.send('hostname', (_error, bytes) => console.log(bytes));
      await tell();
      datagrams.disconnect();
      datagrams.send('hostname', 9001, host);
      await tell();
      datagrams.close();`,
  },
};
const clientOf = (server: string): object => ({
  kind: 'Pod',
  apiVersion: 'v1',
  metadata: { name: 'client' },
  spec: {
    nodeName: 'node-0',
    restartPolicy: 'Never',
    volumes: [{ name: 'files', configMap: { name: 'client' } }],
    containers: [
      {
        name: 'client',
        image: 'node:26',
        command: ['node', '/files/client.mjs', server],
        volumeMounts: [{ name: 'files', mountPath: '/files' }],
      },
    ],
  },
});

describe.skipIf(!hasMachines)('a cluster of several machines', () => {
  let network: MachineNetwork;
  let machines: readonly CommandLine[] = [];
  let token = '';
  let firstProcess = 0;

  beforeAll(async () => {
    network = new MachineNetwork(3);
    machines = [0, 1, 2].map((index) => new CommandLine(network.within(index)));
    const [first, second] = machines as [CommandLine, CommandLine];
    const place = `--bind ${network.address(0)} --etcd-servers ${network.etcd}`;
    const { kubeconfig, pid } = await first.json<Started>(
      `start --detach --masters 1 --nodes 1 --runtime worker ${place}`,
    );
    firstProcess = pid;
    const { stdout } = await first.run('token');
    await second.json(`${stdout.trim().replace('threemaster ', '')} --detach`);
    token = (parse(readFileSync(kubeconfig, 'utf8')) as Kubeconfig).users[0]?.user['token'] ?? '';
  });

  afterAll(async () => {
    for (const machine of machines) await machine[Symbol.asyncDispose]();
    network?.[Symbol.dispose]();
  });

  const ask = (path: string, from = 0, body: object | null = null): Promise<string> =>
    network.fetch(from, `https://${network.address(from)}:6443${path}`, { token, body });

  async function list(resource: string, from = 0): Promise<Listed['items']> {
    return (JSON.parse(await ask(`/api/v1/${resource}`, from)) as Listed).items;
  }

  /** Returns the nodes of the running pods of the Deployment, in order. */
  async function places(): Promise<readonly string[]> {
    const pods = (await list('namespaces/default/pods')).filter(({ metadata }) => metadata.name.startsWith('web'));
    return pods.flatMap(({ spec, status }) => (status.phase === 'Running' ? (spec.nodeName ?? []) : [])).sort();
  }

  async function readyNodes(from = 0): Promise<readonly string[]> {
    const nodes = await list('nodes', from);
    const isReady = ({ status }: Listed['items'][number]): boolean =>
      status.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true;
    return nodes.filter(isReady).map(({ metadata }) => metadata.name);
  }

  const patience = { timeout: 60_000, interval: 500 };

  /** Resolves with the address of a pod when it is running. */
  async function addressOf(name: string): Promise<string> {
    const find = async (): Promise<string> => {
      const pods = await list('namespaces/default/pods');
      return pods.find((pod) => pod.metadata.name === name && pod.status.phase === 'Running')?.status.podIP ?? '';
    };
    await expect.poll(find, patience).toMatch(/^127/);
    return find();
  }

  /** Resolves with the name of a pod, which a pod of node-0 asks for. */
  function dial(pod: string, protocol = 'http'): Promise<string> {
    const [host, port] = pod.split(':');
    const question = `host=${host}&port=${port}&protocol=${protocol}&request=hostname&tries=1`;
    return ask(`/api/v1/namespaces/default/pods/echo-node-0:8080/proxy/dial?${question}`);
  }

  test('spreads pods over both, and each reaches all of them', async () => {
    expect(await readyNodes()).toEqual(['node-0', 'node-1000']);
    for (const [path, object] of Object.entries(manifest)) await ask(path, 0, object);
    await expect.poll(places, patience).toEqual(['node-0', 'node-0', 'node-1000', 'node-1000']);
    const services = await list('namespaces/default/services');
    const { clusterIP = '' } = services.find(({ metadata }) => metadata.name === 'web')?.spec ?? {};
    for (const machine of [0, 1]) {
      const visit = (): Promise<string> => network.fetch(machine, `http://${clusterIP}`).catch(String);
      await expect.poll(visit, patience).toContain('nginx');
      // Half of the endpoints are on the other machine, so 20 random choices nearly always include one.
      for (let visits = 0; visits < 20; visits += 1) expect(await visit()).toContain('nginx');
    }
    for (const { metadata } of await list('namespaces/default/pods')) {
      const pod = `/api/v1/namespaces/default/pods/${metadata.name}`;
      expect(await ask(`${pod}/log`, 1)).toContain('GET / HTTP/1.1');
      expect(await ask(`${pod}/proxy/`, 0)).toContain('nginx');
    }
  });

  test('lets pods exchange datagrams', async () => {
    const metadata = { name: 'echo' };
    const spec = { clusterIP: 'None', selector: { app: 'echo' }, ports: echoPorts };
    await ask('/api/v1/namespaces/default/services', 0, { kind: 'Service', apiVersion: 'v1', metadata, spec });
    for (const node of ['node-0', 'node-1000']) await ask('/api/v1/namespaces/default/pods', 0, echoOn(node));
    for (const [from, to] of [
      ['echo-node-0', 'echo-node-1000'],
      ['echo-node-1000', 'echo-node-0'],
    ] as const) {
      const question = `host=${await addressOf(to)}&port=8081&protocol=udp&request=hostname&tries=1`;
      const dial = (): Promise<string> =>
        ask(`/api/v1/namespaces/default/pods/${from}:8080/proxy/dial?${question}`).catch(String);
      await expect.poll(dial, patience).toBe(JSON.stringify({ responses: [to] }));
    }
  });

  test('lets pods reach ports that no Service names, and other programs those that pods declare', async () => {
    const pods = '/api/v1/namespaces/default/pods';
    await ask(pods, 0, quietOn('node-1000', 'declared', [{ containerPort: 9_000 }]));
    await ask(pods, 0, quietOn('node-1000', 'silent', []));
    const [declared, silent] = [`${await addressOf('declared')}:9000`, `${await addressOf('silent')}:9000`];
    const visit = (pod: string): Promise<string> => network.fetch(0, `http://${pod}/hostname`).catch(String);
    await expect.poll(() => visit(declared), patience).toBe('declared');
    expect(await visit(silent)).toContain('fetch failed');
    expect(await dial(declared)).toBe(JSON.stringify({ responses: ['declared'] }));
    expect(await dial(silent)).toBe(JSON.stringify({ responses: ['silent'] }));
    expect(await dial(silent.replace('9000', '9002'))).toContain('connection refused');

    await ask('/api/v1/namespaces/default/configmaps', 0, nameOfServer);
    await ask(pods, 0, clientOf(silent));
    const datagrams = silent.replace('9000', '9001');
    const response = `silent ${datagrams} 6`;
    const log = [silent, datagrams, 'hostname'.length, response, response].join('\n');
    await expect.poll(() => ask(`${pods}/client/log`).catch(String), patience).toBe(log);

    // Only one of the two endpoints accepts connections, and with the runtime `worker` a Service tries no second one.
    const hosts = [await addressOf('echo-node-0'), await addressOf('silent')];
    for (const [path, object] of Object.entries(serviceFor('either', hosts))) await ask(path, 0, object);
    const dialBoth = (): Promise<string> => dial('either:80');
    await expect.poll(dialBoth, patience).toBe(JSON.stringify({ responses: ['silent'] }));
    await expect.poll(dialBoth, patience).toContain('connection refused');

    const spec = { podSelector: { matchLabels: { app: 'quiet' } }, policyTypes: ['Ingress'] };
    const policy = { kind: 'NetworkPolicy', apiVersion: 'networking.k8s.io/v1', metadata: { name: 'closed' }, spec };
    await ask('/apis/networking.k8s.io/v1/namespaces/default/networkpolicies', 0, policy);
    await expect.poll(() => dial(silent), patience).toContain('ETIMEDOUT');
    expect(await dial(datagrams, 'udp')).not.toContain('silent');

    await network.fetch(0, `https://${network.address(0)}:6443${pods}/declared`, { token, method: 'DELETE' });
    await expect.poll(() => visit(declared), patience).toContain('fetch failed');
  });

  test('lets pods reach those in the network of another node, and other programs through a Service', async () => {
    await ask('/api/v1/namespaces/default/pods', 0, quietOn('node-1000', 'host', [{ containerPort: 9_000 }], true));
    const host = await addressOf('host');
    const response = JSON.stringify({ responses: ['node-1000'] });
    await expect.poll(() => dial(`${host}:9000`), patience).toBe(response);
    expect(await dial(`${host}:9001`, 'udp')).toBe(response);
    for (const [path, object] of Object.entries(serviceFor('agent', [host]))) await ask(path, 0, object);
    const services = await list('namespaces/default/services');
    const { clusterIP = '', ports = [] } = services.find(({ metadata }) => metadata.name === 'agent')?.spec ?? {};
    const visit = (place: string): Promise<string> => network.fetch(0, `http://${place}/hostname`).catch(String);
    await expect.poll(() => visit(clusterIP), patience).toBe('node-1000');
    const nodePort = ports[0]?.nodePort;
    await expect.poll(() => dial(`${host}:${nodePort}`), patience).toBe(response);
    const ownNode = host.replace(/\d+\.\d+$/, '0.1');
    await expect.poll(() => visit(`${ownNode}:${nodePort}`), patience).toBe('node-1000');
  });

  test('keeps working while a machine is partitioned, and readmits it', async () => {
    network.cutOff(1);
    await expect.poll(() => readyNodes(), patience).toEqual(['node-0']);
    await expect.poll(async () => (await places()).filter((node) => node === 'node-0').length, patience).toBe(4);
    network.connect(1);
    await expect.poll(() => readyNodes(), patience).toEqual(['node-0', 'node-1000']);
    await expect.poll(places, patience).toEqual(['node-0', 'node-0', 'node-0', 'node-0']);
  });

  test('refuses a token that is not its own', async () => {
    const [, second] = machines as [CommandLine, CommandLine];
    const wrong = `aaaaaa.bbbbbbbbbbbbbbbb.${Buffer.alloc(64).toString('base64url')}`;
    const { code, stderr } = await second.run(
      `join --name other --server https://${network.address(0)}:6443 --token ${wrong}`,
    );
    expect([code, stderr]).toEqual([1, expect.stringContaining('it has a different CA')]);
  });

  test('lets another machine join after the first one has failed', async () => {
    const [, second, third] = machines as [CommandLine, CommandLine, CommandLine];
    process.kill(firstProcess, 'SIGKILL');
    // The second machine has no key of the authority. It reads the key when its controllers sign the certificate.
    const joining = await second.json<{ readonly url: string; readonly token: string }>('token');
    expect(joining.url).toBe(`https://${network.address(1)}:6443`);
    await third.json(`join --server ${joining.url} --token ${joining.token} --runtime worker --detach`);
    await expect.poll(() => readyNodes(1), patience).toEqual(['node-1000', 'node-2000']);
    expect((await second.run('status')).stdout).toContain(network.address(2));
  });
});
