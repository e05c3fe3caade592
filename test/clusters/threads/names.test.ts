/**
 * The names of Services in a whole cluster: for programs in pods, for programs of the machine, and while parts of the
 * cluster are down.
 */

import { promises as dns } from 'node:dns';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import type { Pod, PodSpec } from '../../../src/kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../src/kubernetes/kinds/service/types.ts';
import { has } from '../../support/needs.ts';

/** Asks for names in the ways that Node has, and leaves what it learnt as its last message. */
const asking = `
import dns, { lookup, promises, resolveSrv } from 'node:dns';
import { get } from 'node:http';
import { promisify } from 'node:util';

const read = (url) => new Promise((resolve, reject) => get(url, (response) => response.on('data', (data) => resolve(JSON.parse(data).hostname))).on('error', reject));
const known = 'front.default.svc.cluster.local';
export default async function main(container) {
  const told = {
    fetched: (await (await fetch('http://web.default:8080/')).json()).hostname,
    got: await read('http://web-0.web:8080/'),
    looked: (await promisify(lookup)('front', { all: true })).map(({ address }) => address),
    later: (await promises.lookup('front', 4)).address,
    alias: (await promises.lookup('store')).address,
    own: (await promises.lookup(container.hostname)).address,
    resolved: await promises.resolve4(known),
    asked: await new dns.promises.Resolver().resolve4(known),
    service: (await promisify(resolveSrv)('_http._tcp.' + known)).map(({ name, port }) => name + ':' + port),
    unknown: await promises.lookup('none').catch(({ code }) => code),
    unnamed: await promises.resolve4('front').catch(({ code }) => code),
  };
  await container.fs.writeFile('/dev/termination-log', JSON.stringify(told));
  return 0;
}
`;

let cluster: Cluster;
let folder: string;
/** That of the Service `kube-dns`. */
let serverAddress: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-names-'));
  writeFileSync(join(folder, 'asking.mjs'), asking);
  const images = { asking: join(folder, 'asking.mjs') };
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images });
  const names = (await cluster.api.get('service/kube-dns', { namespace: 'kube-system' })) as unknown as Service;
  serverAddress = names.spec.clusterIP ?? '';
  const selector = { app: 'web' };
  const ports = [{ name: 'http', port: 8080 }];
  await cluster.apply(service('web', { clusterIP: 'None', selector, ports }));
  await cluster.apply(service('front', { selector, ports }));
  const echo = { image: 'threemaster/echo', args: ['--port=8080'] };
  await cluster.apply(pod('web-0', echo, { hostname: 'web-0', subdomain: 'web' }, selector));
  await cluster.waitFor('pod/web-0', 'Ready');
});
afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

function service(name: string, spec: object): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec });
}

function pod(name: string, container: object, spec: Partial<PodSpec> = {}, labels: object = {}): string {
  const containers = [{ name: 'main', image: 'busybox', imagePullPolicy: 'IfNotPresent', ...container }];
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels }, spec: { containers, ...spec } });
}

/** Runs a pod to its end; resolves with its last message. */
async function messageOf(name: string, container: object, spec: Partial<PodSpec> = {}): Promise<string> {
  await cluster.apply(pod(name, container, { restartPolicy: 'Never', ...spec }));
  const ended = await cluster.waitFor(`pod/${name}`, (object) =>
    ['Succeeded', 'Failed'].includes((object as unknown as Pod).status?.phase ?? ''),
  );
  return (ended as unknown as Pod).status?.containerStatuses?.[0]?.state?.terminated?.message ?? '';
}

/** Asks the name server as a program of this machine does. */
function resolver(): dns.Resolver {
  const asker = new dns.Resolver({ timeout: 2_000, tries: 3 });
  const port = cluster.access.ports['machine/dns'];
  asker.setServers([`${has('loopbackNetwork') ? serverAddress : '127.0.0.1'}:${port}`]);
  return asker;
}

test('programs in pods find Services by their names, in each way that Node has', async () => {
  const front = (await cluster.api.get('service/front')) as unknown as Service;
  const { status } = (await cluster.api.get('pod/web-0')) as unknown as Pod;
  const hostAliases = [{ ip: '10.1.2.3', hostnames: ['store'] }];
  const told = JSON.parse(await messageOf('asking', { image: 'asking' }, { hostAliases }));
  const { podIP } = ((await cluster.api.get('pod/asking')) as unknown as Pod).status ?? {};
  const address = front.spec.clusterIP;
  const name = 'front.default.svc.cluster.local';
  expect(told).toEqual({
    fetched: 'web-0',
    got: 'web-0',
    looked: [address],
    later: address,
    alias: '10.1.2.3',
    own: podIP,
    resolved: [address],
    asked: [address],
    service: [`${name}:8080`],
    unknown: 'ENOTFOUND',
    unnamed: 'ENOTFOUND',
  });
  expect(status?.podIP).not.toBe(podIP);
});

test('tools print what they do in a real cluster, and a container keeps the files that it mounts', async () => {
  const script = `nslookup front > /dev/termination-log; nslookup none >> /dev/termination-log; echo $? >> /dev/termination-log
    dig +short web.default.svc.cluster.local >> /dev/termination-log
    dig +notcp +noall +answer +search web A | cut -d ' ' -f 1,2 >> /dev/termination-log; cat /etc/hosts >> /dev/termination-log`;
  const data = { hosts: '1.1.1.1 one\n' };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'hosts' }, data }));
  const volumeMounts = [{ name: 'own', mountPath: '/etc/hosts', subPath: 'hosts' }];
  const volumes = [{ name: 'own', configMap: { name: 'hosts' } }];
  const lines = (await messageOf('tools', { command: ['sh', '-c', script], volumeMounts }, { volumes })).split('\n');
  const head = [`Server:\t\t${serverAddress}`, `Address:\t${serverAddress}#53`, ''];
  const address = ((await cluster.api.get('service/front')) as unknown as Service).spec.clusterIP;
  const web = ((await cluster.api.get('pod/web-0')) as unknown as Pod).status?.podIP;
  expect(lines).toEqual([
    ...head,
    'Name:\tfront.default.svc.cluster.local',
    `Address: ${address}`,
    '',
    ...head,
    "** server can't find none: NXDOMAIN",
    '',
    '1',
    web,
    'web.default.svc.cluster.local. 5',
    '1.1.1.1 one',
    '',
  ]);
});

test("a process gets the name server's address, and the same resolver files in its folder", async () => {
  const script = `const told = process.env.THREEMASTER_DNS + '\\n' + fs.readFileSync('etc/resolv.conf');
    fs.writeFileSync('dev/termination-log', told)`;
  const message = await messageOf('process', { command: ['node', '-e', script] }, { runtimeClassName: 'process' });
  const [place, search, server, options] = message.split('\n');
  expect(place).toBe(`${has('loopbackNetwork') ? serverAddress : '127.0.0.1'}:${cluster.access.ports['machine/dns']}`);
  expect(search).toMatch(/^search default\.svc\.cluster\.local svc\.cluster\.local cluster\.local/);
  expect([server, options]).toEqual([`nameserver ${serverAddress}`, 'options ndots:5']);
});

test.runIf(has('loopbackNetwork'))("the API publishes the name server's address", async () => {
  const slice = (await cluster.api.get('endpointslice/kube-dns', { namespace: 'kube-system' })) as never;
  const ports = [expect.objectContaining({ name: 'dns' }), expect.objectContaining({ name: 'dns-tcp' })];
  expect(slice).toMatchObject({ endpoints: [{ addresses: [serverAddress] }], ports });
});

test('answers follow changes, outlive the API servers, and come back after a fault', async () => {
  const asker = resolver();
  const name = 'late.default.svc.cluster.local';
  await expect(asker.resolve4(name)).rejects.toMatchObject({ code: 'ENOTFOUND' });
  const spec = { ports: [{ port: 80 }] };
  await cluster.apply(service('late', spec));
  await expect.poll(() => asker.resolve4(name).catch(() => [])).toHaveLength(1);
  await cluster.kill('master-0');
  expect(await asker.resolve4(name)).toHaveLength(1);
  await cluster.restart('master-0');
  await cluster.kill('machine/dns');
  await cluster.restart('machine/dns');
  await expect.poll(() => asker.resolve4(name).catch(() => []), { timeout: 20_000 }).toHaveLength(1);
});
