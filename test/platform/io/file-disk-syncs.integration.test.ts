/**
 * Goal: operations that the disk reports as complete are durable. Method: the test records the calls that sync. Each
 * must be complete before the event that depends on it. A crash in a test could not show this, because the page cache
 * survives the process.
 */

import fs from 'node:fs';
import { mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { openFileDisk } from '../../../src/platform/io/disk/file-disk.ts';
import type { DiskCommand, DiskEvent } from '../../../src/runtime/ports/disk-port.ts';
import { has } from '../../support/needs.ts';

let folder = '';
let happened: string[] = [];
const { fdatasync } = fs;
type Handle = Awaited<ReturnType<typeof open>>;
let handles: { sync(this: Handle): Promise<void> };
let sync: () => Promise<void>;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'threemaster-syncs-'));
  happened = [];
  const file = await open(folder, 'r');
  handles = Object.getPrototypeOf(file) as typeof handles;
  await file.close();
  sync = handles.sync;
  handles.sync = async function (this: Handle) {
    await sync.call(this);
    happened.push(`synced ${nameOf(this.fd)}`);
  };
  fs.fdatasync = ((descriptor: number, done: (error: Error | null) => void) =>
    fdatasync(descriptor, (error) => {
      happened.push(`synced ${nameOf(descriptor)}`);
      done(error);
    })) as typeof fdatasync;
  syncBuiltinESMExports();
});

afterEach(async () => {
  handles.sync = sync;
  fs.fdatasync = fdatasync;
  syncBuiltinESMExports();
  await rm(folder, { recursive: true });
});

function nameOf(descriptor: number): string {
  const path = fs.readlinkSync(`/proc/self/fd/${descriptor}`);
  return path === folder ? 'the folder' : basename(path);
}

async function carryOut(command: DiskCommand, isDurable = true): Promise<readonly string[]> {
  const event = await new Promise<DiskEvent>((resolve) => {
    const port = openFileDisk(
      (done) => {
        happened.push((done as DiskEvent).type);
        port.close();
        resolve(done as DiskEvent);
      },
      { path: 'm/store', incarnation: 1 },
      { folder, isDurable },
    );
    port.handle(command);
  });
  expect(event.type).toBe('done');
  return happened.splice(0);
}

const bytes = utf8('text');
const cases: readonly (readonly [DiskCommand, readonly string[]])[] = [
  [{ type: 'create', id: 1, file: 'log', bytes, sync: true }, ['synced log', 'synced the folder', 'done']],
  [{ type: 'append', id: 1, file: 'log', bytes, sync: true }, ['synced log', 'synced the folder', 'done']],
  [{ type: 'append', id: 1, file: 'log', bytes, sync: false }, ['done']],
  [
    { type: 'replace', id: 1, file: 'new', chunks: [bytes], isOptional: false },
    ['synced new.draft', 'synced the folder', 'done'],
  ],
  [
    { type: 'replace', id: 1, file: 'new', chunks: [bytes], isOptional: true },
    ['synced new.draft', 'synced the folder', 'done'],
  ],
  [{ type: 'renew', id: 1, file: 'log', from: 0 }, ['synced log', 'done']],
  [{ type: 'truncate', id: 1, file: 'log', bytes: 2 }, ['synced log', 'done']],
  [{ type: 'delete', id: 1, file: 'log' }, ['synced the folder', 'done']],
];

test.runIf(has('linux')).each(cases)('%j completes only once it is durable', async (command, expected) => {
  await writeFile(join(folder, 'log'), 'before');
  expect(await carryOut(command)).toEqual(expected);
});

test.runIf(has('linux'))('a temporary folder is never synced', async () => {
  for (const [command] of cases.slice(0, 5)) expect(await carryOut(command, false)).toEqual(['done']);
});
