/** The order in which a replica writes its files. The seeds of the store scenario are in the corpus and the search. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { bareCluster, paced } from '../../../src/lab/stress/catalog.ts';
import { stress } from '../../../src/lab/stress/stress.ts';
import type { DiskCommand } from '../../../src/runtime/ports/disk-port.ts';
import { SimulatedDisk } from '../../../src/runtime/sim/simulated-disk.ts';
import { segmentFile } from '../../../src/store/replica/disk-plan.ts';
import { decodeSegmentLengths, segmentLengthsFile } from '../../../src/store/replica/segment-lengths.ts';

// Otherwise a crash between the two writes would look like a loss of data.
test('the lengths of the segments are recorded after the bytes that they count', async () => {
  const { open } = SimulatedDisk.prototype;
  const excesses: number[] = [];
  const spy = vi.spyOn(SimulatedDisk.prototype, 'open').mockImplementation(function watched(this: SimulatedDisk, emit) {
    const port = open.call(this, emit);
    const written = new Map<string, number>();
    const handle = (command: DiskCommand): void => {
      port.handle(command);
      if (command.type !== 'create' && command.type !== 'append') return;
      written.set(command.file, (written.get(command.file) ?? 0) + command.bytes.length);
      for (const [sequence, bytes] of decodeSegmentLengths(command.file === segmentLengthsFile ? command.bytes : null))
        excesses.push(bytes - (written.get(segmentFile(sequence)) ?? 0));
    };
    return { ...port, handle };
  });
  onTestFinished(() => spy.mockRestore());
  await stress({ ...bareCluster, simulated: { seed: 1 }, seconds: 1, workloads: paced(['registers']) });
  expect(Math.max(...excesses)).toBe(0);
});
