/**
 * Divides the faults of an operator test among CI jobs (the option `shard`). Each job makes its own runs without
 * faults, whose requests can come in another order, so the shard of a fault depends on nothing but the fault itself.
 */

import { Random } from '../../../base/random.ts';
import { pointText } from '../../../lab/controllers/core/injection-point.ts';
import { failoverActions, type OperatorFault, operatorGrammar } from './operator-fault.ts';

export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly count: number;
}

/** The faults at one request go to consecutive shards, which evens out their sizes. */
const rotation = ['crashAfter', 'refusal', 'lostAnswer', 'crashBefore', 'throttling', 'conflict'];

/** Reads a string such as `1/4`. Returns null for other strings. */
export function parseShard(text: string): Shard | null {
  const [, index, count] = /^([1-9]\d{0,3})\/([1-9]\d{0,3})$/.exec(text) ?? [];
  return Number(index) <= Number(count) ? { index: Number(index), count: Number(count) } : null;
}

export function isInShard(fault: OperatorFault, { index, count }: Shard): boolean {
  const location = 'point' in fault ? pointText(fault.point) : operatorGrammar.text([fault]);
  return (new Random(0, location).integer(0, 1_000_000) + offsetOf(fault)) % count === index - 1;
}

function offsetOf(fault: OperatorFault): number {
  if (fault.type === 'failover') return failoverActions.indexOf(fault.action);
  if (fault.type === 'crashAfter' && fault.downUntil !== null) return rotation.length;
  return Math.max(0, rotation.indexOf(fault.type));
}
