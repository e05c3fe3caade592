/** Lets `toEqual` accept equal bytes at once. Otherwise it treats each byte as a property, and takes seconds for a log. */
import { expect } from 'vitest';

/** Leaves unequal bytes and all other values to Vitest. */
function areEqualBytes(left: unknown, right: unknown): true | undefined {
  if (!(left instanceof Uint8Array && right instanceof Uint8Array)) return undefined;
  return (left.constructor === right.constructor && Buffer.compare(left, right) === 0) || undefined;
}

// This file runs again for each test file of a process.
const isAdded = Symbol.for('threemaster.areEqualBytes');
if (!(isAdded in expect)) expect.addEqualityTesters([areEqualBytes]);
Object.assign(expect, { [isAdded]: true });
