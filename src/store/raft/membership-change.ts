/**
 * A proposed change of the membership, and its format in a `membership` entry.
 *
 * Format, big-endian: header (4 bytes) | type (1) | replica as float64 (8) | context, to the end. A float64 can hold
 * every safe integer.
 */
import { assert, must } from '../../base/assert.ts';
import type { ReplicaId } from './message.ts';

type MembershipStepType = 'addVoter' | 'addLearner' | 'remove' | 'introduceLearner' | 'promoteLearner';

/**
 * `addVoter` also promotes a learner, and `addLearner` also demotes a voter. The last two types have only one effect:
 * `introduceLearner` adds a new replica as a learner, and `promoteLearner` makes a learner a voter. So a duplicated or
 * delayed proposal never demotes a voter, and never adds a removed replica again.
 */
export interface MembershipStep {
  readonly type: MembershipStepType;
  readonly replica: ReplicaId;
}

export interface MembershipChange extends MembershipStep {
  /** Data of the caller, who gets it back when the entry is applied. Raft does not read it. */
  readonly context: Uint8Array;
}

/** Version 1 (1 byte), no joint configuration (1), one step (2). */
const header = 0x01_00_0001;
const typeAt = 4;
const replicaAt = 5;
const contextAt = 13;
const stepTypes: readonly MembershipStepType[] = [
  'addVoter',
  'addLearner',
  'remove',
  'introduceLearner',
  'promoteLearner',
];

/** Returns the bytes of `change` in new memory. */
export function encodeMembershipChange(change: MembershipChange): Uint8Array {
  const { type, replica, context } = change;
  assert(Number.isSafeInteger(replica) && replica >= 0, 'replica of a step', { replica });
  const bytes = new Uint8Array(contextAt + context.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, header);
  view.setUint8(typeAt, stepTypes.indexOf(type));
  view.setFloat64(replicaAt, replica);
  bytes.set(context, contextAt);
  return bytes;
}

/**
 * Decodes the bytes of `encodeMembershipChange`. Throws InvariantError for other bytes. `context` is a view of `bytes`.
 */
export function decodeMembershipChange(bytes: Uint8Array): MembershipChange {
  assert(bytes.length >= contextAt, 'membership change is too short', { bytes: bytes.length });
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  assert(view.getUint32(0) === header, 'header of a membership change', { header: view.getUint32(0) });
  const type = must(stepTypes[view.getUint8(typeAt)], 'type of a membership step');
  return { type, replica: view.getFloat64(replicaAt) as ReplicaId, context: bytes.subarray(contextAt) };
}
