/**
 * The recovery of a replica's folder before it starts: the removed part of the log, the copy that is kept, and the
 * refused folders.
 */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Replay, type ReplayStep } from '../../../actors/store/replay.ts';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { concatBytes, utf8 } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import type { DiskCommand, DiskEvent } from '../../../src/runtime/ports/disk-port.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import { Replica } from '../../../src/store/replica/replica.ts';
import { encodeSegmentLengths } from '../../../src/store/replica/segment-lengths.ts';
import { StoreGroup } from '../../store/replica/store-group.ts';
import { type DirectoryName, unpack } from '../../support/fixtures/data-directories/directories.ts';

type Files = Map<string, Uint8Array>;

const id = 1 as ReplicaId;
const timing = { electionTicks: 30, heartbeatTicks: 5 };
const first = 'segment-0000000001.log';
const second = 'segment-0000000002.log';
const third = 'segment-0000000003.log';

/** The folder of master-0, and whose it is. */
async function load(name: DirectoryName): Promise<{ readonly files: Files; readonly clusterId: string }> {
  const folder = await unpack(name);
  const { clusterId } = JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8')) as { clusterId: string };
  const master = join(folder, 'master-0');
  const files = new Map(readdirSync(master).map((file) => [file, new Uint8Array(readFileSync(join(master, file)))]));
  rmSync(folder, { recursive: true });
  return { files, clusterId };
}

function carryOut(files: Files, command: DiskCommand): DiskEvent {
  const id = 0;
  if (command.type === 'list') return { type: 'listed', id, files: [...files.keys()].toSorted() };
  if (command.type === 'read') return { type: 'read', id, bytes: files.get(command.file) ?? null };
  if (command.type === 'delete') files.delete(command.file);
  if (command.type === 'replace') files.set(command.file, concatBytes(command.chunks));
  if (command.type === 'truncate')
    files.set(command.file, (files.get(command.file) ?? utf8('')).slice(0, command.bytes));
  return { type: 'done', id };
}

function recover(files: Files, clusterId: string, cutsDamage = false): Exclude<ReplayStep, { type: 'reading' }> {
  const intent = { type: 'resume' } as const;
  const base = { clusterId, id, peers: [], intent, timing, tickMs: 10, folder: '', isDurable: true, retentionMs: 0 };
  const replay = new Replay({ ...base, cutsDamage });
  let step = replay.begin();
  while (step.type === 'reading') step = replay.take(carryOut(files, step.command));
  return step;
}

function change(files: Files, file: string, at: number): void {
  const bytes = (files.get(file) as Uint8Array).slice();
  bytes[at] = (bytes[at] as number) ^ 1;
  files.set(file, bytes);
}

test('the torn tail of the last segment is kept until the segment is deleted', async () => {
  const { files, clusterId } = await load('three');
  const whole = files.get(first) as Uint8Array;
  files.set(first, whole.subarray(0, whole.length - 3));
  const step = recover(files, clusterId);
  expect(step).toMatchObject({ type: 'ready', cut: { file: first, damage: null } });
  const kept = [...files.keys()].find((name) => name.startsWith(`${first}.torn-at-`)) ?? '';
  expect(concatBytes([files.get(first) as Uint8Array, files.get(kept) as Uint8Array])).toEqual(whole.subarray(0, -3));
  expect(recover(files, clusterId)).toMatchObject({ type: 'ready', cut: null });
  expect(files.has(kept)).toBe(true);
});

test('a corrupt log is left untouched, or truncated on request with a backup, after which it starts normally', async () => {
  const { files, clusterId } = await load('three');
  const started = recover(files, clusterId);
  if (started.type !== 'ready') throw new Error(started.reason);
  const options = { id, clusterId, start: started.start, random: new Random(1), timing, tickMs: 10 };
  const replica = new Replica({ ...options, nowMs: 0 as MonotonicMs });
  for (const effect of replica.takeEffects()) {
    if (effect.type !== 'persist') continue;
    for (const write of effect.writes) if (write.type === 'create') files.set(write.file, write.bytes);
  }
  const sizeOf = (file: string): number => files.get(file)?.length ?? 0;
  const lengths = [1, 2].map((sequence) => ({ sequence, bytes: sizeOf(`segment-000000000${sequence}.log`) }));
  files.set('segment-lengths', encodeSegmentLengths(lengths));
  change(files, first, 100_000);
  const before = new Map(files);
  const refused = recover(files, clusterId);
  expect(refused).toMatchObject({ type: 'refused', file: first, remains: { lostEntries: expect.any(Number) } });
  expect(files).toEqual(before);
  expect(recover(files, clusterId, true)).toMatchObject({
    type: 'ready',
    cut: { file: first, keptAs: `${first}.damaged`, ...(refused.type === 'refused' ? refused.remains : {}) },
  });
  expect([...files.keys()].toSorted()).toEqual([`${first}.damaged`, `${second}.damaged`, third]);
  expect([files.get(`${first}.damaged`), files.get(`${second}.damaged`)]).toEqual([
    before.get(first),
    before.get(second),
  ]);
  expect(recover(files, clusterId)).toMatchObject({ type: 'ready', cut: null });
});

test('a snapshot with a changed byte is refused by its name, and so is a lost one', async () => {
  const { files, clusterId } = await load('one');
  const file = [...files.keys()].find((name) => name.startsWith('snapshot-')) ?? '';
  const whole = files.get(file) as Uint8Array;
  for (let at = 0; at < whole.length; at += 4_001) {
    files.set(file, whole);
    change(files, file, at);
    expect(recover(files, clusterId), `byte ${at}`).toMatchObject({ type: 'refused', file, remains: null });
  }
  files.delete(file);
  expect(recover(files, clusterId)).toMatchObject({ type: 'refused', file, reason: expect.stringContaining('lost') });
});

/** One replica that made snapshots, as its disk is when it ends. */
function written(writes: number): Files {
  const group = new StoreGroup({ seed: 1, replicas: 1, settings: { snapshotEveryEntries: 100 } });
  group.untilLeader();
  for (let count = 0; count < writes; count += 1) {
    const success = [putOperation(`key-${count % 10}`, utf8(`value ${count}`))];
    group.call(1, { type: 'transaction', transaction: { compares: [], success, failure: [] } });
  }
  group.run(50);
  return new Map(group.hosts.get(id)?.disk.files);
}

function keptIndexOf(step: ReturnType<typeof recover>): number {
  if (step.type !== 'ready' || step.start.type !== 'replayed') throw new Error(JSON.stringify(step));
  const { entries, snapshot } = step.start.log;
  return entries.at(-1)?.index ?? snapshot.index;
}

test('corruption anywhere in a log loses at most the damaged entries', () => {
  const whole = written(250);
  const last = keptIndexOf(recover(new Map(whole), 'test-cluster'));
  const size = (whole.get(first) as Uint8Array).length;
  const snapshotIndex = Math.max(...[...whole.keys()].map((name) => Number(/^snapshot-(\d+)/.exec(name)?.[1] ?? 0)));
  expect(snapshotIndex).toBeGreaterThan(200);
  for (let at = 10; at < size; at += 997) {
    const files = new Map(whole);
    change(files, first, at);
    const cut = recover(files, 'test-cluster', true);
    expect(keptIndexOf(cut), `byte ${at}`).toBeGreaterThanOrEqual(snapshotIndex);
    const lost = cut.type === 'ready' && cut.cut !== null && 'lostEntries' in cut.cut ? cut.cut.lostEntries : 0;
    expect(keptIndexOf(cut) + lost, `byte ${at}`).toBe(last);
    expect(keptIndexOf(recover(files, 'test-cluster')), `byte ${at}`).toBe(keptIndexOf(cut));
  }
});

test('a lost log is recreated from its snapshot with a fresh session', () => {
  const files = written(250);
  files.delete(first);
  files.delete('segment-lengths');
  expect(recover(new Map(files), 'test-cluster')).toMatchObject({ type: 'refused', remains: { lostEntries: 0 } });
  expect(keptIndexOf(recover(files, 'test-cluster', true))).toBeGreaterThan(200);
  expect(files.has(second)).toBe(true);
});
