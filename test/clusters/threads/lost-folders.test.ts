/** A start says when its data directory has lost the files of volumes or images. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

test('a start warns once of each lost folder', async () => {
  const dataDirectory = mkdtempSync(join(tmpdir(), 'threemaster-lost-'));
  onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }));
  async function warningsOfStart(): Promise<string[]> {
    const lines: string[] = [];
    const progress = (line: string) => void lines.push(line);
    await (await Cluster.start({ masters: 1, nodes: 0, controllers: [], dataDirectory, progress })).stop();
    return lines.filter((line) => line.startsWith('warning'));
  }
  expect(await warningsOfStart()).toEqual([]);
  for (const name of ['volumes', 'registry']) rmSync(join(dataDirectory, name), { recursive: true });
  expect(await warningsOfStart()).toEqual([
    expect.stringMatching(/volumes is missing, so persistent volumes start empty/),
    expect.stringMatching(/registry is missing, so images must be pushed again/),
  ]);
  expect(await warningsOfStart()).toEqual([]);
});
