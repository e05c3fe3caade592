/** The messages of etcd's services Maintenance and Cluster: fields as in etcdserverpb/rpc.proto of etcd 3.5. */
import { bytes, flag, integer, type MessageOf, message, nested, repeated, text, texts } from './codec.ts';
import { header } from './messages.ts';

export const statusResponse = message({
  header,
  version: text(2),
  dbSize: integer(3),
  leader: integer(4),
  raftIndex: integer(5),
  raftTerm: integer(6),
  raftAppliedIndex: integer(7),
  errors: texts(8),
  dbSizeInUse: integer(9),
  isLearner: flag(10),
  dbSizeQuota: integer(12),
});

export const alarmActions = { get: 0, activate: 1, deactivate: 2 } as const;
export const alarmTypes = { none: 0, noSpace: 1, corrupt: 2 } as const;
export const alarmRequest = message({ action: integer(1), memberId: integer(2), alarm: integer(3) });

export type AlarmMember = MessageOf<typeof alarmMember>;
const alarmMember = message({ memberId: integer(1), alarm: integer(2) });
export const alarmResponse = message({ header, alarms: repeated(2, () => alarmMember) });

export const hashKvRequest = message({ revision: integer(1) });
export const hashResponse = message({ header, hash: integer(2) });
export const hashKvResponse = message({
  header,
  hash: integer(2),
  compactRevision: integer(3),
  hashRevision: integer(4),
});

export const snapshotResponse = message({ header, remainingBytes: integer(2), blob: bytes(3) });

export const moveLeaderRequest = message({ targetId: integer(1) });

const member = message({ id: integer(1), name: text(2), peerUrls: texts(3), clientUrls: texts(4), isLearner: flag(5) });
/** Also responds to MemberRemove, MemberUpdate and MemberPromote. */
export const memberListResponse = message({ header, members: repeated(2, () => member) });

export const memberAddRequest = message({ peerUrls: texts(1), isLearner: flag(2) });
export const memberAddResponse = message({
  header,
  member: nested(2, () => member),
  members: repeated(3, () => member),
});
export const memberPromoteRequest = message({ id: integer(1) });
export const memberRemoveRequest = message({ id: integer(1) });
export const memberUpdateRequest = message({ id: integer(1), peerUrls: texts(2) });
