/** Goal: the replicated store keeps its guarantees with all types of faults. Method: seeds of the store scenario. */
import { expect, onTestFinished, test, vi } from 'vitest';
import type { BugName } from '../../../src/base/bugs.ts';
import { runTrial } from '../../../src/lab/engine/run-trial.ts';
import { bareCluster, paced } from '../../../src/lab/stress/catalog.ts';
import { stress } from '../../../src/lab/stress/stress.ts';
import type { DiskCommand } from '../../../src/runtime/ports/disk-port.ts';
import { SimulatedDisk } from '../../../src/runtime/sim/simulated-disk.ts';
import { segmentFile } from '../../../src/store/replica/disk-plan.ts';
import { decodeSegmentLengths, segmentLengthsFile } from '../../../src/store/replica/segment-lengths.ts';
import { storeScenario } from '../../sim/scenarios/scenarios.ts';
import { runSeeds, seedRange, spareSeedRange } from '../../sim/seeds.ts';

test('the store keeps its promises under faults, for seeds 1 to 16', async () => {
  const summary = await runSeeds(storeScenario, {
    seeds: seedRange(1, 16),
    spareSeeds: spareSeedRange(storeScenario, 17),
  });
  expect(summary.describeFailures()).toEqual([]);
  // Seeds in which nothing interesting happened would prove nothing.
  expect(summary.missing(storeScenario.expectedMarks)).toEqual([]);
  expect(summary.operations.of('registers')).toBeGreaterThan(2_000);
});

test.for<[BugName, RegExp]>([
  ['stale-follower', /was committed before the request/],
  ['stuck-lease', /a key is gone when its lease has ended\n.* still exists/],
  ['early-lease', /before its lease expires/],
  ['no-fence', /wrongly evaluates the compare/],
  ['lost-event', /but has skipped/],
  ['early-answer', /without a majority/],
])('the scenario notices %s', async ([bug, violation]) => {
  let text = '';
  for (let seed = 1; seed <= 10 && !violation.test(text); seed += 1) {
    const trial = storeScenario.trial(seed);
    ({ text } = (await runTrial({ ...trial, options: { ...trial.options, bugs: [bug], endsEarly: true } })).verdict);
  }
  expect(text).toMatch(violation);
});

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
