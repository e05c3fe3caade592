/** Clusters on threads that lose their majority for good: snapshots, and recoveries while they run and when they do not. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster, type RecoveryReport, recoverDataDirectory } from '../../../src/index.ts';
import { CommandLine } from '../../support/command.ts';

const serversOnly = { nodes: 0, controllers: [], scheduler: false } as const;
const lamp = '{ apiVersion: v1, kind: ConfigMap, metadata: { name: lamp }, data: { is: bright } }';

function filesIn(folder: string): Record<string, string> {
  return Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'base64')]));
}

test('the CLI saves and recovers a running cluster, which keeps its address and survives a kill', async () => {
  await using command = new CommandLine();
  const [data, file, restored] = ['data', 'last.db', 'restored'].map((name) => join(command.folder, name));
  const { url } = await command.start(`--masters 3 --nodes 1 --data-dir ${data}`);
  expect((await command.run('recover')).stderr).toContain('a majority of the masters is running');
  await command.run('kill master-0');
  await command.run('kill master-1');
  expect((await command.run(`snapshot save ${file}`)).stderr).toContain('the snapshot was taken from master-2');
  expect((await command.run('status')).stdout).toContain('recover --name default');
  const report = await command.json<RecoveryReport>('recover');
  expect(report).toMatchObject({ master: 'master-3', survivor: 'master-2', oldFiles: `${data}/master-2` });
  expect((await command.run('add-master')).stdout).toContain('master-4 has joined');
  await command.killProcess();
  expect(await command.start('--nodes 1')).toMatchObject({ url, masters: 2 });
  expect((await command.run('restart master-1')).stderr).toContain('was replaced by a recovery');
  await command.killProcess();

  await command.json(`snapshot restore ${file} --data-dir ${restored} --masters 1`);
  await using cluster = await Cluster.start({ ...serversOnly, dataDirectory: restored as string });
  expect(await cluster.store.revision()).toBeGreaterThanOrEqual(report.revision);
  expect((await cluster.api.get('node/node-0')).metadata.name).toBe('node-0');
}, 180_000);

test('a data directory is recovered without a change of the old files, even after an attempt that was cut short', async () => {
  await using command = new CommandLine();
  const dataDirectory = join(command.folder, 'data');
  const first = await Cluster.start({ ...serversOnly, masters: 3, dataDirectory });
  await first.kill('master-0');
  await first.apply(lamp);
  await expect(recoverDataDirectory(dataDirectory)).rejects.toThrow('is in use');
  await first.stop();
  await expect(recoverDataDirectory(dataDirectory)).rejects.toMatchObject({ code: 'hasQuorum' });
  await expect(recoverDataDirectory(command.folder)).rejects.toThrow('expected the data directory of a cluster');
  for (const master of ['master-0', 'master-1']) rmSync(join(dataDirectory, master), { recursive: true });
  await expect(Cluster.start({ ...serversOnly, dataDirectory })).rejects.toThrow('threemaster recover --data-dir');
  const before = filesIn(join(dataDirectory, 'master-2'));

  // An earlier attempt has left a folder without a log, whose name must not be used again.
  mkdirSync(join(dataDirectory, 'master-3', 'segment-0000000001.log'), { recursive: true });
  expect((await command.run(`recover --data-dir ${dataDirectory}`)).stdout).toContain('master-4 replaces');
  expect(filesIn(join(dataDirectory, 'master-2'))).toEqual(before);

  // A number that a second machine would have, if there were an etcd.
  const clusterFile = join(dataDirectory, 'cluster.json');
  const record = JSON.parse(readFileSync(clusterFile, 'utf8'));
  writeFileSync(
    clusterFile,
    JSON.stringify({ ...record, masters: { ...record.masters, next: 12 }, checksum: undefined }),
  );
  cpSync(join(dataDirectory, 'master-2'), join(dataDirectory, 'master-1'), { recursive: true });
  await using second = await Cluster.start({ ...serversOnly, nodes: 1, dataDirectory });
  expect([...second.masters(), ...second.nodes()]).toEqual(['master-4', 'node-0']);
  expect(await second.api.get('configmap/lamp')).toMatchObject({ data: { is: 'bright' } });
}, 120_000);
