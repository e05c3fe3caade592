/** The rows in which we may differ from the real programs. */
import type { Scenario } from './scenarios.ts';

/** By the name of the scenario. docs/reference/profiles.md gives the reasons. */
const written: Readonly<Record<string, readonly string[]>> = {
  'the leader of the store restarts gracefully': ['gap in writes, ms'],
  'the active controllers and scheduler restart gracefully': ['until the scheduler acts, ms'],
  'a client at the leader, which is cut off': ['a read'],
  'a client at the leader, whose replica is killed': ['a read'],
  'two of three replicas are killed': ['a read'],
  'a quota of 8 MB, and updates of 200 kB': ['a new Lease'],
};

interface Difference {
  /** A sentence for the manual. */
  readonly reason: string;
  readonly rowsBySeed: Readonly<Record<number, readonly string[]>>;
}

/** The differences in drawn scenarios, by cause. */
export const differences: readonly Difference[] = [];

export function listedRows({ name, seed }: Scenario): readonly string[] {
  return seed === undefined ? (written[name] ?? []) : differences.flatMap(({ rowsBySeed }) => rowsBySeed[seed] ?? []);
}
