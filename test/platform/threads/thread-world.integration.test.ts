/** Orders of events and delays that real threads produce only rarely. */
import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ThreadWorld, trueMs } from '../../../src/platform/threads/thread-world.ts';
import { ProcessClock, processClockMemory } from '../../../src/runtime/host/process-clock.ts';

test('the process survives if a peer is unlinked while its port closes', async () => {
  const world = new ThreadWorld({ thread: 'own', clusterSeed: 1, roles: [], report: () => {} });
  onTestFinished(() => world.close());
  const [mesh, link] = [new MessageChannel(), new MessageChannel()];
  const posted = new Int32Array(new SharedArrayBuffer(4));
  await world.control().joinMesh({ port: mesh.port1, posted });
  link.port1.on('close', () => {
    mesh.port2.postMessage({ type: 'unlink', peer: 'other' });
    Atomics.add(posted, 0, 1);
  });
  world.connect('other', [], link.port1);
  expect(world.host.transport.peers()).toEqual(['other']);

  link.port2.close();
  await once(link.port1, 'close');
  expect(world.host.transport.peers()).toEqual([]);
});

test('a slow thread that is woken too late still runs in that period', async () => {
  const state = new Int32Array(new SharedArrayBuffer(4));
  const world = new ThreadWorld({ thread: 'own', clusterSeed: 1, roles: [], report: () => {}, state });
  const { wait } = Atomics;
  // Only the first wake-ups are late, so that a thread that misses its periods gets a turn in the end.
  const waits = vi
    .spyOn(Atomics, 'wait')
    .mockImplementation((cells, index, value, ms) =>
      wait(cells, index, value, ms + (waits.mock.calls.length < 3 ? 20 : 0)),
    );
  onTestFinished(() => {
    waits.mockRestore();
    world.close();
  });
  const turn = new Promise((resolve) => vi.spyOn(world.host, 'turn').mockImplementation(resolve));
  const processors = [{ thread: 'own', runMs: 1, ofMs: 200, shiftMs: trueMs() - 2 }];
  world.control().setHostFaults({ clocks: [], disks: [], processors });
  world.wake();
  await turn;
  expect(waits.mock.calls.length).toBeLessThanOrEqual(1);
});

test('a slow thread lags from the end of its rest on, so that followers wait for one that is woken late', async () => {
  const state = new Int32Array(new SharedArrayBuffer(4));
  const clock = { memory: processClockMemory(), thread: 0 };
  const world = new ThreadWorld({ thread: 'own', clusterSeed: 1, roles: [], report: () => {}, state, clock });
  const ofPeer = new ProcessClock(clock.memory, clock.thread);
  const lags = new Promise<readonly number[]>((resolve) => {
    vi.spyOn(Atomics, 'wait').mockImplementation((_cells, _index, _value, ms = 0) => {
      resolve([0, ms + 400].map((laterMs) => ofPeer.lagMs(trueMs() + laterMs)));
      return 'timed-out';
    });
  });
  onTestFinished(() => {
    vi.restoreAllMocks();
    world.close();
  });
  const processors = [{ thread: 'own', runMs: 1, ofMs: 3_600_000, shiftMs: trueMs() - 2 }];
  world.control().setHostFaults({ clocks: [], disks: [], processors });
  world.wake();
  const [resting, late] = await lags;
  expect(resting).toBe(0);
  expect(late).toBeGreaterThanOrEqual(400);
});
