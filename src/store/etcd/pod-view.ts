/**
 * Restricts what pods can do through the etcd-compatible API, which shares its store with the cluster. To a pod, it
 * looks like a private etcd: the cluster's keys and leases are invisible, and administrative RPCs are refused. These
 * rules apply on top of etcd's own permissions, even for the user root.
 *
 * Everything is refused unless this file allows it. It decides on the method of a call, and then on each request that
 * the call sends to the store, so services such as Lock need no rules of their own.
 */
import { shown } from '../../base/argument-checks.ts';
import { adminGroup } from '../../base/etcd-service.ts';
import { containsKey, type KeyRange, overlaps, partsOf, prefixRange, singleKey } from '../mvcc/key-range.ts';
import type { LeaseId } from '../mvcc/key-value.ts';
import type { Operation, Transaction } from '../mvcc/transaction.ts';
import { isReservedLease } from '../replica/reserved-leases.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';
import { type EtcdFailure, failure, failures } from './failure.ts';

/** In ascending order. */
const reservedPrefixes = ['/registry/', '/threemaster/'];
const reservedRanges = reservedPrefixes.map(prefixRange);

const allowed = null;
const readsAll = "it reads the cluster's own keys";
const administers = 'it administers the store of the cluster';
/** The users and roles apply to the administrator, too, so a pod could lock everybody out. */
const changesUsers = 'it changes the users and roles of all clients';

/** For each method, the reason why pods cannot call it, or null. */
export const podMethods: Readonly<Record<string, string | null>> = {
  ...decide('/etcdserverpb.KV', allowed, ['Range', 'Put', 'DeleteRange', 'Txn', 'Compact']),
  ...decide('/etcdserverpb.Watch', allowed, ['Watch']),
  ...decide('/etcdserverpb.Lease', allowed, ['LeaseGrant', 'LeaseRevoke', 'LeaseKeepAlive']),
  ...decide('/etcdserverpb.Lease', allowed, ['LeaseTimeToLive', 'LeaseLeases']),
  ...decide('/v3lockpb.Lock', allowed, ['Lock', 'Unlock']),
  ...decide('/v3electionpb.Election', allowed, ['Campaign', 'Proclaim', 'Leader', 'Observe', 'Resign']),
  // No client can raise or clear an alarm.
  ...decide('/etcdserverpb.Maintenance', allowed, ['Status', 'Alarm']),
  ...decide('/etcdserverpb.Maintenance', readsAll, ['Snapshot', 'Hash', 'HashKV']),
  ...decide('/etcdserverpb.Maintenance', administers, ['Defragment', 'MoveLeader']),
  ...decide('/etcdserverpb.Cluster', allowed, ['MemberList']),
  ...decide('/etcdserverpb.Cluster', administers, ['MemberAdd', 'MemberUpdate', 'MemberPromote', 'MemberRemove']),
  ...decide('/etcdserverpb.Auth', allowed, [
    'Authenticate',
    'AuthStatus',
    'UserGet',
    'UserList',
    'RoleGet',
    'RoleList',
  ]),
  ...decide('/etcdserverpb.Auth', changesUsers, ['AuthEnable', 'AuthDisable']),
  ...decide('/etcdserverpb.Auth', changesUsers, ['UserAdd', 'UserDelete', 'UserChangePassword']),
  ...decide('/etcdserverpb.Auth', changesUsers, ['UserGrantRole', 'UserRevokeRole', 'RoleAdd', 'RoleDelete']),
  ...decide('/etcdserverpb.Auth', changesUsers, ['RoleGrantPermission', 'RoleRevokePermission']),
};

/** The outcome of a request, or the request to the store that it needs first. */
export type RequestStep =
  | StoreReply
  | EtcdFailure
  | { readonly request: StoreRequest; readonly next: (reply: StoreReply | EtcdFailure) => RequestStep };

/** Returns whether these rules apply to a client whose certificate names these groups. */
export function isPod(groups: readonly string[]): boolean {
  return !groups.includes(adminGroup);
}

/** Returns the refusal if a pod cannot call this method, or null. */
export function podMethodRefusal(method: string): EtcdFailure | null {
  const reason = podMethods[method];
  if (reason === allowed) return null;
  const name = method.slice(method.lastIndexOf('/') + 1);
  return refusal(`call ${name}, because ${reason ?? administers}`, "Use the administrator's certificate");
}

/** Returns the part of a range that a pod can read, watch and delete. */
export function podRange(range: KeyRange): KeyRange {
  const except = reservedRanges.filter((reserved) => overlaps(range, reserved));
  return except.length === 0 ? range : { start: range.start, end: range.end, except };
}

/** Begins to carry out a request to the store for a pod. */
export function podRequest(request: StoreRequest): RequestStep {
  switch (request.type) {
    case 'range':
      return send({ ...request, query: { ...request.query, range: podRange(request.query.range) } });
    case 'transaction':
      return (
        transactionRefusal(request.transaction) ??
        send({ ...request, transaction: podTransaction(request.transaction) })
      );
    case 'leaseGrant':
      return leaseRefusal('grant', request.id) ?? send(request);
    case 'leaseRevoke':
      return leaseRefusal('revoke', request.id) ?? revoke(request.id);
    case 'leaseKeepAlive':
      return isReservedLease(request.id) ? failures.leaseNotFound : send(request);
    case 'leaseTimeToLive':
      return isReservedLease(request.id) ? failures.leaseNotFound : { request, next: withoutReserved };
    case 'leaseList':
      return { request: { withoutKeysIn: reservedRanges, ...request }, next: withoutReserved };
    // A compaction also drops the history of the cluster's keys, but not their values. Watchers relist as usual.
    case 'compact':
    case 'status':
      return send(request);
    default:
      return refusal(`send the request ${request.type}`, "Use the administrator's certificate");
  }
}

function send(request: StoreRequest): RequestStep {
  return { request, next: (reply) => reply };
}

/**
 * A revocation deletes keys, and a lease with an ordinary ID can have reserved ones: if the administrator has attached
 * them, or if the lease comes from a backup or from an earlier version.
 */
function revoke(id: LeaseId): RequestStep {
  return {
    request: { type: 'leaseTimeToLive', id, withKeys: true },
    next(reply) {
      if (reply.type !== 'leaseTimeToLive') return reply;
      return reply.keys.some(isReservedKey) ? clusterLease('revoke', id) : send({ type: 'leaseRevoke', id });
    },
  };
}

function withoutReserved(reply: StoreReply | EtcdFailure): StoreReply | EtcdFailure {
  if (reply.type === 'leaseTimeToLive') return { ...reply, keys: reply.keys.filter((key) => !isReservedKey(key)) };
  if (reply.type !== 'leases') return reply;
  return { type: 'leases', revision: reply.revision, ids: reply.ids.filter((id) => !isReservedLease(id)) };
}

/** Checks both branches, so that a refusal does not depend on the state of the store. */
function transactionRefusal({ compares, success, failure }: Transaction): EtcdFailure | null {
  const refusals = [
    ...compares.map(({ range }) => keyRefusal('compare', range)),
    ...[...success, ...failure].map(operationRefusal),
  ];
  return refusals.find((each) => each !== null) ?? null;
}

function operationRefusal(operation: Operation): EtcdFailure | null {
  if (operation.type === 'transaction') return transactionRefusal(operation.transaction);
  if (operation.type !== 'put') return null;
  return keyRefusal('write', singleKey(operation.key)) ?? leaseRefusal('attach a key to', operation.lease);
}

function podTransaction({ compares, success, failure }: Transaction): Transaction {
  return {
    compares: compares.map((compare) => ({ ...compare, range: podRange(compare.range) })),
    success: success.map(podOperation),
    failure: failure.map(podOperation),
  };
}

function podOperation(operation: Operation): Operation {
  switch (operation.type) {
    case 'put':
      return operation;
    case 'range':
      return { type: 'range', query: { ...operation.query, range: podRange(operation.query.range) } };
    case 'deleteRange':
      return { ...operation, range: podRange(operation.range) };
    case 'transaction':
      return { type: 'transaction', transaction: podTransaction(operation.transaction) };
  }
}

function isReservedKey(key: string): boolean {
  return reservedRanges.some((range) => containsKey(range, key));
}

/** Refuses a range that has only reserved keys. */
function keyRefusal(verb: string, range: KeyRange): EtcdFailure | null {
  if (!isReservedKey(range.start) || partsOf(podRange(range)).length > 0) return null;
  const reason = `the keys under ${reservedPrefixes.join(' and ')} belong to the cluster`;
  return refusal(`${verb} ${shown(range.start)}, because ${reason}`, 'Use another prefix');
}

function leaseRefusal(verb: string, id: LeaseId): EtcdFailure | null {
  return isReservedLease(id) ? clusterLease(verb, id) : null;
}

function clusterLease(verb: string, id: LeaseId): EtcdFailure {
  return refusal(`${verb} the lease ${id.toString(16)}, because it belongs to the cluster`, 'Use another lease');
}

function refusal(what: string, advice: string): EtcdFailure {
  return failure('permissionDenied', `threemaster: permission denied: a pod cannot ${what}. ${advice}`);
}

function decide(service: string, reason: string | null, names: readonly string[]): Record<string, string | null> {
  return Object.fromEntries(names.map((name) => [`${service}/${name}`, reason]));
}
