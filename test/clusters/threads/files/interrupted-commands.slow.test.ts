/** Goal: a kill or a full disk during a command loses nothing. Method: see interruptions.ts. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSnapshotFile } from '../../../../src/store/etcd/snapshot-reader.ts';
import { CommandLine } from '../../../support/command.ts';
import { clusterCall, type Image, readImage, recordOperations, runOnFullDisk, without, writeImage } from './images.ts';
import {
  call,
  expectSurvival,
  fullDiskMessage,
  fullDiskPoints,
  isChosen,
  type Scenario,
  timeout,
} from './interruptions.ts';
import { makeSample } from './whole-cluster.ts';

const cli = (line: string): string[] => ['dist/command.js', ...line.split(' ')];
const restore = { from: 1, prepare: (): Image => [], remedy: 'restore' };
const recover = { words: cli('recover --data-dir DIR'), masters: [1], remedy: 'recover' };

const scenarios: readonly Scenario[] = [
  { name: 'restore', ...restore, words: cli('snapshot restore FILE --data-dir DIR --masters 3'), masters: [3] },
  {
    name: 'restore of one master',
    ...restore,
    words: cli('snapshot restore FILE --data-dir DIR --masters 1'),
    // If the marker is incomplete, the advised command has the default number.
    masters: [1, 3],
    isNightly: true,
  },
  { name: 'recover', ...recover, from: 3, prepare: (image) => without(image, 'master-0', 'master-1') },
  {
    name: 'recover without cluster.json',
    ...recover,
    from: 3,
    prepare: (image) => without(image, 'cluster.json'),
    isNightly: true,
  },
  { name: 'recover while running', from: 3, words: call('recover'), masters: [3, 1], isNightly: true },
  { name: 'add a second master', from: 1, words: call('addMaster'), masters: [1, 2] },
  { name: 'add a fourth master', from: 3, words: call('addMaster'), masters: [3, 4], isNightly: true },
  { name: 'remove one of two masters', from: 2, words: call('removeMaster', 'master-0'), masters: [2, 1] },
  {
    name: 'remove one of three masters',
    from: 3,
    words: call('removeMaster', 'master-1'),
    masters: [3, 2],
    isNightly: true,
  },
];

test.for(scenarios.filter(isChosen))(
  '$name survives a kill or a full disk at its file operations',
  { timeout },
  expectSurvival,
);

test.for(['mkdir master-1', 'sync master-1'])('a join names the full disk at %s', { timeout }, async (only) => {
  await using command = new CommandLine();
  const folder = join(command.folder, 'data');
  await makeSample(folder, 1, join(command.folder, 'saved.db'));
  const program = { folder, words: [clusterCall, folder, 'addMaster'] };
  const { code, stderr } = await runOnFullDisk(program, { from: 0, only });
  expect([code, stderr]).toEqual([1, expect.stringMatching(fullDiskMessage)]);
});

test.for([
  ['start', 'sync master-1'],
  ['recover', 'sync master-3'],
] as const)('%s names the full disk that stops a replica at %s', { timeout }, async ([name, only]) => {
  await using command = new CommandLine();
  const folder = join(command.folder, 'data');
  await makeSample(folder, 3, join(command.folder, 'saved.db'));
  const { code, stderr } = await runOnFullDisk({ folder, words: [clusterCall, folder, name] }, { from: 0, only });
  expect([code, stderr]).toEqual([1, expect.stringMatching(fullDiskMessage)]);
});

test('`snapshot save` leaves the old backup or the new one', { timeout }, async () => {
  await using command = new CommandLine();
  const data = join(command.folder, 'data');
  const folder = join(command.folder, 'backups');
  const file = join(folder, 'saved.db');
  mkdirSync(folder);
  await makeSample(data, 1, file);
  const old = readImage(folder);
  const program = { folder, words: [clusterCall, data, 'saveSnapshot', file] };
  const operations = await recordOperations(program);
  const names = operations.map(({ operation }) => operation);
  // Without the sync, a power failure could leave an empty file in place of both.
  expect(names.slice(0, names.indexOf('rename saved.db'))).toContainEqual(
    expect.stringMatching(/^sync saved\.db\.threemaster-/),
  );
  const expectReadable = (content: string): void => {
    expect(readSnapshotFile(Buffer.from(content, 'latin1')).keyValues.length).toBeGreaterThan(15);
  };
  for (const { image } of operations) expectReadable(new Map(image).get('saved.db') ?? '');
  for (const point of fullDiskPoints(operations, 2)) {
    writeImage(folder, old);
    const { code, stderr } = await runOnFullDisk(program, { from: point });
    expect([code, stderr]).toEqual([1, expect.stringMatching(fullDiskMessage)]);
    expect(readdirSync(folder)).toEqual(['saved.db']);
    expectReadable(readFileSync(file, 'latin1'));
  }
});
