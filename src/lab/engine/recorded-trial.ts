/**
 * Runs a trial (one test run, given by its seed, options and faults) while recording its coverage or all of its
 * messages. The result is plain data, so that a worker thread can send it back. `fuzz` records coverage, and `replay`
 * records messages.
 */

import { Random } from '../../base/random.ts';
import { Cluster } from '../../cluster/cluster.ts';
import { describeEvent } from '../../cluster/reports/event-feed.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { decodePayload } from '../../runtime/actor/payloads.ts';
import { callSiteOf, markCallSite } from '../../runtime/spawned/call-sites.ts';
import type { Coverage } from '../fuzz/core/coverage.ts';
import { CoverageRecorder } from '../fuzz/core/coverage.ts';
import { planText } from '../fuzz/core/plan-text.ts';
import { layersNote } from '../fuzz/core/report.ts';
import { RunRecorder } from '../recorder/run-recorder.ts';
import { MessageLog } from '../replay/core/message-log.ts';
import { isSpawned } from '../replay/core/participants.ts';
import type { RunRecord } from '../replay/core/run-message.ts';
import type { Recording } from '../reports/core/picture/recording.ts';
import type { StressVerdict } from '../stress/core/verdict.ts';
import { withCallSites } from '../user-code/user-lines.ts';
import type { RecordedDelays } from './core/recorded-delays.ts';
import { clusterFaults, layersOf, type Trial, withNeededLayers } from './core/trial.ts';
import type { TrialObserver, TrialResult } from './run-trial.ts';
import { runTrial } from './run-trial.ts';

export interface TrialTask extends Pick<TrialObserver, 'trustsCluster'> {
  readonly trial: Trial;
  /** Default: only the result. */
  readonly record?: 'coverage' | 'messages';
  /** The delays of an earlier run, which are used again. Default: those of the seed. */
  readonly delays?: RecordedDelays;
}

export interface RecordedTrial extends TrialResult {
  readonly coverage?: Coverage;
  readonly log?: RunLog;
}

export interface RunLog extends RunRecord {
  readonly delays: RecordedDelays;
  /** The data for the run's timeline chart, and the cluster time at which it begins. */
  readonly recording: Recording;
  readonly recordedFromMs: number;
}

/** Runs trials: on a pool of threads, or on this one. */
export interface TrialRunner {
  readonly threads: number;
  run(task: TrialTask): Promise<RecordedTrial>;
}

/**
 * Runs a trial and records it. If the trial started only part of the cluster and the test turns out to need more, it is
 * run again on the whole cluster. `makeTest` returns further options for each run, in place of a module.
 */
export async function recordTrial(task: TrialTask, makeTest?: TrialObserver['makeTest']): Promise<RecordedTrial> {
  const run = (trial: Trial): Promise<RecordedTrial> => {
    const record = (): Promise<RecordedTrial> => runRecorded({ ...task, trial }, makeTest);
    return task.record === 'messages' ? withCallSites(record) : record();
  };
  const result = await run(task.trial);
  const needed = withNeededLayers(task.trial, result);
  return needed === task.trial ? result : { ...(await run(needed)), needsAllLayers: true };
}

async function runRecorded(
  { trial, record, delays, trustsCluster }: TrialTask,
  makeTest: TrialObserver['makeTest'],
): Promise<RecordedTrial> {
  const log = record === 'messages' ? new MessageLog(decodePayload, callSiteOf) : null;
  const coverage = record === 'coverage' ? new CoverageRecorder(new Random(trial.seed ?? 0, 'places')) : null;
  const recorder = log ?? coverage;
  const pictures: { readonly recorder: RunRecorder; readonly fromMs: number }[] = [];
  const actors = new Set<string>();
  let nowMs = (): number => 0;
  const onCluster = (cluster: Cluster): void => {
    nowMs = () => cluster.inspection.clock.trueMs();
    if (log !== null)
      pictures.push({ recorder: new RunRecorder(cluster.inspection, { targets: true }), fromMs: cluster.nowMs() });
    recorder?.open(cluster.inspection.senderOf);
    if (coverage !== null) coverage.timeouts = cluster.inspection.timeouts;
    if (log !== null) followClients(cluster, log);
    cluster.inspection.marks$.subscribe(({ name }) => coverage?.reached(name));
    // A subscription of user code to `cluster.events$` could change when time passes.
    cluster.inspection.events$.subscribe((event) => {
      coverage?.happened(event, nowMs());
      if (event.type === 'actorStarted' && isSpawned(memberOf(event.path))) actors.add(event.path);
      const description = describeEvent(event);
      const sides = 'sides' in event && event.targets.some(isSpawned) ? `: ${event.sides}` : '';
      if (description !== null) log?.addEvent(cluster.nowMs(), description.about, description.text + sides);
    });
  };
  const result = await runTrial(trial, {
    makeTest,
    trustsCluster,
    delays: delays ?? null,
    inspect: (interceptor) => recorder?.around(interceptor) ?? interceptor,
    onCluster,
    onOperation: log === null ? undefined : (...operation) => pictures[0]?.recorder.noteOperation(...operation),
    onFaultTime: (isOpen) => coverage?.setFaultTime(isOpen, nowMs()),
    addEvent: (...event) => log?.addEvent(...event),
  });
  const faults = clusterFaults(trial);
  const plan = faults === null ? undefined : planText(faults);
  const [picture] = pictures;
  const drawn =
    picture === undefined ? null : { recording: picture.recorder.recording(), recordedFromMs: picture.fromMs };
  return {
    ...result,
    // The result of a user's fault function may be something that cannot be sent to another thread.
    verdict: JSON.parse(JSON.stringify(result.verdict)) as StressVerdict,
    ...(log === null || drawn === null
      ? {}
      : {
          log: {
            ...log.record(),
            delays: log.delays,
            plan,
            notes: result.needsAllLayers === false ? layersNote(layersOf(trial)) : [],
            ...drawn,
          },
        }),
    ...(coverage === null ? {} : { coverage: coverage.coverage([...actors]) }),
  };
}

/**
 * Adds client calls and client faults to the log. The simulator does not see these faults as messages, because they act
 * before a request is sent or after its reply has arrived.
 */
function followClients(cluster: Cluster, log: MessageLog): void {
  cluster.inspection.onClientFault(log.takeClientFault);
  cluster.inspection.onCall((to, body, client) => {
    const fail = log.takeClientCall(client, to, markCallSite(body), cluster.nowMs());
    return (outcome) => {
      if (outcome.type === 'failed') fail({ code: outcome.failure.code, atMs: cluster.nowMs() });
    };
  });
}
