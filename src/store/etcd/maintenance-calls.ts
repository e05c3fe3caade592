/**
 * Serves etcd's Maintenance service (`Status`, `Alarm`, `Defragment`, `Hash`, `HashKV`) from Threemaster's store.
 * `MoveLeader`, which waits for an election, and `Snapshot`, which streams, are handled elsewhere.
 */
import type { StoreStatus } from '../replica/store-request.ts';
import { failure, failures } from './failure.ts';
import { headerOf, type Identity } from './header.ts';
import {
  type AlarmMember,
  alarmActions,
  alarmRequest,
  alarmResponse,
  alarmTypes,
  hashKvRequest,
  hashKvResponse,
  hashResponse,
  statusResponse,
} from './maintenance-messages.ts';
import { plainResponse } from './messages.ts';
import { revisionOf } from './range.ts';
import { type CallReader, type StoreCall, storeCall } from './store-call.ts';

/** The version of etcd whose API is served. Some clients use only the features of this version. */
export const servedVersion = '3.5.21';

const status = { type: 'status' } as const;
const noActivation = failure('unimplemented', 'threemaster: alarms begin and end with their cause');

export const maintenanceCalls: Readonly<Record<string, CallReader>> = {
  '/etcdserverpb.Maintenance/Status': () =>
    storeCall(status, 'status', statusResponse, ({ status: found }, identity) => ({
      header: headerOf(identity, found.revision),
      version: servedVersion,
      dbSize: found.bytes,
      dbSizeInUse: found.bytes,
      dbSizeQuota: found.quotaBytes,
      leader: found.leader,
      raftIndex: found.commit,
      raftTerm: found.term,
      raftAppliedIndex: found.applied,
      isLearner: found.membership.learners.includes(found.id),
      errors: [
        ...(found.leader === 0 ? [failures.noLeader.message] : []),
        ...alarmsOf(found, identity).map(({ memberId }) => `memberID:${memberId} alarm:NOSPACE `),
      ],
    })),
  '/etcdserverpb.Maintenance/Alarm': (bytes) => {
    const { action } = alarmRequest.decode(bytes);
    if (action === alarmActions.activate) return noActivation;
    return storeCall(status, 'status', alarmResponse, ({ status: found }, identity) => ({
      header: headerOf(identity, found.revision),
      alarms: action === alarmActions.get ? alarmsOf(found, identity) : [],
    }));
  },
  // Nothing to do: the store is in memory, and each snapshot writes new files.
  '/etcdserverpb.Maintenance/Defragment': () => storeCall(status, 'status', plainResponse, () => ({})),
  '/etcdserverpb.Maintenance/Hash': () =>
    storeCall({ type: 'hash', revision: revisionOf(0) }, 'hash', hashResponse, ({ revision, digest }, identity) => ({
      header: headerOf(identity, revision),
      hash: hashOf(digest),
    })),
  '/etcdserverpb.Maintenance/HashKV': (bytes) => {
    const asked = revisionOf(hashKvRequest.decode(bytes).revision);
    return afterStatus(({ compactRevision }) =>
      storeCall({ type: 'hash', revision: asked }, 'hash', hashKvResponse, (reply, identity) => ({
        header: headerOf(identity, reply.revision),
        hash: hashOf(reply.digest),
        // etcd reports -1 until the first compaction.
        compactRevision: compactRevision === 0 ? -1 : compactRevision,
        hashRevision: asked === 0 ? reply.revision : asked,
      })),
    );
  },
};

function afterStatus(next: (status: StoreStatus) => StoreCall): StoreCall {
  return { request: status, toResponse: (reply) => (reply.type === 'status' ? next(reply.status) : failures.stopped) };
}

/** Returns the alarm for missing space. It is active while the replica refuses new data. */
function alarmsOf({ isFull }: StoreStatus, { memberId }: Identity): readonly AlarmMember[] {
  return isFull ? [{ memberId, alarm: alarmTypes.noSpace }] : [];
}

/** Returns the lower half of the store's hash, because etcd's hashes have 32 bits. */
function hashOf(digest: string): number {
  return Number.parseInt(digest.slice(-8), 16);
}
