/**
 * Goal: a command that is killed or finds the disk full leaves the old state, the new state, or a refusal whose remedy
 * works. Method: file-faults.cjs enumerates the file operations of the command, and a cluster is started from what a
 * kill or ENOSPC at each of them leaves.
 */
import { join } from 'node:path';
import { expect } from 'vitest';
import { CommandLine } from '../../../support/command.ts';
import type { DirectoryName } from '../../../support/fixtures/data-directories/directories.ts';
import {
  clusterCall,
  type FileOperation,
  type Image,
  isSweep,
  readImage,
  recordOperations,
  runOnFullDisk,
  sampleOf,
  stateOf,
  writeImage,
} from './images.ts';
import { checkAll, earlierSample, expectWhole, makeSample, type Sample, type Verdict } from './whole-cluster.ts';

export interface Scenario {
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

export const call = (...words: string[]): string[] => [clusterCall, 'DIR', ...words];

export const timeout = isSweep ? 3_600_000 : 600_000;
export const fullDiskMessage = /disk .*is full.*free some space/is;

/** Returns the numbers of the operations at which the disk becomes full: all, or `count` that are evenly spread. */
export function fullDiskPoints(operations: readonly FileOperation[], count: number): number[] {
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

export function isChosen({ isNightly }: Scenario): boolean {
  return isSweep || !isNightly;
}

export async function expectSurvival(scenario: Scenario): Promise<void> {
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
    if (code !== 0) expect(stderr, failed).toMatch(fullDiskMessage);
  };
  await checkAll([
    ...sampleOf([...operations.entries()], 16).map(
      ([index, { operation, image }]) => [`kill at ${index}, ${operation}`, () => judge(image)] as const,
    ),
    ['no fault', () => judge(last)],
    ...sampleOf(fullDiskPoints(operations, 2), 6).map(
      (point) => [`ENOSPC at ${point}`, () => fillDisk(point)] as const,
    ),
  ]);
}
