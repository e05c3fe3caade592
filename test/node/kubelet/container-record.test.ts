/** The runtime can report that a container runs, or has ended, before it replies to the request that started it. */
import { expect, test } from 'vitest';
import { newContainerRecord, observeInstance } from '../../../src/node/kubelet/container/container-record.ts';
import { kubeletLimits } from '../../../src/node/kubelet/limits.ts';

const started = { waiting: null, isReplaced: false, retryAtMs: 0 };
const failedBefore = { waiting: { reason: 'CreateContainerError', message: '' }, isReplaced: true, retryAtMs: 5 };

function afterReport(known: string | null, state: string): object {
  const record = newContainerRecord({ name: 'setup' }, 'init', kubeletLimits);
  Object.assign(record, failedBefore, { instance: known === null ? null : { state: known, id: 'a' } });
  observeInstance(record, { id: 'a', state, exitCode: 0, config: { attempt: 0 } }, 10, 10);
  return record;
}

test.each([
  ['created', 'running'],
  ['created', 'exited'],
  [null, 'running'],
  [null, 'exited'],
])('an instance that was %s and is reported as %s has started, so it no longer waits', (known, state) => {
  expect(afterReport(known, state)).toMatchObject({ ...started, instance: { state } });
});

test.each([
  [null, 'created'],
  ['running', 'running'],
  ['running', 'exited'],
  ['exited', 'exited'],
])('an instance that was %s and is reported as %s keeps what holds for its next start', (known, state) => {
  expect(afterReport(known, state)).toMatchObject(failedBefore);
});
