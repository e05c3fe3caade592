/** The status and the events of FaultPlans, the objects with which clients run fault plans. */
import { expect, test } from 'vitest';
import type { WallMs } from '../../../src/base/brand.ts';
import { eventsOf } from '../../../src/cluster/faults/core/plan-objects/plan-events.ts';
import { finishedStatus, runningStatus } from '../../../src/cluster/faults/core/plan-objects/plan-status.ts';
import type { FaultProgress } from '../../../src/cluster/faults/core/report.ts';

const plan = { apiVersion: 'threemaster.dev/v1', kind: 'FaultPlan', metadata: { name: 'storm' } };
const began: FaultProgress = {
  number: 0,
  step: 1,
  fault: 'kill',
  targets: ['master-0', 'node-1/kubelet'],
  fromMs: 1_500,
  untilMs: null,
  prevented: null,
};
const prevented: FaultProgress = { ...began, number: 1, targets: [], untilMs: 1_600, prevented: 'nobody leads' };

test('the status of a running plan has its faults in the time of day', () => {
  const status = runningStatus([began, prevented], 1_000 as WallMs, (ms) => (ms + 60_000) as WallMs);
  expect(status).toMatchObject({
    startTime: '1970-01-01T00:00:01Z',
    faults: [
      { step: 1, fault: 'kill', targets: ['master-0', 'node-1/kubelet'], startTime: '1970-01-01T00:01:01.500000Z' },
      { endTime: '1970-01-01T00:01:01.600000Z', message: 'nobody leads' },
    ],
    conditions: [{ type: 'Finished', status: 'False', reason: 'Running' }],
  });
  expect(status.faults?.[0]).not.toHaveProperty('endTime');
});

test('a status lists the latest faults of a long plan', () => {
  const many = Array.from({ length: 700 }, (_, step) => ({ ...began, number: step, step }));
  const { faults = [] } = runningStatus(many, 0 as WallMs, (ms) => ms as WallMs);
  expect([faults.length, faults[0]?.step, faults.at(-1)?.step]).toEqual([500, 200, 699]);
});

test.each([
  [{ faults: [], isAborted: false }, 'True', 'Completed', 'EveryFaultHappened', undefined],
  [{ faults: [], isAborted: true }, 'False', 'Aborted', 'Aborted', ''],
  [
    { faults: [{ ...prevented, untilMs: 1 }], isAborted: false },
    'False',
    'Completed',
    'FaultPrevented',
    'step 1, kill: nobody leads',
  ],
])('%j ends with Succeeded %s', (ended, succeeded, finishedReason, reason, message) => {
  const { conditions = [], completionTime } = finishedStatus(ended, 0 as WallMs);
  expect(completionTime).toBe('1970-01-01T00:00:00Z');
  expect(conditions).toMatchObject([
    { type: 'Finished', status: 'True', reason: finishedReason },
    { type: 'Succeeded', status: succeeded, reason },
  ]);
  expect(conditions[1]?.message).toBe(message);
});

test('events are about the plan, and the nodes and pods that it affects', () => {
  const told = (fault: FaultProgress) =>
    eventsOf(plan, fault, ['node-0', 'node-1']).map(({ object, type, message }) => [
      `${object.kind} ${object.metadata.namespace ?? ''}/${object.metadata.name}`,
      type,
      message,
    ]);
  expect(told(began)).toEqual([
    ['FaultPlan /storm', 'Normal', 'step 1 (kill) of master-0, node-1/kubelet'],
    ['Node /node-1', 'Normal', 'kill by the fault plan storm'],
  ]);
  expect(told({ ...began, fault: 'deletePods', targets: ['shop/web-1'] })[1]).toEqual([
    'Pod shop/web-1',
    'Normal',
    'deletePods by the fault plan storm',
  ]);
  expect(told(prevented)).toEqual([['FaultPlan /storm', 'Warning', 'step 1 (kill): nobody leads']]);
});
