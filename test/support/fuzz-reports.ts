/** Reports of searches with made-up single faults. */
import { type FuzzGaps, type FuzzReport, fuzzReport } from '../../src/lab/fuzz/core/report.ts';
import type { SingleFault } from '../../src/lab/fuzz/core/single-faults.ts';

/** The search has made 40 runs in 60 s. */
export function reportWith(gaps: Partial<FuzzGaps>, violated: Parameters<typeof fuzzReport>[0] = []): FuzzReport {
  const progress = { seconds: 60, threads: 1, runs: 40, endless: 0, situations: 1, quietSeconds: 2, failures: 0 };
  const none = { neverTried: [], neverReached: [], checks: [], warnings: [], doubts: [] };
  return fuzzReport(violated, [], { ...progress, rare: new Set() }, { ...none, ...gaps });
}

const durations = ['brief', 'beyond 1.5s', 'beyond 5s', 'beyond 30s', 'beyond 120s'];
const lasting = [
  'hold',
  'hold the reply',
  'pause the sender',
  'kill the sender',
  'kill the receiver',
  'isolate',
  'slow',
];
const momentary = ['lose', 'lose the reply', 'reset', 'duplicate', 'power loss'];

/** Gives each place some of twelve faults, of which about half were tried. The last place is spared. */
export function singleFaultsAt(places: readonly string[]): SingleFault[] {
  return places.flatMap((place, row) =>
    [...lasting, ...momentary]
      .filter((_, column) => (row + column) % (places.length > 20 ? 6 : 2) === 0)
      .flatMap((fault, column) =>
        (lasting.includes(fault) ? durations.slice(0, 1 + (row % 5)) : ['']).map((duration, index) => {
          const runs = row === places.length - 1 || index > 2 ? 0 : (row + column + index) % 4;
          return { place, fault, duration, runs, failures: 0 };
        }),
      ),
  );
}
