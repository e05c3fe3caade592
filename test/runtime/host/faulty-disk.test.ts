/**
 * A disk with faults keeps the guarantees of its port: the order of commands, and no completed command after a failed
 * write.
 */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { type DiskFault, FaultyDisks } from '../../../src/runtime/host/faults/faulty-disk.ts';
import type { DiskCommand, DiskEvent } from '../../../src/runtime/ports/disk-port.ts';

const healthy: DiskFault = { of: 'master-0', slowerByMs: 0, isFull: false, failure: 0 };

/** A disk that completes what it was given when it is told to. */
function openDisk() {
  const world = { nowMs: 0, timers: [] as (() => void)[] };
  const disks = new FaultyDisks({
    after: (_delayMs, run) => void world.timers.push(run),
    nowMs: () => world.nowMs,
    randomOf: (path) => new Random(1, path),
  });
  const given: number[] = [];
  const told: string[] = [];
  let tell = (_event: unknown): void => {};
  const open = disks.around((emit) => {
    tell = emit;
    return { handle: (command) => void given.push((command as DiskCommand).id), close: () => {} };
  });
  const self = { path: 'master-0/store', incarnation: 1 };
  const disk = open((event) => told.push(`${(event as { id: number }).id} ${(event as DiskEvent).type}`), self, null);
  const append = (id: number): void =>
    disk.handle({ type: 'append', id, file: 'log', bytes: new Uint8Array(1), sync: true } satisfies DiskCommand);
  const pass = (ms: number): void => {
    world.nowMs += ms;
    for (const run of world.timers.splice(0)) run();
  };
  return { disks, disk, given, told, append, pass, complete: (id: number) => tell({ type: 'done', id }) };
}

test('without faults, or with those of others, commands go straight to the disk', () => {
  const { disks, given, append } = openDisk();
  append(1);
  disks.setFaults([{ ...healthy, of: 'master-1', isFull: true }]);
  append(2);
  expect(given).toEqual([1, 2]);
});

test('commands to a slow disk are late, and later ones do not overtake them', () => {
  const { disks, given, append, pass } = openDisk();
  disks.setFaults([{ ...healthy, slowerByMs: 50 }]);
  append(1);
  disks.setFaults([]);
  append(2);
  expect(given).toEqual([]);
  pass(50);
  expect(given).toEqual([1, 2]);
});

test('on a full disk, a required write and all later ones wait, and an optional write fails', () => {
  const { disks, disk, given, told, append, complete } = openDisk();
  append(1);
  disks.setFaults([{ ...healthy, isFull: true }]);
  disk.handle({ type: 'replace', id: 2, file: 'copy', chunks: [], isOptional: true } satisfies DiskCommand);
  append(3);
  disk.handle({ type: 'list', id: 4 } satisfies DiskCommand);
  complete(1);
  expect([given, told]).toEqual([[1], ['1 done', '2 failed']]);
  disks.setFaults([]);
  expect(given).toEqual([1, 3, 4]);
});

test('a write fails only after earlier writes complete, and later writes fail too', () => {
  const { disks, disk, given, told, append, complete } = openDisk();
  append(1);
  disks.setFaults([{ ...healthy, failure: 1 }]);
  append(2);
  disk.handle({ type: 'list', id: 3 } satisfies DiskCommand);
  expect([given, told]).toEqual([[1], []]);
  complete(1);
  expect([given, told]).toEqual([[1], ['1 done', '2 failed', '3 failed']]);
  disks.setFaults([]);
  append(4);
  expect(told.at(-1)).toBe('4 failed');
});

test('a failure that waits behind a full disk until its fault is over does not happen', () => {
  const { disks, given, told, append } = openDisk();
  const full = { ...healthy, isFull: true };
  disks.setFaults([full]);
  append(1);
  disks.setFaults([full, { ...healthy, failure: 1 }]);
  append(2);
  disks.setFaults([full]);
  disks.setFaults([]);
  expect([given, told]).toEqual([[1, 2], []]);
});
