/**
 * Goal: a command that is killed or finds the disk full leaves the old state, the new state, or a refusal whose remedy
 * works. Method: file-faults.cjs enumerates the file operations of the command, and a cluster is started from what a
 * kill or ENOSPC at each of them leaves.
 */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSnapshotFile } from '../../../src/store/etcd/snapshot-reader.ts';
import { CommandLine } from '../../command.ts';
import type { DirectoryName } from '../../fixtures/data-directories/directories.ts';
import {
  clusterCall,
  type FileOperation,
  type Image,
  isSweep,
  readImage,
  recordOperations,
  runOnFullDisk,
  shareOf,
  stateOf,
  without,
  writeImage,
} from './images.ts';
import { checkAll, earlierSample, expectWhole, makeSample, type Sample, type Verdict } from './whole-cluster.ts';

interface Scenario {
  readonly name: string;
  /** The number of masters of a new cluster, or a directory of an earlier version. */
  readonly from: number | DirectoryName;
  /** Returns the folder on which the command begins. */
  readonly prepare?: (image: Image) => Image;
  /** The arguments of `node`. DIR and FILE stand for the data directory and its backup. */
  readonly words: readonly string[];
  /** The allowed numbers of masters afterwards. */
  readonly masters: readonly number[];
  /** The allowed remedy. */
  readonly remedy?: string;
  readonly isNightly?: true;
}

const cli = (line: string): string[] => ['dist/command.js', ...line.split(' ')];
const call = (...words: string[]): string[] => [clusterCall, 'DIR', ...words];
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
  { name: 'upgrade of one master', from: 'one', words: call('start'), masters: [1] },
  { name: 'upgrade of three masters', from: 'three', words: call('start'), masters: [3], isNightly: true },
  { name: 'upgrade of a full store', from: 'full', words: call('start'), masters: [3], isNightly: true },
];

const timeout = isSweep ? 3_600_000 : 600_000;
const fullDiskMessage = /disk .*is full.*free some space/is;

/** Returns the numbers of the operations at which the disk becomes full: all, or `count` that are evenly spread. */
function fullDiskPoints(operations: readonly FileOperation[], count: number): number[] {
  const all = [...operations.filter(({ needsSpace }) => needsSpace).keys()];
  const stride = isSweep ? 1 : Math.ceil(all.length / count);
  return all.filter((number) => number % stride === stride >> 1);
}

/** Returns a check that skips states which it has seen. */
function judgeOf(folder: string, { masters, remedy }: Scenario, sample: Sample) {
  const known = new Map<string, Verdict>();
  const seen = new Set<string>();
  const expected = remedy === 'restore' ? { ...sample, identity: undefined } : { ...sample, backup: undefined };
  return async (image: Image): Promise<void> => {
    // An empty folder is the old state of a restore.
    if (seen.has(stateOf(image)) || (remedy === 'restore' && image.length === 0)) return;
    seen.add(stateOf(image));
    writeImage(folder, image);
    const verdict = await expectWhole(folder, expected, known);
    expect(verdict.remedies.filter((used) => used !== remedy)).toEqual([]);
    expect(masters).toContain(verdict.masters);
  };
}

test.for(scenarios.filter(({ isNightly }) => isSweep || !isNightly))(
  '$name survives a kill or a full disk at its file operations',
  { timeout },
  async (scenario) => {
    await using command = new CommandLine();
    const folder = join(command.folder, 'data');
    const backup = join(command.folder, 'saved.db');
    const { from, prepare = (image: Image) => image } = scenario;
    const sample = await (typeof from === 'number' ? makeSample(folder, from, backup) : earlierSample(folder, from));
    const program = { folder, words: scenario.words.map((word) => ({ DIR: folder, FILE: backup })[word] ?? word) };
    const judge = judgeOf(folder, scenario, sample);
    writeImage(folder, prepare(sample.image));
    const operations = await recordOperations(program);
    const last = readImage(folder);
    expect(operations.map(({ operation }) => operation)).toContain('rename cluster.json');

    const fillDisk = async (point: number): Promise<void> => {
      writeImage(folder, prepare(sample.image));
      // A running replica waits for space, so it must get some in the end.
      const count = program.words[0] === clusterCall ? 3 : undefined;
      const { code, stderr, failed } = await runOnFullDisk(program, { from: point, count });
      await judge(readImage(folder));
      // A failed sync of its log stops a replica, like any failure of the disk. Then `status` has the reason.
      if (code !== 0 && !failed.includes('fdatasync')) expect(stderr, failed).toMatch(fullDiskMessage);
    };
    await checkAll([
      ...shareOf([...operations.entries()]).map(
        ([index, { operation, image }]) => [`kill at ${index}, ${operation}`, () => judge(image)] as const,
      ),
      ['no fault', () => judge(last)],
      ...shareOf(fullDiskPoints(operations, 2)).map((point) => [`ENOSPC at ${point}`, () => fillDisk(point)] as const),
    ]);
  },
);

test.for(['mkdir master-1', 'sync master-1'])('a join names the full disk at %s', { timeout }, async (only) => {
  await using command = new CommandLine();
  const folder = join(command.folder, 'data');
  await makeSample(folder, 1, join(command.folder, 'saved.db'));
  const program = { folder, words: [clusterCall, folder, 'addMaster'] };
  const { code, stderr } = await runOnFullDisk(program, { from: 0, only });
  expect([code, stderr]).toEqual([1, expect.stringMatching(fullDiskMessage)]);
});

test('the pre-upgrade backup is complete if it exists', { timeout }, async () => {
  await using command = new CommandLine();
  const folder = join(command.folder, 'data');
  const sample = await earlierSample(folder, 'full');
  const operations = await recordOperations({ folder, words: [clusterCall, folder, 'start'] });
  const prefix = 'before-upgrade/';
  const copies = [...operations.map(({ image }) => image), readImage(folder)]
    .filter((image) => image.some(([name]) => `${name}/` === prefix))
    .map((image) =>
      image.flatMap(([name, bytes]) => (name.startsWith(prefix) ? [[name.slice(prefix.length), bytes] as const] : [])),
    );
  const distinct = new Map(copies.map((image) => [stateOf(image), image]));
  expect(distinct.size).toBe(1);
  writeImage(folder, copies[0] ?? []);
  expect(await expectWhole(folder, sample)).toEqual({ remedies: [], masters: 3 });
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
  expect(names.slice(0, names.indexOf('rename saved.db'))).toContain('sync saved.db.draft');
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
