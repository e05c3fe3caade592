/** Goal: a kill or a full disk during the upgrade of a data directory loses nothing. Method: see interruptions.ts. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CommandLine } from '../../../support/command.ts';
import { clusterCall, readImage, recordOperations, stateOf, writeImage } from './images.ts';
import { call, expectSurvival, isChosen, type Scenario, timeout } from './interruptions.ts';
import { earlierSample, expectWhole } from './whole-cluster.ts';

const scenarios: readonly Scenario[] = [
  { name: 'upgrade of one master', from: 'one', words: call('start'), masters: [1] },
  { name: 'upgrade of three masters', from: 'three', words: call('start'), masters: [3], isNightly: true },
  { name: 'upgrade of a full store', from: 'full', words: call('start'), masters: [3], isNightly: true },
];

test.for(scenarios.filter(isChosen))(
  '$name survives a kill or a full disk at its file operations',
  { timeout },
  expectSurvival,
);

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
