/**
 * Plans a transaction before it changes anything: chooses the branches by the state before the transaction, and checks
 * that every operation in them is possible. After that, the execution cannot fail, which makes transactions atomic.
 * Follows etcd server/etcdserver/txn (compareToPath, checkTxn).
 */
import { hasBug } from '../../base/bugs.ts';
import { compareBytes } from '../../base/bytes.ts';
import { unpack } from '../../base/delta-encoding.ts';
import type { MvccFailure } from './failure.ts';
import { isSingleKey, type KeyRange } from './key-range.ts';
import { noLease, type Revision } from './key-value.ts';
import type { Keyspace } from './keyspace.ts';
import type { LeaseTable } from './lease-table.ts';
import type { StoredVersion } from './stored-version.ts';
import type { Compare, CompareOperator, Operation, Transaction } from './transaction.ts';

/** The chosen branch, in which each nested transaction is replaced by its own plan. */
export interface TransactionPlan {
  readonly type: 'plan';
  readonly succeeded: boolean;
  readonly operations: readonly PlannedOperation[];
}

type PlannedOperation = Exclude<Operation, { readonly type: 'transaction' }> | TransactionPlan;

export interface PlanContext {
  readonly keyspace: Keyspace;
  readonly leases: LeaseTable;
}

/** Chooses the branches. All compares, also nested ones, use the state before the transaction. */
export function planTransaction(context: PlanContext, transaction: Transaction): TransactionPlan {
  const succeeded = transaction.compares.every((compare) => holds(context.keyspace, compare));
  const operations = (succeeded ? transaction.success : transaction.failure).map((operation) =>
    operation.type === 'transaction' ? planTransaction(context, operation.transaction) : operation,
  );
  return { type: 'plan', succeeded, operations };
}

/** Returns the failure of the first operation that is impossible, in the order of execution, or null. */
export function checkPlan(context: PlanContext, plan: TransactionPlan): MvccFailure | null {
  for (const operation of plan.operations) {
    const failure = checkOperation(context, operation);
    if (failure !== null) return failure;
  }
  return null;
}

/** Returns the smallest quota that allows the plan in entries of the formats 1 and 2. Later ones follow space.ts. */
export function neededQuota({ keyspace }: PlanContext, plan: TransactionPlan): number {
  const added = planBytes(plan);
  return added === 0 ? 0 : keyspace.bytes + added;
}

/** Returns the number of bytes that the puts of the plan add. */
function planBytes(plan: TransactionPlan): number {
  let bytes = 0;
  for (const operation of plan.operations) {
    if (operation.type === 'put') bytes += operation.key.length + operation.value.length;
    else if (operation.type === 'plan') bytes += planBytes(operation);
  }
  return bytes;
}

/** Returns the reason why a read at `revision` is refused, or null. 0 means the current revision. */
export function checkRevision(keyspace: Keyspace, revision: Revision): MvccFailure | null {
  if (revision === 0) return null;
  if (revision > keyspace.revision) return { type: 'futureRevision', revision: keyspace.revision };
  if (revision < keyspace.compactRevision) return { type: 'compacted', compactRevision: keyspace.compactRevision };
  return null;
}

function checkOperation(context: PlanContext, operation: PlannedOperation): MvccFailure | null {
  if (operation.type === 'plan') return checkPlan(context, operation);
  if (operation.type === 'range') return checkRevision(context.keyspace, operation.query.revision);
  if (operation.type !== 'put') return null;
  if ((operation.ignoreValue || operation.ignoreLease) && context.keyspace.latest(operation.key) === null) {
    return { type: 'keyNotFound', key: operation.key };
  }
  if (operation.lease !== noLease && !operation.ignoreLease && !context.leases.has(operation.lease)) {
    return { type: 'leaseNotFound', lease: operation.lease };
  }
  return null;
}

function holds(keyspace: Keyspace, compare: Compare): boolean {
  if (isSingleKey(compare.range)) return holdsFor(compare, keyspace.latestStored(compare.range.start));
  return holdsForRange(keyspace, compare, compare.range);
}

function holdsForRange(keyspace: Keyspace, compare: Compare, range: KeyRange): boolean {
  let found = false;
  let result = true;
  keyspace.scanStored(range, null, (stored) => {
    found = true;
    result = holdsFor(compare, stored);
    return result;
  });
  return found ? result : holdsFor(compare, null);
}

function holdsFor(compare: Compare, stored: StoredVersion | null): boolean {
  if (compare.type === 'value') {
    return stored !== null && holdsOrder(compare.operator, compareBytes(unpack(stored.value), compare.operand));
  }
  BUG: if (hasBug('no-fence') && compare.type === 'createRevision' && compare.operator === '=' && stored === null)
    return true;
  const actual = stored === null ? 0 : stored[compare.type];
  return holdsOrder(compare.operator, actual - compare.operand);
}

function holdsOrder(operator: CompareOperator, difference: number): boolean {
  if (operator === '=') return difference === 0;
  if (operator === '!=') return difference !== 0;
  return operator === '<' ? difference < 0 : difference > 0;
}
