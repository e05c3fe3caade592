/** No command writes its output over a file of a data directory. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { prepareOutputFile } from '../../../../src/platform/io/files/output-file.ts';
import { CommandLine } from '../../../support/command.ts';
import { has } from '../../../support/needs.ts';
import { readImage, without, writeImage } from './images.ts';
import { checkAll, serversOnly } from './whole-cluster.ts';

const refusal = 'belongs to the data directory';

async function stoppedCluster({ folder }: CommandLine): Promise<string> {
  const dataDirectory = join(folder, 'data');
  const cluster = await Cluster.start({ ...serversOnly, masters: 1, serveEtcd: true, dataDirectory });
  await cluster.stop();
  return dataDirectory;
}

test('every file that a cluster writes is protected, even if it is missing, and no other file', async () => {
  await using command = new CommandLine();
  const data = await stoppedCluster(command);
  const image = readImage(data);
  const files = image.flatMap(([name, content]) => (content === null ? [] : [name]));
  expect(files).toContain('etcd/client.key');
  for (const name of files) expect(() => prepareOutputFile(join(data, name)), name).toThrow(refusal);
  for (const name of ['master-0/new.db', 'master-7/segment-0000000001.log', 'watermark.8', 'Cluster.JSON']) {
    expect(() => prepareOutputFile(join(data, name)), name).toThrow(refusal);
  }
  expect(readImage(data)).toEqual(image);
  for (const name of ['saved.db', 'backups/cluster.json', 'etcd/saved.db', '../cluster.json', '../master-0/a.html']) {
    expect(() => prepareOutputFile(join(data, name)), name).not.toThrow();
  }
  writeImage(data, without(image, 'cluster.json'));
  for (const name of files) expect(() => prepareOutputFile(join(data, name)), name).toThrow(refusal);
});

test.runIf(has('symbolicLinks'))('symbolic links cannot bypass the protection', async () => {
  await using command = new CommandLine();
  const data = await stoppedCluster(command);
  const links = join(command.folder, 'links');
  mkdirSync(links);
  symlinkSync('../data/cluster.json', join(links, 'file'));
  symlinkSync(join(data, 'master-0'), join(links, 'folder'));
  symlinkSync(join(data, 'watermark.9'), join(links, 'dangling'));
  for (const name of ['file', 'folder/new.db', 'dangling']) {
    expect(() => prepareOutputFile(join(links, name)), name).toThrow(refusal);
  }
});

test('commands and options that write files refuse those of a data directory', { timeout: 600_000 }, async () => {
  await using command = new CommandLine();
  const data = await stoppedCluster(command);
  const before = readImage(data);
  const file = join(data, 'cluster.json');
  const backup = join(command.folder, 'saved.db');
  await command.start('--masters 1 --nodes 0 --registry');
  await command.json(`snapshot save ${backup}`);
  const lines = [
    `snapshot save ${file}`,
    `snapshot restore ${backup} --data-dir ${join(data, 'master-0')}`,
    `image save any ${file}`,
    `start --detach --name other --masters 1 --nodes 0 --kubeconfig ${join(data, 'identity.json')}`,
    `start --detach --name nested --masters 1 --nodes 0 --data-dir ${join(data, 'master-0')}`,
    `lab failover --report ${file}`,
    `lab replay test/support/fixtures/failure-files/0.3.0/pages-1.json --html ${file}`,
  ];
  const audit = {
    file,
    policy: { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules: [{ level: 'Metadata' }] },
  } as const;
  const check = async (run: () => Promise<string>): Promise<void> => {
    writeImage(data, before);
    expect(await run()).toContain(refusal);
    expect(readImage(data)).toEqual(before);
  };
  const startAudited = (): Promise<string> =>
    Cluster.start({ ...serversOnly, masters: 1, apiServer: { audit } }).then(
      (cluster) => cluster.stop().then(() => 'started'),
      ({ message }: Error) => message,
    );
  await checkAll([
    ...lines.map((line) => [line, () => check(async () => (await command.run(line)).stderr)] as const),
    ['apiServer.audit', () => check(startAudited)],
  ]);
});
