/** A start on a full disk. Writes to /dev/full fail because there is no space. */

import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Home } from '../../../src/cli/home.ts';
import type { SavedOptions } from '../../../src/cli/saved-options.ts';
import { persistentFolder } from '../../../src/platform/data-directory/data-folder.ts';
import { has } from '../../support/needs.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'full-disk-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test.runIf(has('linux'))('a disk reserve that does not fit leaves the remaining space free', async () => {
  const data = await persistentFolder(folder);
  symlinkSync('/dev/full', join(folder, 'reserve'));
  await data.keepReserve();
  expect(readdirSync(folder)).not.toContain('reserve');
  await data.cleanUp();
});

test.runIf(has('linux'))('a cluster can start though its record cannot be written yet', async () => {
  const home = new Home({ THREEMASTER_HOME: folder });
  const record = { options: { masters: 1 } as SavedOptions, running: null };
  await home.makeFolder('lab');
  symlinkSync('/dev/full', join(home.folder('lab'), 'record.json.draft'));
  await home.writeIfSpace('lab', record);
  expect(await home.read('lab')).toBeNull();
  await home.writeIfSpace('lab', record);
  expect(await home.read('lab')).toEqual(record);
});
