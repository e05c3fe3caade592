/** Repeats a test on any thread, and returns its verdict and its messages as plain data. */

import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import { MessageInterceptor } from '../../../src/tools/lab/engine/interceptor.ts';
import type { RecordedDelays } from '../../../src/tools/lab/engine/recorded-delays.ts';
import { MessageLog } from '../../../src/tools/lab/replay/message-log.ts';
import type { RunEvent, RunMessage } from '../../../src/tools/lab/replay/run-message.ts';
import type { StressVerdict } from '../../../src/tools/lab/stress/verdict.ts';
import { type Cluster, runningOf } from '../../cluster/cluster.ts';
import { happeningOf } from '../../cluster/reports/happenings.ts';
import { runTest } from '../engine/run-trial.ts';

export interface RepeatTask {
  readonly test: Trial;
  /** The delays of an earlier run, which are used again. Null for those of the seed. */
  readonly delays: RecordedDelays | null;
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
  readonly delays: RecordedDelays;
}

export async function repeat({ test, delays, withMessages }: RepeatTask): Promise<Repeated> {
  const way = new MessageInterceptor(test, delays);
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

function logOf({ messages, events, delays }: MessageLog): RunLog {
  return { messages, events, delays };
}

/** The result of a user's fault function may be something that cannot be sent to another thread. */
function asData(verdict: StressVerdict): StressVerdict {
  return JSON.parse(JSON.stringify(verdict)) as StressVerdict;
}
