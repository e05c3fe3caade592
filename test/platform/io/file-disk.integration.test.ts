/**
 * The file disk keeps its contract: the order of commands, group commit, replacement of files, and errors as events.
 */

import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { openFileDisk } from '../../../src/platform/io/disk/file-disk.ts';
import type { DiskCommand, DiskEvent } from '../../../src/runtime/ports/disk-port.ts';
import { has } from '../../support/needs.ts';

let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'threemaster-disk-'));
});

afterEach(async () => {
  await rm(folder, { recursive: true });
});

/** Gives the commands at once and resolves with their events when all have come. */
async function carryOut(isDurable: boolean, commands: readonly DiskCommand[]): Promise<DiskEvent[]> {
  return new Promise((resolve) => {
    const events: DiskEvent[] = [];
    const emit = (event: unknown): void => {
      events.push(event as DiskEvent);
      if (events.length < commands.length) return;
      port.close();
      resolve(events);
    };
    const port = openFileDisk(
      (event) => setImmediate(emit, event),
      { path: 'm/store', incarnation: 1 },
      { folder, isDurable },
    );
    for (const command of commands) port.handle(command);
  });
}

const append = (id: number, text: string, sync = true): DiskCommand => ({
  type: 'append',
  id,
  file: 'log',
  bytes: utf8(text),
  sync,
});

test.each([true, false])('appends complete and are stored in order (durable: %s)', async (isDurable) => {
  const events = await carryOut(isDurable, [append(1, 'a'), append(2, 'b'), append(3, 'c', false), append(4, 'd')]);
  expect(events).toEqual([1, 2, 3, 4].map((id) => ({ type: 'done', id })));
  expect(await readFile(join(folder, 'log'), 'utf8')).toBe('abcd');
});

test.each([true, false])('creating a file truncates it, and later appends follow (durable: %s)', async (isDurable) => {
  await writeFile(join(folder, 'log'), 'leftover');
  await carryOut(isDurable, [
    { type: 'create', id: 1, file: 'log', bytes: utf8('new '), sync: true },
    append(2, 'tail'),
  ]);
  expect(await readFile(join(folder, 'log'), 'utf8')).toBe('new tail');
});

test('a file is replaced atomically, and temporary files left by a crash are not listed', async () => {
  await writeFile(join(folder, 'old.draft'), 'half');
  const events = await carryOut(true, [
    append(1, 'before'),
    { type: 'replace', id: 2, file: 'log', chunks: [utf8('one '), utf8('two')], isOptional: false },
    { type: 'read', id: 3, file: 'log' },
    { type: 'list', id: 4 },
    { type: 'delete', id: 5, file: 'log' },
    { type: 'read', id: 6, file: 'log' },
  ]);
  const [, , read, listed, , absent] = events;
  expect(read?.type === 'read' && read.bytes !== null ? Buffer.from(read.bytes).toString() : '').toBe('one two');
  expect(listed).toEqual({ type: 'listed', id: 4, files: ['log'] });
  expect(absent).toEqual({ type: 'read', id: 6, bytes: null });
});

test('a failed write emits an event instead of throwing', async () => {
  const [event] = await carryOut(true, [
    { type: 'append', id: 1, file: 'no/such/folder', bytes: utf8('x'), sync: true },
  ]);
  expect(event?.type).toBe('failed');
});

test.each([
  [true, 'done'],
  [false, 'failed'],
])('commands after a failed replacement run only if it was optional (%s)', async (isOptional, outcome) => {
  const events = await carryOut(true, [
    { type: 'replace', id: 1, file: 'no/such/folder', chunks: [utf8('x')], isOptional },
    append(2, 'behind'),
  ]);
  // An optional replacement is carried out beside the other commands.
  const typeOf = (id: number) => events.find((event) => 'id' in event && event.id === id)?.type;
  expect([typeOf(1), typeOf(2)]).toEqual(['failed', outcome]);
});

test('nothing is written behind an append that failed, until the disk is opened again', async () => {
  const events = await carryOut(true, [
    { type: 'append', id: 1, file: 'no/such/folder', bytes: utf8('x'), sync: true },
    append(2, 'behind'),
    { type: 'create', id: 3, file: 'next', bytes: utf8('behind'), sync: true },
    { type: 'list', id: 4 },
  ]);
  expect(events.map(({ type }) => type)).toEqual(['failed', 'failed', 'failed', 'failed']);
  expect(await carryOut(true, [{ type: 'list', id: 1 }])).toEqual([{ type: 'listed', id: 1, files: [] }]);
});

/** Opens a disk that says what it emits, one event at a time. */
function openDisk() {
  const events: DiskEvent[] = [];
  const waiting: ((event: DiskEvent) => void)[] = [];
  const emit = (event: unknown): void => {
    const next = waiting.shift();
    if (next === undefined) events.push(event as DiskEvent);
    else next(event as DiskEvent);
  };
  const port = openFileDisk(emit, { path: 'm/store', incarnation: 1 }, { folder, isDurable: true });
  const next = (): Promise<DiskEvent> =>
    new Promise((resolve) => {
      const event = events.shift();
      if (event === undefined) waiting.push(resolve);
      else resolve(event);
    });
  return { port, next };
}

/** Writing to this file finds no space. */
const fullFile = '/dev/full';

test.runIf(has('linux'))('the log reports a full disk and resumes when there is space', async () => {
  await symlink(fullFile, join(folder, 'log'));
  const { port, next } = openDisk();
  port.handle(append(1, 'one '));
  port.handle(append(2, 'two'));
  expect(await next()).toEqual({ type: 'space', freeBytes: 0 });
  await rm(join(folder, 'log'));
  expect([await next(), await next()]).toEqual([1, 2].map((id) => ({ type: 'done', id })));
  expect(await readFile(join(folder, 'log'), 'utf8')).toBe('one two');
  expect(await next()).toEqual({ type: 'space', freeBytes: expect.any(Number) });
  expect(await readdir(folder)).toEqual(['log', 'reserve']);
  port.close();
});

test.runIf(has('removalOfOpenFiles'))('nothing more is written when somebody has deleted the folder', async () => {
  const { port, next } = openDisk();
  let id = 1;
  port.handle(append(id, 'x'));
  expect(await next()).toEqual({ type: 'done', id });
  await rm(folder, { recursive: true });
  const outcome = async (): Promise<DiskEvent> => {
    id += 1;
    port.handle(append(id, 'x'));
    return next();
  };
  await expect
    .poll(outcome)
    .toEqual({ type: 'failed', id: expect.any(Number), message: `the folder ${folder} was deleted` });
  port.close();
  await mkdir(folder);
});

test.runIf(has('linux'))('a snapshot that does not fit leaves nothing behind, and the log continues', async () => {
  await symlink(fullFile, join(folder, 'snapshot.draft'));
  const { port, next } = openDisk();
  port.handle({ type: 'replace', id: 1, file: 'snapshot', chunks: [utf8('x')], isOptional: true });
  expect(await next()).toMatchObject({ type: 'failed', id: 1 });
  port.handle(append(2, 'log'));
  expect(await next()).toEqual({ type: 'done', id: 2 });
  expect(await readdir(folder)).toEqual(['log']);
  port.close();
});

test('the end of a file is written again in place, and a torn one is cut off', async () => {
  await writeFile(join(folder, 'log'), 'whole torn');
  const events = await carryOut(true, [
    { type: 'truncate', id: 1, file: 'log', bytes: 5 },
    { type: 'renew', id: 2, file: 'log', from: 2 },
  ]);
  expect(events).toEqual([1, 2].map((id) => ({ type: 'done', id })));
  expect(await readFile(join(folder, 'log'), 'utf8')).toBe('whole');
});

test('a file in parts appears with its last part, and never with a gap', async () => {
  const write = async (text: string, offset: number, isLast: boolean) => {
    const part = { offset, isLast };
    const [event] = await carryOut(true, [
      { type: 'replace', id: 1, file: 'state', chunks: [utf8(text)], isOptional: true, part },
    ]);
    return event?.type;
  };
  expect([await write('given up', 0, false), await write('ab', 0, false)]).toEqual(['done', 'done']);
  expect(await readdir(folder)).not.toContain('state');
  expect([await write('cd', 2, true), await write('ef', 4, true)]).toEqual(['done', 'failed']);
  expect(await readFile(join(folder, 'state'), 'utf8')).toBe('abcd');
});

test.each(['abc', 'a', 'abcdef'])(
  'an unsynced file that is created again has only the new content %s',
  async (text) => {
    const create = (id, content) => ({ ...append(id, content, false), type: 'create' });
    await carryOut(true, [create(1, 'xyz'), create(2, text), append(3, '!')]);
    expect(await readFile(join(folder, 'log'), 'utf8')).toBe(`${text}!`);
  },
);
