/** The rules for evidence that whole runs seldom reach. The sabotage tests have the others. */
import { describe, expect, test } from 'vitest';
import { readyFaultPlans } from '../../../src/cluster/faults/core/ready-plans.ts';
import { exceptionOf } from '../../../src/lab/stress/core/container-ends.ts';
import { unusedImages } from '../../../src/lab/stress/core/evidence/containers.ts';
import { idleSteps } from '../../../src/lab/stress/core/evidence/plan.ts';
import { choicesToReach, Progress } from '../../../src/lab/stress/core/evidence/progress.ts';
import { unreadyOwners } from '../../../src/lab/stress/core/evidence/readiness.ts';
import { OperationRequests } from '../../../src/lab/stress/core/evidence/replies.ts';

const hit = { step: 0, fault: 'pause', targets: ['pod/web'], prevented: null };
const plan = { steps: [{ pause: 'pod/web', for: '1s' }] };

describe('a plan', () => {
  test('needs one fault of each step with an effect', () => {
    expect(idleSteps(plan, { faults: [{ ...hit, prevented: 'nobody' }, hit] })).toEqual([]);
    expect(idleSteps(plan, { faults: [{ ...hit, missed: 'misses pod/web' }] })).toEqual([
      expect.stringContaining('step 1 (pause) had no effect: it misses pod/web'),
    ]);
    expect(idleSteps(plan, { faults: [{ ...hit, healError: 'stuck' }] })).toEqual([
      'step 1 (pause) did not end: stuck',
    ]);
  });

  test('that is built in, or run by a function, needs one fault', () => {
    for (const each of [readyFaultPlans['slow-disk'], null]) {
      expect(idleSteps(each, { faults: [hit] })).toEqual([]);
      expect(idleSteps(each, { faults: [{ ...hit, prevented: 'nobody' }] })).not.toEqual([]);
    }
  });
});

describe('progress', () => {
  const needs = { successes: 3, briefMs: 7_000, longMs: 30_000 };
  const succeed = (progress: Progress, count: number, atMs = 0) => {
    for (let index = 0; index < count; index += 1) progress.noteSuccess(atMs, atMs, false);
  };

  test('needs successes in a row in the calm period, or some time without a failure', () => {
    const progress = new Progress(() => 0);
    succeed(progress, 9);
    progress.resume(1_000);
    expect(progress.hasRecovered({ ...needs, nowMs: 60_000 })).toBe(false);
    succeed(progress, 2);
    expect([2_000, 8_000].map((nowMs) => progress.hasRecovered({ ...needs, nowMs }))).toEqual([false, true]);
    succeed(progress, 1);
    expect(progress.hasRecovered({ ...needs, nowMs: 2_000 })).toBe(true);
  });

  test('needs a streak that is much longer than the intervals between the failures since the last fault', () => {
    let faultMs = 0;
    const progress = new Progress(() => faultMs);
    succeed(progress, 100);
    faultMs = 500;
    succeed(progress, 9);
    progress.noteFailure(900, 'no reply');
    progress.resume(1_000);
    succeed(progress, 49);
    expect(progress.hasRecovered({ ...needs, nowMs: 9_000 })).toBe(false);
    succeed(progress, 1);
    expect(progress.hasRecovered({ ...needs, nowMs: 9_000 })).toBe(true);
  });

  test('shows in replies only for an operation that lasts until it is told to end', () => {
    const hasRecovered = (isTold: boolean): boolean => {
      const progress = new Progress(() => 0);
      succeed(progress, 1);
      progress.noteSuccess(100, 2_000, isTold);
      progress.resume(2_000);
      progress.noteReply(7_000);
      return progress.hasRecovered({ ...needs, nowMs: 9_000 });
    };
    expect([hasRecovered(false), hasRecovered(true)]).toEqual([false, true]);
  });

  test.each([2, 3, 10])('reaches each of %i replicas in 99 of 100 cases', (replicas) => {
    const missChance = (choices: number): number => replicas * (1 - 1 / replicas) ** choices;
    expect(missChance(choicesToReach(replicas))).toBeLessThanOrEqual(0.01);
    expect(missChance(choicesToReach(replicas) - 1)).toBeGreaterThan(0.01);
  });
});

test('the cancelled one of two hedged requests is no failure, but a later one is', () => {
  const requests = new OperationRequests();
  const [first, second] = [requests.begin('GET /'), requests.begin('GET /')];
  second(200);
  first(null);
  expect(requests.lastFailure).toBeNull();
  requests.begin('GET /')(null);
  expect([requests.lastFailure, requests.totalFailure]).toEqual(['a request ended with no reply', null]);
});

test('a key of images matches with any tag or digest, and not a longer name', () => {
  const containers = ['shop:1', 'bank@sha256:00', 'mailer'].map((image) => ({ name: 'app', image }));
  expect(unusedImages(['shop', 'shop:1', 'bank', 'mail', 'shop:2'], containers)).toEqual([
    expect.stringContaining('"mail"'),
    expect.stringContaining('"shop:2"'),
  ]);
});

test('the exception of a real process is known by the last line that Node.js prints', () => {
  const error = 'TypeError: no lamp\n    at main.js:1:1';
  expect(exceptionOf({ log: `main.js:1\n\n${error}\n\nNode.js v26.0.0\n` })).toBe(error);
  expect(exceptionOf({ log: `${error}\n` })).toBeUndefined();
});

test('a sidecar in a restart loop makes its pod unready, and an init container that has retried does not', () => {
  const textsWith = (state: object): readonly string[] => {
    const metadata = { name: 'web', namespace: 'default', labels: { app: 'web' } };
    const init = { name: 'init', ready: true, restartCount: 2, state, lastState: { terminated: { exitCode: 3 } } };
    const status = { conditions: [{ type: 'Ready', status: 'True' }], initContainerStatuses: [init] };
    const object = { metadata, spec: { replicas: 1, selector: { matchLabels: metadata.labels } } };
    const manifests = { pods: [{ metadata, status }], owners: [{ kind: 'deployment', object }] };
    return unreadyOwners(manifests as never, { former: [], exempt: new Set(), wallMs: 0 }).map(({ text }) => text);
  };
  expect(textsWith({ terminated: { exitCode: 0 } })).toEqual([]);
  expect(textsWith({ running: { startedAt: new Date(0).toISOString() } })).toEqual([
    expect.stringContaining('keeps restarting container init, which exits with code 3'),
  ]);
});
