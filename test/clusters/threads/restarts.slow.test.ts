/** A cluster with a data directory has the same nodes after a stop, a kill, a recovery and a restore. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster, type ClusterStatus } from '../../../src/index.ts';
import { CommandLine } from '../../support/command.ts';

/** Expects that exactly these nodes run and have a Node object. */
async function expectNodes(cluster: Cluster, names: readonly string[]): Promise<void> {
  expect(cluster.nodes()).toEqual(names);
  expect((await cluster.api.list('nodes')).map(({ metadata }) => metadata.name)).toEqual(names);
}

test('added and removed nodes stay so, with their groups, until the options change', async () => {
  await using command = new CommandLine();
  const dataDirectory = join(command.folder, 'data');
  const nodeGroups = [{ name: 'spot', min: 1, max: 1, capacity: { cpu: '8' } }];
  {
    await using cluster = await Cluster.start({ dataDirectory, nodes: 2, nodeGroups });
    await expect.poll(() => cluster.nodes()).toContain('node-2');
    await Promise.all([cluster.addNode(), cluster.addNode(), cluster.removeNode('node-0')]);
  }
  {
    await using cluster = await Cluster.start({ dataDirectory, nodes: 2, nodeGroups });
    await expectNodes(cluster, ['node-1', 'node-2', 'node-3', 'node-4']);
    await cluster.apply(`{ apiVersion: v1, kind: Pod, metadata: { name: big },
      spec: { containers: [{ name: a, image: nginx, resources: { requests: { cpu: '6' } } }] } }`);
    expect(await cluster.waitFor('pod/big', 'Ready')).toMatchObject({ spec: { nodeName: 'node-2' } });
    await cluster.removeNode('node-4');
  }
  {
    await using cluster = await Cluster.start({ dataDirectory });
    await expectNodes(cluster, ['node-1', 'node-3']);
    expect((await cluster.addNode()).name).toBe('node-5');
  }
  await using cluster = await Cluster.start({ dataDirectory, nodes: 1 });
  await expectNodes(cluster, ['node-1']);
});

test('a large cluster gets the timings for its nodes when the option is left out', async () => {
  await using command = new CommandLine();
  const options = { dataDirectory: join(command.folder, 'data'), controllers: [], scheduler: false } as const;
  const first = await Cluster.start({ ...options, nodes: 101 });
  const { timing, nodesPerThread } = first.inspection.options;
  await first.stop();
  expect(timing.heartbeatFactor).toBeGreaterThan(1);
  await using cluster = await Cluster.start(options);
  expect(cluster.nodes()).toHaveLength(101);
  expect(cluster.inspection.options).toMatchObject({ timing, nodesPerThread });
});

test('the CLI remembers nodes after a kill, and its status fails while one is down', async () => {
  await using command = new CommandLine();
  const status = async (): Promise<readonly [number, ClusterStatus]> => {
    const { code, stdout } = await command.run('status --output json');
    return [code, JSON.parse(stdout) as ClusterStatus];
  };
  await command.start(`--masters 1 --nodes 1 --data-dir ${join(command.folder, 'data')}`);
  for (const line of ['add-node', 'add-node', 'remove-node node-0']) await command.json(line);
  await command.killProcess();
  expect(await command.json('list')).toMatchObject({ clusters: [{ nodes: 2 }] });
  await command.start('--masters 1');
  expect(await status()).toMatchObject([0, { nodes: [{ name: 'node-1' }, { name: 'node-2' }] }]);

  await command.json('kill node-1');
  expect(await status()).toMatchObject([1, { ready: true, problems: [{ commands: ['restart node-1'] }] }]);
  await command.json('restart node-1');
  await command.json('pause cluster');
  expect(await command.run('status')).toMatchObject({ code: 1, stderr: expect.stringContaining('resume cluster') });
  await command.json('resume cluster');
  await expect.poll(async () => (await status())[0]).toBe(0);
});

test('a node that the survivor of a recovery had missed is remembered', async () => {
  await using command = new CommandLine();
  const options = { dataDirectory: join(command.folder, 'data'), controllers: [], scheduler: false, nodes: 0 } as const;
  {
    await using cluster = await Cluster.start({ ...options, masters: 3 });
    await cluster.kill('master-2');
    await cluster.ready();
    await cluster.addNode();
    for (const master of ['master-0', 'master-1']) await cluster.kill(master);
    await cluster.recover({ survivor: 'master-2' });
  }
  await using cluster = await Cluster.start(options);
  expect(cluster.nodes()).toEqual(['node-0']);
});

test('a restored snapshot has the nodes of its cluster, even if that had no data directory', async () => {
  await using command = new CommandLine();
  const [file, data] = ['cluster.db', 'data'].map((name) => join(command.folder, name)) as [string, string];
  {
    await using cluster = await Cluster.start({ nodes: 1 });
    await cluster.waitFor(`node/${(await cluster.addNode()).name}`, 'Ready');
    await cluster.removeNode('node-0');
    // No kubelet has registered this one, so it gets none.
    await cluster.apply('{ apiVersion: v1, kind: Node, metadata: { name: node-7 } }');
    await cluster.saveSnapshot(file);
  }
  await command.json(`snapshot restore ${file} --data-dir ${data} --masters 1`);
  await command.start(`--data-dir ${data}`);
  expect(await command.json('status')).toMatchObject({ nodes: [{ name: 'node-1' }] });
});
