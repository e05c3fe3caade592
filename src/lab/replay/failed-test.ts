/**
 * Saves the trace viewer page for a failed `clusterTest` of `threemaster/vitest`, with the events of its cluster and,
 * in simulation, all messages.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { decodePayload } from '../../runtime/actor/payloads.ts';
import { MessageInterceptor } from '../engine/core/interceptor.ts';
import type { RunViolation } from '../engine/core/violation.ts';
import { countText, errorText } from '../reports/core/format.ts';
import type { Timeline } from '../reports/timeline.ts';
import { namesInText } from '../stress/core/names.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { MessageLog } from './core/message-log.ts';
import type { RunRecord } from './core/run-message.ts';
import { timelineEvents } from './core/timeline-events.ts';
import { runView } from './core/view/run-view.ts';
import { inClusterTime } from './core/view/trace-view.ts';
import { saveTracePage } from './trace-page.ts';

/** A longer run would take too much time and memory to record. */
const messagesMax = 300_000;

export interface FailedTest {
  readonly name: string;
  readonly error: { readonly name?: string; readonly message: string };
  /** It must still run. */
  readonly cluster: Cluster;
  readonly timeline: Timeline;
}

/** Writes the page, and resolves with the line of a report that has its path. */
export async function saveFailedTest(file: string, { name, error, cluster, timeline }: FailedTest): Promise<string> {
  const text = `${error.name ?? 'Error'}: ${error.message}`;
  const atMs = cluster.nowMs();
  // Vitest's copy of an error has no prototype.
  const source = sourceOf({ ...error });
  const violation: RunViolation = { claim: name, text, atMs, names: namesInText(text), source };
  const { picture, entries } = timeline;
  const recorded = await recordByReplay(cluster).catch(errorText);
  const record = typeof recorded === 'string' ? { messages: [], events: [] } : recorded;
  const events = [...record.events, ...timelineEvents(entries, record)].toSorted((a, b) => a.atMs - b.atMs);
  const view = runView({ ...record, events }, violation, `Failed: ${name}`);
  const notes = typeof recorded === 'string' ? [`This trace has events but no messages: ${recorded}.`] : [];
  return saveTracePage(file, () => ({ ...view, notes, recording: inClusterTime(picture.recording, picture.fromMs) }));
}

/**
 * Records the messages by forking the cluster, which repeats the simulation from its start. So a test that passes pays
 * nothing for the recording.
 */
async function recordByReplay({ inspection }: Cluster): Promise<RunRecord> {
  const count = inspection.universe?.messages.last;
  if (count === undefined) throw new Error('only a cluster with the option simulated records them');
  if (count > messagesMax) throw new Error(`the run has more than ${countText(messagesMax, 'message')}`);
  const log = new MessageLog(decodePayload).around(new MessageInterceptor({ seed: null, steps: [] }, null));
  const fork = await inspection.fork(log);
  const record = log.record();
  await fork.inspection.abort();
  return { ...record, messages: record.messages.slice(0, count) };
}
