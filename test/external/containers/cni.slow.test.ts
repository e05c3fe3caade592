/**
 * Linux containers in a network of Debian's CNI plugins: a bridge and the links of `ptp`. They need root, runc, the
 * plugins, and a network namespace without other networks, as `.ci/alone` makes one.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { findPackaged } from '../../support/installed.ts';
import { type Binary, kubectlBinaries } from '../kubectl/binaries.ts';
import { Kubectl } from '../kubectl/kubectl.ts';
import { containerBlocker } from './container-blocker.ts';
import { ImageRoot, missingPackages } from './debian-images.ts';

const binary = kubectlBinaries().at(-1);

/** Returns why the tests cannot run here, or null. */
function blocker(): string | null {
  if (findPackaged('/usr/lib/cni/bridge', 'containernetworking-plugins') === null) return 'they need CNI plugins';
  if (binary === undefined) return 'they need kubectl';
  return missingPackages() ?? containerBlocker();
}

const skipped = blocker();

function network(folder: string, subnet: string, plugin: object): string {
  const ipam = { type: 'host-local', dataDir: join(folder, 'addresses'), ranges: [[{ subnet }]] };
  const tuning = { type: 'tuning', sysctl: { 'net.core.somaxconn': '500' } };
  return JSON.stringify({ cniVersion: '1.0.0', name: 'own', plugins: [{ ...plugin, ipam }, tuning] });
}

function pod(name: string, image: string): string {
  const command = ['sh', '-c', `echo ${name} > /tmp/index.html; exec httpd -f -p 80 -h /tmp`];
  const readinessProbe = { httpGet: { port: 80, path: '/' }, periodSeconds: 1 };
  const containers = [{ name: 'main', image, command, readinessProbe }];
  const spec = { terminationGracePeriodSeconds: 0, containers };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec });
}

describe.skipIf(skipped !== null)(`CNI plugins ${skipped === null ? '' : `(skipped: ${skipped})`}`, () => {
  let folder: string;
  let configuration: string;
  let cluster: Cluster;
  let kubectl: Kubectl;
  let image: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'threemaster-cni-test-'));
    configuration = join(folder, '10-own.conflist');
    const bridge = { type: 'bridge', bridge: 'cni-test', isGateway: true };
    writeFileSync(configuration, network(folder, '10.91.0.0/24', bridge));
    cluster = await Cluster.start({ nodes: 1, runtime: 'containers', registry: true, cni: { confDir: folder } });
    kubectl = new Kubectl(binary as Binary, cluster.access.kubeconfigPath);
    using root = new ImageRoot();
    ({ image } = await cluster.pushImage('test/busybox:1', { directory: root.folder }));
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test('pods have addresses of the network, and reach Services by name', async () => {
    await cluster.apply(pod('one', image));
    await kubectl.ok('expose pod one --port=80');
    // The configuration of new pods can change.
    await cluster.waitFor('pod/one', 'Ready');
    writeFileSync(configuration, network(folder, '10.92.0.0/24', { type: 'ptp' }));
    await cluster.apply(pod('two', image));
    await cluster.waitFor('pod/two', 'Ready');
    const addresses = await kubectl.ok('get pods -o jsonpath={.items[*].status.podIP}');
    expect(addresses).toMatch(/^10\.91\.0\.\d+ 10\.92\.0\.\d+$/);
    await expect
      .poll(() => kubectl.run('exec two -- timeout 2 wget -qO- http://one'))
      .toMatchObject({ stdout: 'one\n' });
    expect(await kubectl.ok('exec two -- cat /proc/sys/net/core/somaxconn')).toBe('500\n');
    await kubectl.ok('delete pod one two');
    const taken = (): readonly string[] =>
      readdirSync(join(folder, 'addresses/own')).filter((name) => /^\d/.test(name));
    await expect.poll(taken).toEqual([]);
  });

  test('the error of a plugin is in an event of the pod and in the condition of the node', async () => {
    writeFileSync(configuration, network(folder, '10.93.0.0/99', { type: 'ptp' }));
    await cluster.apply(pod('three', image));
    const error = 'the CNI plugin ptp has failed: invalid CIDR address: 10.93.0.0/99';
    await expect.poll(() => kubectl.ok('events --for pod/three')).toContain(error);
    await cluster.waitFor('node/node-0', ({ status }) => JSON.stringify(status).includes(error));
  });
});
