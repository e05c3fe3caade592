/** The rows in which we may differ from the real programs. */
import type { Scenario } from './scenarios.ts';

/** By the name of the scenario. docs/reference/profiles.md gives the reasons. */
const written: Readonly<Record<string, readonly string[]>> = {
  'the leader of the store restarts gracefully': ['gap in writes, ms'],
  'the active controllers and scheduler restart gracefully': ['until the scheduler acts, ms'],
  'a client calls the leader, which is isolated': ['a read'],
  'a client calls the leader, whose replica is killed': ['a read'],
  'two of three replicas are killed': ['a read'],
  'the master of a follower restarts gracefully': ['gap in writes, ms'],
  'the master of the leader restarts gracefully': ['gap in writes, ms'],
};

interface Difference {
  /** A sentence for the manual. */
  readonly reason: string;
  readonly rowsBySeed: Readonly<Record<number, readonly string[]>>;
}

const scheduler = 'longest pause of the scheduler, ms';
const readyz = '/readyz fail for, ms';
const watchEnd = 'end of the watch, ms';
const writeTime = 'time of a write, ms';

/** The differences in drawn scenarios, by cause. */
export const differences: readonly Difference[] = [
  {
    reason:
      'A real API server that stops gracefully serves its open watches during its last 60 s. Ours ends them first.',
    rowsBySeed: { 7: [watchEnd], 43: [watchEnd] },
  },
  {
    reason:
      'On a slow disk or CPU, real writes take up to three times as long, and a real API server starts more slowly. The likely cause is that etcd also syncs its database file, which the store does not have.',
    rowsBySeed: { 15: [writeTime], 38: [readyz], 41: [writeTime] },
  },
  {
    reason:
      'While some requests hang or are slow, the real scheduler pauses longer. The likely cause is that it waits for each status update, whereas ours sends them concurrently.',
    rowsBySeed: { 8: [scheduler], 57: [scheduler], 58: [scheduler] },
  },
  {
    reason:
      'With one of three external replicas cut off, our load balancer marks both API servers down for a while. The likely cause is that kube-apiserver shares results between health checks, so they reach that replica less regularly.',
    rowsBySeed: { 57: ['writes fail for, ms', 'errors of writes', 'reads fail for, ms', 'errors of reads'] },
  },
  {
    reason: 'Unknown. Writes work 5 s sooner when a paused master resumes after the leader has died.',
    rowsBySeed: { 5: ['writes fail for, ms'] },
  },
  {
    reason: 'Unknown. A Lease changes holders on one side only, in an outage that is close to the renew deadline.',
    rowsBySeed: { 21: ['holder of the scheduler'], 28: ['holder of the controllers'] },
  },
];

export function listedRows({ name, seed }: Scenario): readonly string[] {
  return seed === undefined ? (written[name] ?? []) : differences.flatMap(({ rowsBySeed }) => rowsBySeed[seed] ?? []);
}
