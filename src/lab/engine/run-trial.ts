/**
 * Runs one trial on the current thread: starts a new cluster, injects the trial's faults, and runs its subject. A trial
 * is the description of one test run (seed, options and fault plan), and the subject is what it tests, such as
 * workloads or a controller. `stress`, `fuzz`, `replay` and the other lab functions all run their clusters here.
 */

import type { ClusterOptions } from '../../cluster/options/options.ts';
import { Cluster, nodePlatform } from '../../platform/cluster/node-platform.ts';
import { inNextTurn } from '../../platform/nodejs/scopes/real-work.ts';
import { followScopes } from '../../platform/nodejs/scopes/uncaught.ts';
import type { Inspector } from '../../runtime/host/inspector.ts';
import { controllerSubject } from '../controllers/simulated/controller-subject.ts';
import { bareVerdict, findingOf } from '../stress/core/verdict.ts';
import { workloadsSubject } from '../stress/workloads-subject.ts';
import { TestScope } from '../user-code/test-scope.ts';
import { FloodMeter } from './core/flood.ts';
import { MessageInterceptor } from './core/interceptor.ts';
import type { RecordedDelays } from './core/recorded-delays.ts';
import type { TrialPlan } from './core/trial.ts';
import { clusterFaults, messageChanges, type Trial } from './core/trial.ts';
import type { SubjectContext, SubjectResult, TrialSubject } from './subject.ts';

export interface TrialResult extends SubjectResult {
  /** The digest of all messages between threads. Null on real threads. */
  readonly trace: string | null;
}

export interface TrialObserver
  extends Pick<SubjectContext, 'onFaultTime' | 'onOperation' | 'moduleErrors$' | 'trustsCluster'> {
  /** The delays of an earlier run, which are used again. Default: those of the seed. */
  readonly delays?: RecordedDelays | null;
  /** Returns further options of the test, in place of a module. */
  readonly makeTest?: (() => object | Promise<object>) | undefined;
  /** Returns an inspector that sees all messages, and passes them to the given one. */
  readonly inspect?: (interceptor: Inspector) => Inspector;
  /** Is called before the subject begins. */
  readonly onCluster?: (cluster: Cluster) => void;
  readonly addEvent?: (atMs: number, about: string, text: string) => void;
}

/** Rejects with ClusterOptionsError for invalid options, and with FaultPlanError for an invalid plan. */
export async function runTrial(trial: Trial, observer: TrialObserver = {}): Promise<TrialResult> {
  const { makeTest } = observer;
  const subjectOf = trial.subject === 'controller' ? controllerSubject : workloadsSubject;
  const load = async (): Promise<TrialSubject> =>
    subjectOf({ ...trial, options: { ...(await makeTest?.()), ...trial.options } });
  if (trial.seed === null || (trial.module === null && makeTest === undefined))
    return runSubject(await load(), trial, observer);
  const scope = new TestScope(trial.seed);
  const subject = await scope.load(load);
  return runSubject(
    { ...subject, run: (cluster, context) => subject.run(cluster, { ...context, scope }) },
    trial,
    observer,
  );
}

/**
 * Runs `work` on a new cluster and resolves with its result instead of a verdict, as operator tests and measurements
 * need. Rejects if `work` rejects, or if the cluster is caught in a message loop.
 */
export async function runWork<Result>(
  cluster: ClusterOptions,
  work: (cluster: Cluster) => Promise<Result>,
): Promise<Result> {
  const run = async (started: Cluster) => ({ value: await work(started), verdict: bareVerdict([], 0, 0) });
  const result = await runSubject({ cluster, run }, { seed: cluster.simulated?.seed ?? null, steps: [] }, {});
  if (!('value' in result)) throw new Error(result.verdict.text);
  return result.value as Result;
}

async function runSubject(subject: TrialSubject, trial: TrialPlan, observer: TrialObserver): Promise<TrialResult> {
  const { seed } = trial;
  const interceptor = new MessageInterceptor(trial, observer.delays ?? null);
  const inspector = observer.inspect?.(interceptor) ?? interceptor;
  const cluster = await (seed === null
    ? Cluster.start(subject.cluster)
    : Cluster.startOn(nodePlatform, { ...subject.cluster, simulated: { seed } }, { inspector }));
  interceptor.onDelay = (delayMs) => cluster.inspection.faults.noteDelays(delayMs);
  const flooded = new AbortController();
  // Stopping the cluster rejects the calls that the test left pending, so keep catching its errors until after that.
  const release = followScopes();
  try {
    observer.onCluster?.(cluster);
    const flood = firstFlood(cluster, interceptor, seed ?? 0).finally(() => flooded.abort());
    const addEvent = (about: string, text: string): void => observer.addEvent?.(cluster.nowMs(), about, text);
    const running = subject.run(cluster, {
      faults: clusterFaults(trial),
      signal: flooded.signal,
      addEvent,
      onFaultTime: observer.onFaultTime,
      onOperation: observer.onOperation,
      moduleErrors$: observer.moduleErrors$,
      trustsCluster: observer.trustsCluster,
      changesMessages: messageChanges(trial).length > 0,
    });
    const result = await Promise.race([flood, running]);
    const servers = cluster.inspection.serverVersions();
    const used = Object.keys(servers).length > 0 && { servers };
    const verdict = { profile: cluster.inspection.options.profile, ...used, ...result.verdict };
    return { trace: cluster.traceHash(), ...result, verdict };
  } finally {
    // A flooded cluster was aborted and its threads are gone, so `stop` would wait for ever.
    if (flooded.signal.aborted) release();
    else await cluster.stop().finally(() => inNextTurn(release));
  }
}

/**
 * Resolves with a violation and aborts the cluster as soon as it is caught in a message loop. Its clients would
 * otherwise wait for hours.
 */
function firstFlood(cluster: Cluster, interceptor: MessageInterceptor, seed: number): Promise<TrialResult> {
  const { clock, options } = cluster.inspection;
  const meter = new FloodMeter(options.nodes);
  return new Promise((resolve) => {
    interceptor.onMessage = (message) => {
      if (!meter.isFlood(message)) return;
      interceptor.onMessage = () => {};
      const { number, from, to, atMs } = message;
      const detail = `members are caught in a message loop, for example from ${from} to ${to}`;
      const finding = findingOf('cluster', 'it does not flood itself with messages', [detail]);
      clock.afterMessage(number + 1, () => {
        const verdict = bareVerdict([{ ...finding, seen: [{ atMs, names: [from, to] }] }], seed, atMs);
        resolve({ verdict, trace: cluster.traceHash() });
        void cluster.inspection.abort();
      });
    };
  });
}
