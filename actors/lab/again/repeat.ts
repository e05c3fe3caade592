/** Repeats a test on any thread, and returns its verdict and its messages as plain data. */
import type { Conditions } from '../../../src/tools/lab/again/conditions.ts';
import type { PlainTest } from '../../../src/tools/lab/again/failure.ts';
import { MessageLog } from '../../../src/tools/lab/again/message-log.ts';
import type { RunEvent, RunMessage } from '../../../src/tools/lab/again/run-message.ts';
import { WayChanger } from '../../../src/tools/lab/again/way-changer.ts';
import type { StressVerdict } from '../../../src/tools/lab/stress/verdict.ts';
import { type Cluster, runningOf } from '../../cluster/cluster.ts';
import { happeningOf } from '../../cluster/reports/happenings.ts';
import { runTest } from './run-test.ts';

export interface RepeatTask {
  readonly test: PlainTest;
  /** The delays of an earlier run, which are used again. Null for those of the seed. */
  readonly conditions: Conditions | null;
  /** Without it, only the verdict is returned. */
  readonly withMessages: boolean;
}

export interface Repeated {
  readonly verdict: StressVerdict;
  readonly trace: string;
  readonly log: RunLog | null;
}

export interface RunLog {
  readonly messages: readonly RunMessage[];
  readonly events: readonly RunEvent[];
  readonly conditions: Conditions;
}

export async function repeat({ test, conditions, withMessages }: RepeatTask): Promise<Repeated> {
  const way = new WayChanger(test, conditions);
  const log = withMessages ? new MessageLog(way) : null;
  const onCluster = (cluster: Cluster): void => (log === null ? undefined : recordEvents(cluster, log));
  const { verdict, trace } = await runTest(test, { inspector: log ?? way, way, onCluster, log });
  return { verdict: asData(verdict), trace: trace ?? '', log: log === null ? null : logOf(log) };
}

/** Takes the events from their source. A subscription of user code could change when time passes. */
function recordEvents(cluster: Cluster, log: MessageLog): void {
  runningOf(cluster).reports.events$.subscribe((event) => {
    const told = happeningOf(event);
    if (told !== null) log.tell(cluster.nowMs(), told.about, told.text);
  });
}

function logOf({ messages, events, conditions }: MessageLog): RunLog {
  return { messages, events, conditions };
}

/** The result of a user's fault function may be something that cannot be sent to another thread. */
function asData(verdict: StressVerdict): StressVerdict {
  return JSON.parse(JSON.stringify(verdict)) as StressVerdict;
}
