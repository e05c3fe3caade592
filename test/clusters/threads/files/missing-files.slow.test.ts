/**
 * Goal: a missing file never costs data or the identity of a cluster silently. Method: each file and each folder of a
 * data directory is removed in turn, and the cluster is started.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster, recoverDataDirectory } from '../../../../src/index.ts';
import { CommandLine } from '../../../support/command.ts';
import { type Image, isSweep, readImage, recordOperations, without, writeImage } from './images.ts';
import { checkAll, earlierSample, expectWhole, makeSample, serversOnly } from './whole-cluster.ts';

const timeout = isSweep ? 3_600_000 : 600_000;
const namesIn = (image: Image): string[] => image.map(([name]) => name);
/** These files of three masters are like those of master-0, or do not depend on the number of masters. */
const isRedundant = (name: string): boolean => !/^(master-0|watermark\.1|cluster\.json)/.test(name);

const directories = [
  { from: 1, place: 'data' },
  { from: 1, place: 'copy' },
  { from: 3, place: 'data' },
  ...(isSweep
    ? ([
        { from: 3, place: 'copy' },
        { from: 'three', place: 'data' },
      ] as const)
    : []),
] as const;

test.for(directories)(
  'any file of the $place of $from masters can go missing',
  { timeout },
  async ({ from, place }) => {
    await using command = new CommandLine();
    const data = join(command.folder, 'data');
    const backup = join(command.folder, 'saved.db');
    const sample = await (typeof from === 'number' ? makeSample(data, from, backup) : earlierSample(data, from));
    const folder = join(command.folder, place);
    const check = async (name: string): Promise<void> => {
      writeImage(folder, without(sample.image, name));
      // Only the log of a single master cannot be replaced.
      const isOnlyLog = from === 1 && name.startsWith('master-0');
      await expectWhole(folder, isOnlyLog ? sample : { ...sample, backup: undefined });
    };
    const isAll = isSweep || (from === 1 && place === 'data');
    const names = namesIn(sample.image).filter((name) => isAll || !isRedundant(name));
    await checkAll(names.map((name) => [name, () => check(name)]));
  },
);

test('a single master can continue without its newest segment, and the error admits the loss', async () => {
  await using command = new CommandLine();
  const dataDirectory = join(command.folder, 'data');
  const { image } = await makeSample(dataDirectory, 1, join(command.folder, 'saved.db'));
  rmSync(join(dataDirectory, namesIn(image).findLast((name) => name.endsWith('.log')) ?? ''));
  await expect(Cluster.start({ ...serversOnly, dataDirectory })).rejects.toThrow(
    /file can have had more.*--cut-damaged-log/,
  );
  await using cluster = await Cluster.start({ ...serversOnly, dataDirectory, cutDamagedLog: true });
  expect(await cluster.api.list('configmaps', { namespace: 'default' })).toHaveLength(10);
});

test('the remains of a cluster are not taken for a new data directory', async () => {
  await using command = new CommandLine();
  const dataDirectory = join(command.folder, 'data');
  const { image, backup } = await makeSample(dataDirectory, 1, join(command.folder, 'saved.db'));
  for (const kept of ['identity.json', 'watermark.1']) {
    const remains = image.filter(([name]) => name === kept || name === 'lock.held');
    writeImage(dataDirectory, remains);
    const refusal = new RegExp(`has ${kept} but no cluster.json.*restore a backup`);
    await expect(Cluster.start({ ...serversOnly, dataDirectory })).rejects.toThrow(refusal);
    const restored = await command.run(`snapshot restore ${backup} --data-dir ${dataDirectory}`);
    expect([restored.code, restored.stderr]).toEqual([1, expect.stringContaining(`${kept}): use another folder`)]);
    expect(readImage(dataDirectory)).toEqual(remains);
  }
});

test('a kill during the recovery from an outdated cluster.json does not bring the replaced masters back', async () => {
  await using command = new CommandLine();
  const folder = join(command.folder, 'data');
  const sample = await makeSample(folder, 3, join(command.folder, 'saved.db'));
  await recoverDataDirectory(folder, { survivor: 'master-0' });
  {
    await using cluster = await Cluster.start({ ...serversOnly, dataDirectory: folder });
    await cluster.api.delete('configmap/kept-0-0');
  }
  const digests = Object.fromEntries(Object.entries(sample.digests).filter(([key]) => !key.endsWith('kept-0-0')));
  writeImage(folder, [
    ...without(readImage(folder), 'cluster.json'),
    ...sample.image.filter(([name]) => name === 'cluster.json'),
  ]);
  const operations = await recordOperations({ folder, words: ['dist/command.js', 'recover', '--data-dir', folder] });
  const byRoster = new Map(operations.map(({ image }) => [new Map(image).get('cluster.json'), image]));
  for (const image of byRoster.values()) {
    writeImage(folder, image);
    await expectWhole(folder, { ...sample, digests, backup: undefined });
  }
});

test('a restore that an earlier version left incomplete is refused, and can be run again', async () => {
  await using command = new CommandLine();
  const folder = join(command.folder, 'restored');
  const sample = await makeSample(join(command.folder, 'data'), 1, join(command.folder, 'saved.db'));
  await command.json(`snapshot restore ${sample.backup} --data-dir ${folder} --masters 3`);
  const image = readImage(folder);
  const { clusterId } = JSON.parse(new Map(image).get('cluster.json') ?? '');
  const unfounded = ['cluster.json', JSON.stringify({ clusterId, masters: 0, isFounded: false })] as const;
  writeImage(folder, [unfounded, ...without(image, 'cluster.json', 'identity.json', 'master-1', 'master-2')]);
  expect(await expectWhole(folder, { ...sample, identity: undefined })).toMatchObject({
    remedies: ['restore'],
  });
});

test('a cluster whose whole data directory is gone starts empty only if the folder is named again', async () => {
  await using command = new CommandLine();
  const data = join(command.folder, 'data');
  await command.json(`start --detach --masters 1 --nodes 0 --data-dir ${data}`);
  await command.json('stop');
  rmSync(data, { recursive: true });
  const { code, stderr } = await command.run('start --detach');
  const [, advised] = / (start --name .*)/.exec(stderr) ?? [];
  expect([code, advised]).toEqual([1, expect.stringContaining('--data-dir')]);
  await command.json(`${advised?.replaceAll("'", '')} --detach`);
});
