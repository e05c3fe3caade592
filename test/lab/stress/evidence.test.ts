/** The rules for evidence that whole runs seldom reach. The sabotage tests have the others. */
import { describe, expect, test } from 'vitest';
import { readyFaultPlans } from '../../../src/cluster/faults/core/ready-plans.ts';
import { exceptionOf } from '../../../src/lab/stress/core/crash-rule.ts';
import { unusedImages } from '../../../src/lab/stress/core/evidence/containers.ts';
import { idleSteps } from '../../../src/lab/stress/core/evidence/plan.ts';
import { Progress } from '../../../src/lab/stress/core/evidence/progress.ts';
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
  test('needs an operation that began after the fault', () => {
    const progress = new Progress();
    progress.noteOperation(900, 1_100, null);
    expect(progress.hasRecovered(1_000)).toBe(false);
    progress.noteOperation(1_100, 1_200, null);
    expect(progress.hasRecovered(1_000)).toBe(true);
  });

  test('does not show in the replies to an operation that polls in vain', () => {
    const progress = new Progress();
    progress.noteOperation(0, 100, null);
    progress.noteReply(7_000);
    expect(progress.hasRecovered(1_000)).toBe(false);
  });

  test('shows in the later replies of an operation that lasts until it is told to end', () => {
    const progress = new Progress();
    progress.noteOperation(0, 100, null);
    progress.noteLastOperation(100, 2_000, null);
    progress.noteReply(2_100);
    expect(progress.hasRecovered(1_000)).toBe(false);
    progress.noteReply(7_000);
    expect(progress.hasRecovered(1_000)).toBe(true);
  });

  test('does not wait for a request that only a fault has caused', () => {
    const progress = new Progress();
    const operate = (count: number, fallsBack: boolean) => {
      for (let index = 0; index < count; index += 1) {
        if (fallsBack) progress.noteRequest('GET /status', index, 'no reply');
        progress.noteOperation(index, index, null);
      }
    };
    operate(5, true);
    operate(2, false);
    expect(progress.hasRecovered(0)).toBe(false);
    operate(20, false);
    expect(progress.hasRecovered(0)).toBe(true);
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
  expect(exceptionOf({ log: `main.js:1\n\n${error}\n\nNode.js v20.19.0\n` })).toBe(error);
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
