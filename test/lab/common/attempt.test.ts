/** How the lab judges the error of an operation. */
import { expect, test } from 'vitest';
import { attempt } from '../../../src/lab/common/attempt.ts';

const reset = Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET', syscall: 'read' });
const bug = new Error('a bug');

test.each([
  [reset, reset, { type: 'unclear', error: reset }],
  [bug, reset, { type: 'failed', error: bug }],
  [reset, bug, { type: 'failed', error: bug }],
])('a block that throws %s, and whose disposal throws %s', async (ofBlock, ofDisposal, outcome) => {
  const run = async () => {
    await using lock = { put: () => Promise.reject(ofBlock), [Symbol.asyncDispose]: () => Promise.reject(ofDisposal) };
    await lock.put();
  };
  expect(await attempt(run)).toEqual(outcome);
});
