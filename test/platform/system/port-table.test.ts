/** The ports of pods on a machine with one loopback address. */
import { expect, test } from 'vitest';
import { PortTable } from '../../../src/platform/system/port-table.ts';

const [one, two] = [
  { host: '10.244.0.2', port: 8_080 },
  { host: '10.244.1.2', port: 8_080 },
];
const owner = { thread: 5, parent: 3 };

test('each pod and protocol has its own port, for all who share the memory', () => {
  const table = new PortTable();
  table.add('tcp', one, 50_001, owner);
  table.add('tcp', two, 50_002, owner);
  const other = new PortTable(table.memory);
  expect([one, two].map((pod) => other.machinePortOf('tcp', pod))).toEqual([50_001, 50_002]);
  expect(other.podPortOf('tcp', 50_002)).toEqual(two);
  expect([other.machinePortOf('udp', one), other.podPortOf('udp', 50_002)]).toEqual([null, null]);
});

test('pods with addresses of their own can have the same port of the machine', () => {
  const table = new PortTable();
  for (const pod of [one, two]) table.add('tcp', pod, 50_001, owner);
  expect([one.host, two.host, '127.0.0.1'].map((host) => table.podPortOf('tcp', 50_001, host))).toEqual([
    one,
    two,
    null,
  ]);
});

test('a port is in use until its socket is closed', () => {
  const table = new PortTable();
  const remove = table.add('tcp', one, 50_001, owner) as () => void;
  expect(table.add('tcp', one, 50_002, { thread: 6, parent: 3 })).toBe('EADDRINUSE');
  expect(table.machinePortOf('tcp', one)).toBe(50_001);
  remove();
  expect(table.machinePortOf('tcp', one)).toBeNull();
  expect(table.add('tcp', one, 50_003, owner)).toBeTypeOf('function');
});

test.each([owner.thread, owner.parent])('the end of thread %i frees its ports, and no others', (thread) => {
  const table = new PortTable();
  table.add('tcp', one, 50_001, owner);
  table.add('tcp', two, 50_002, { thread: 8, parent: 7 });
  table.forgetThread(thread);
  expect([one, two].map((pod) => table.machinePortOf('tcp', pod))).toEqual([null, 50_002]);
});

test('a pod of processes has the ports of the machine', () => {
  const table = new PortTable();
  const unshare = table.share(one.host, owner);
  expect([one, two].map((pod) => table.machinePortOf('tcp', pod))).toEqual([8_080, null]);
  unshare();
  expect(table.machinePortOf('tcp', one)).toBeNull();
});

test('the end of a thread removes the ports of the threads that its children have started', () => {
  const table = new PortTable();
  table.addParent(owner);
  table.add('tcp', one, 50_001, { thread: 9, parent: owner.thread });
  table.forgetThread(owner.parent);
  expect(table.machinePortOf('tcp', one)).toBeNull();
});
