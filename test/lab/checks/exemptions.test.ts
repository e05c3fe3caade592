/** An exemption is as narrow as its reason: this kind of fault, on this member, overlapping this operation. */
import { describe, expect, test } from 'vitest';
import { faultNames } from '../../../src/cluster/faults/core/kinds.ts';
import { Exemptions } from '../../../src/lab/checks/core/exemptions.ts';
import { CheckTally, checkLines } from '../../../src/lab/fuzz/core/check-tally.ts';
import { exemptedRequests } from '../../../src/lab/stress/core/service-requests.ts';
import { bareVerdict, findingOf, notApplied, unknownFinding } from '../../../src/lab/stress/core/verdict.ts';
import { WorkloadInvariant } from '../../../src/lab/stress/core/workload-invariant.ts';

const recoveryMs = 500;

function fault(name: string, target: string, fromMs = 1_000, more: object = {}) {
  return { step: 0, fault: name, targets: [target], fromMs, untilMs: fromMs + 1_000, prevented: null, ...more };
}

const exemptionsOf = (...faults: object[]) => new Exemptions(faults, () => recoveryMs);

test.each([
  ['kill', 'node-0', 'endedContainers', true],
  ['kill', 'node-0/runtime', 'endedContainers', true],
  ['kill', 'node-0/kubelet', 'endedContainers', false],
  ['kill', 'node-1', 'endedContainers', false],
  ['pause', 'node-0', 'endedContainers', false],
  ['refuseWrites', 'master-0', 'lostHeartbeats', true],
  ['kill', 'master-0', 'lostHeartbeats', false],
  ['kill', 'master-0/controllers', 'lateWrites', false],
  ['kill', 'master-0/store', 'lateWrites', true],
  ['pause', 'master-0/scheduler', 'lag', false],
  ['pause', 'master-0/controllers/job-controller', 'lag', false],
  ['pause', 'master-0/controllers/endpointslice-controller', 'lag', true],
  ['pause', 'client-0', 'lag', false],
  ['deletePods', 'default/web-1', 'deletedPods', true],
  ['deletePods', 'shop/web-1', 'deletedPods', false],
])('%s of %s exempts %s: %s', (name, target, effect, isExempt) => {
  const on = { nodes: ['node-0'], pods: 'default/web-', controller: 'endpointslice-controller' };
  expect(exemptionsOf(fault(name, target)).of([effect], on)).toHaveLength(Number(isExempt));
});

test('an exemption lasts until the cluster has had the time to recover, which other faults of masters prolong', () => {
  const endOf = (...faults: object[]) => exemptionsOf(...faults).of(['nodeOutage'], { nodes: ['node-0'] })[0]?.untilMs;
  const killed = fault('kill', 'node-0');
  expect(endOf(killed)).toBe(2_500);
  expect(endOf(killed, fault('pause', 'master-0', 2_400))).toBe(3_900);
  expect(endOf(killed, fault('pause', 'master-0', 2_600))).toBe(2_500);
  expect(endOf({ ...killed, healError: 'it did not start' })).toBe(Infinity);
  expect(endOf({ ...killed, targets: [], prevented: 'there is no such node' })).toBeUndefined();
});

describe('requests to a Service', () => {
  const lost = (atMs: number, pod?: string) => ({ fromMs: atMs, untilMs: atMs + 1, loss: 'lost', pod });
  const answered = (atMs: number) => ({ fromMs: atMs, untilMs: atMs + 1, loss: null });
  const exempted = (injected: object, requests: object[], more: object = {}): boolean[] => {
    const history = { node: 'node-0', pods: 'default/web-', requests, deletedMs: new Map(), nodeLostMs: [], ...more };
    return exemptedRequests(history, exemptionsOf(injected)).map((reason) => reason !== null);
  };

  test.each(faultNames)('%s of a master exempts no loss by itself', (name) => {
    expect(exempted(fault(name, 'master-0'), [lost(1_500, 'web-1'), lost(1_600)])).toEqual([false, false]);
  });

  test('an outage of the node leaves out all requests until it has ended and one is answered', () => {
    const requests = [lost(900), answered(1_100), lost(2_400), lost(3_000), answered(3_100), lost(3_200)];
    expect(exempted(fault('kill', 'node-0'), requests)).toEqual([false, true, true, true, false, false]);
    expect(exempted(fault('kill', 'node-1'), requests)).not.toContain(true);
  });

  test('a pod may cut off a request only if a fault overlaps its deletion', () => {
    const deletedMs = new Map([
      ['early', 100],
      ['during', 1_200],
    ]);
    const requests = [lost(1_300, 'during'), lost(1_300, 'early'), lost(1_300, 'running'), lost(2_600, 'during')];
    expect(exempted(fault('delayWatches', 'master-0'), requests, { deletedMs })).toEqual([true, false, false, false]);
  });

  test('a node whose heartbeats a fault has hidden is out of service from the moment at which it is marked', () => {
    const refusals = fault('refuseWrites', 'master-0');
    expect(exempted(refusals, [lost(1_500), lost(2_100)], { nodeLostMs: [2_000] })).toEqual([false, true]);
    expect(exempted(refusals, [lost(3_100)], { nodeLostMs: [3_000] })).toEqual([false]);
  });
});

test('a verdict shows what was not applied, with a reason and a count', () => {
  const [partly, never] = ['it answers', 'it recovers'].map((claim) => new WorkloadInvariant('web', claim, () => 0));
  partly.skip('kill of node-0 ends containers', 2);
  partly.skip('kill of node-0 ends containers');
  never.skipAll('it needs a node');
  const verdict = bareVerdict([...partly.results(), ...never.results()], 1, 0);
  expect(verdict.findings.map(({ claim }) => claim)).toEqual(['it answers']);
  expect(verdict.notApplied.map(({ count }) => count)).toEqual([3, 1]);
  expect(verdict.text.split('\n').slice(1)).toEqual([
    'holds     web: it answers',
    '            3 cases exempted: kill of node-0 ends containers',
    'skipped   web: it recovers',
    '            not applied at all: it needs a node',
  ]);
});

test('a search counts the runs in which each check was applied', () => {
  const tally = new CheckTally();
  const never = notApplied('web', 'it recovers', 'it needs a node');
  const holds = findingOf('web', 'it answers', []);
  for (const results of [
    [holds, never, findingOf('keys', '12 operations are linearizable', [])],
    [
      notApplied('web', 'it answers', 'kill of node-0 ends containers', 4),
      findingOf('keys', '7 operations are linearizable', []),
    ],
    [holds, notApplied('web', 'it answers', 'kill of node-1 ends containers', 2)],
    [holds, unknownFinding('web', 'it was tested', 'none of its operations succeeded')],
  ])
    tally.take(bareVerdict(results, 1, 0));
  expect(checkLines(tally.checks())).toEqual([
    '3 checks (invariants and final checks): 1 evaluated in every run, 1 skipped in some, 1 skipped in all',
    '  skipped in 1 of 1 run: web: it recovers (1 case: it needs a node)',
    '  skipped in 2 of 4 runs: web: it answers (6 cases: kill of a node ends containers)',
  ]);
});

test('a check that every run has evaluated is not listed as skipped', () => {
  const exempted = { claim: 'web: it replies', runs: 300, applied: 300, notApplied: { 'a kill': 45 } };
  const [head, line] = checkLines([exempted]);
  expect(head).toBe('1 check (invariants and final checks): none was skipped');
  const many = checkLines([{ ...exempted, applied: 299 }, ...Array.from({ length: 9 }, () => exempted)]);
  expect(many[0]).toContain(': 9 evaluated in every run, 1 skipped in some, 0 skipped in all');
  expect(many.at(-1)).toBe('  and 2 more checks, in the field checks of the report');
  expect(line).toBe('  evaluated in every run, but with exemptions: web: it replies (45 cases: a kill)');
});
