/**
 * Goal: a cluster of several machines survives the restart of any of them, of all of them, and the loss of the first.
 * Method: after each restart, all nodes are Ready under their names, and each machine reads the log of the other's pod.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { Cluster, type ClusterStatus } from '../../../src/index.ts';
import type { Kubeconfig } from '../../../src/kubernetes/http/kubeconfig.ts';
import { CommandLine, type Started } from '../../support/command.ts';
import { EtcdServers, hasEtcd } from './etcd-servers.ts';
import { hasMachines, MachineNetwork } from './machine-network.ts';

const patience = { timeout: 60_000, interval: 250 };

describe.skipIf(!hasMachines)('machines that restart', () => {
  let network: MachineNetwork;
  let first: CommandLine;
  let second: CommandLine;
  let founding = '';
  let joining = '';
  let token = '';
  let pods = 0;

  const ask = (from: number, path: string, body: object | null = null): Promise<string> =>
    network.fetch(from, `https://${network.address(from)}:6443/api/v1/${path}`, { token, body });

  async function joinCommandOf(machine: CommandLine): Promise<string> {
    const { stdout } = await machine.run('token');
    return `${stdout.trim().replace('threemaster ', '')} --detach`;
  }

  async function statusOf(machine: CommandLine): Promise<ClusterStatus> {
    return JSON.parse((await machine.run('status --output json')).stdout) as ClusterStatus;
  }

  /** The token is that of the first start, so it has to stay valid, too. */
  async function expectWhole(): Promise<void> {
    const { items } = JSON.parse(await ask(0, 'nodes')) as { items: { metadata: { name: string } }[] };
    expect(items.map(({ metadata }) => metadata.name)).toEqual(['node-0', 'node-1001']);
    await expect.poll(async () => (await first.run('status')).code, patience).toBe(0);
    const reads = ['node-1001', 'node-0'].map(async (nodeName, from) => {
      pods += 1;
      const name = `far-${pods}`;
      const containers = [{ name, image: 'busybox', command: ['sh', '-c', 'echo here; sleep 1000'] }];
      const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { nodeName, containers } };
      await ask(from, 'namespaces/default/pods', pod);
      await expect.poll(() => ask(from, `namespaces/default/pods/${name}/log`).catch(String), patience).toBe('here');
    });
    await Promise.all(reads);
  }

  beforeAll(async () => {
    network = new MachineNetwork(2);
    first = new CommandLine(network.within(0));
    second = new CommandLine(network.within(1));
    const place = `--bind ${network.address(0)} --etcd-servers ${network.etcd}`;
    founding = `start --detach --masters 1 --nodes 1 --runtime worker ${place}`;
    const { kubeconfig } = await first.json<Started>(founding);
    token = (parse(readFileSync(kubeconfig, 'utf8')) as Kubeconfig).users[0]?.user['token'] ?? '';
    joining = await joinCommandOf(first);
    await second.json(joining);
    await second.json('add-node');
    await second.json('remove-node node-1000');
  });

  afterAll(async () => {
    for (const machine of [first, second]) await machine?.[Symbol.asyncDispose]();
    network?.[Symbol.dispose]();
  });

  test('the first one keeps its CA', async () => {
    await first.json('stop');
    await first.json('start --detach');
    await expectWhole();
  });

  test('one that joins again keeps its names, even without its files', async () => {
    await second.json('delete');
    await second.json(joining);
    await expectWhole();
  });

  test('all start at the same time after a kill', async () => {
    for (const machine of [first, second]) process.kill((await machine.json<Started>('status')).pid, 'SIGKILL');
    await Promise.all([first, second].map((machine) => machine.json('start --detach')));
    await expectWhole();
  });

  test('the cluster continues without the first one, which comes back by joining', async () => {
    await Promise.all([first.json('delete'), second.json('stop')]);
    // The server that this command names is gone.
    await second.json(joining);
    await expect
      .poll(async () => (await statusOf(second)).problems, patience)
      .toMatchObject([{ commands: ['remove-node node-0'] }]);
    await second.json('remove-node node-0');
    expect((await second.run('status')).code).toBe(0);

    expect(await first.run(founding)).toMatchObject({ code: 1, stderr: expect.stringContaining('the `join` command') });
    await first.json(await joinCommandOf(second));
    await expectWhole();
    expect((await second.run('remove-node node-0')).stderr).toContain('runs on another machine');
  });

  test('a machine does not start with a CA that the cluster no longer has', async () => {
    await Promise.all([first.json('delete'), second.json('stop')]);
    expect(await first.run(founding)).toMatchObject({ code: 0, stderr: expect.stringContaining('a new CA') });
    const refused = await second.run('start --detach');
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('the `join` command') });
    await second.json(await joinCommandOf(first));
    expect((await statusOf(second)).nodes).toMatchObject([{ name: 'node-1001', ready: true }]);
  });

  test('a program starts a machine that has joined with nothing but its data directory', async () => {
    const dataDirectory = join(second.folder, 'data');
    await second.json('stop');
    await second.json(`${await joinCommandOf(first)} --data-dir ${dataDirectory}`);
    await second.json('stop');
    const program = `const { Cluster } = await import('threemaster');
      const cluster = await Cluster.start({ dataDirectory: process.argv[1] });
      console.log(...cluster.masters(), ...cluster.nodes());
      await cluster.stop();`;
    const node = [...network.within(1), process.execPath].join(' ');
    const { stdout, stderr } = await second.type(`${node} --input-type=module -e "${program}" ${dataDirectory}`);
    expect(stdout, stderr).toBe('master-10 node-1001\n');
  });
});

test.skipIf(!hasEtcd)('an etcd remembers the nodes of a cluster without a data directory', async () => {
  await using servers = await EtcdServers.start(1);
  const options = { nodes: 1, etcd: { endpoints: servers.endpoints } };
  {
    await using cluster = await Cluster.start(options);
    await cluster.addNode();
    await cluster.removeNode('node-0');
  }
  await using cluster = await Cluster.start(options);
  expect(cluster.nodes()).toEqual(['node-1']);
});
