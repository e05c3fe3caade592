/** Every RPC of etcd's API, with the types of its request and its response. */
import * as auth from '../../../../src/store/etcd/auth/messages.ts';
import { message } from '../../../../src/store/etcd/codec.ts';
import * as concurrency from '../../../../src/store/etcd/concurrency-messages.ts';
import * as lease from '../../../../src/store/etcd/lease-messages.ts';
import * as admin from '../../../../src/store/etcd/maintenance-messages.ts';
import * as kv from '../../../../src/store/etcd/messages.ts';
import { watchRequest, watchResponse } from '../../../../src/store/etcd/watch-messages.ts';

const services = {
  'etcdserverpb.KV': {
    Range: [kv.rangeRequest, kv.rangeResponse],
    Put: [kv.putRequest, kv.putResponse],
    DeleteRange: [kv.deleteRangeRequest, kv.deleteRangeResponse],
    Txn: [kv.transactionRequest, kv.transactionResponse],
    Compact: [kv.compactionRequest],
  },
  'etcdserverpb.Watch': { Watch: [watchRequest, watchResponse] },
  'etcdserverpb.Lease': {
    LeaseLeases: [undefined, lease.leasesResponse],
    LeaseGrant: [lease.leaseGrantRequest, lease.leaseGrantResponse],
    LeaseRevoke: [lease.leaseRequest],
    LeaseKeepAlive: [lease.leaseRequest, lease.leaseKeepAliveResponse],
    LeaseTimeToLive: [lease.leaseTimeToLiveRequest, lease.leaseTimeToLiveResponse],
  },
  'v3lockpb.Lock': { Lock: [concurrency.lockRequest, concurrency.lockResponse], Unlock: [concurrency.unlockRequest] },
  'v3electionpb.Election': {
    Campaign: [concurrency.campaignRequest, concurrency.campaignResponse],
    Proclaim: [concurrency.proclaimRequest],
    Leader: [concurrency.leaderRequest, concurrency.leaderResponse],
    Observe: [concurrency.leaderRequest, concurrency.leaderResponse],
    Resign: [concurrency.resignRequest],
  },
  'etcdserverpb.Maintenance': {
    Status: [undefined, admin.statusResponse],
    Alarm: [admin.alarmRequest, admin.alarmResponse],
    Defragment: [],
    Hash: [],
    HashKV: [admin.hashKvRequest, admin.hashKvResponse],
    Snapshot: [],
    MoveLeader: [admin.moveLeaderRequest],
    Downgrade: [],
  },
  'etcdserverpb.Cluster': {
    MemberList: [undefined, admin.memberListResponse],
    MemberAdd: [admin.memberAddRequest],
    MemberUpdate: [admin.memberUpdateRequest],
    MemberPromote: [admin.memberPromoteRequest],
    MemberRemove: [admin.memberRemoveRequest],
  },
  'etcdserverpb.Auth': {
    AuthEnable: [],
    AuthDisable: [],
    AuthStatus: [],
    Authenticate: [auth.authenticateRequest, auth.authenticateResponse],
    UserAdd: [auth.userAddRequest],
    UserGet: [auth.nameRequest, auth.namesResponse],
    UserList: [undefined, auth.namesResponse],
    UserDelete: [auth.nameRequest],
    UserChangePassword: [auth.passwordRequest],
    UserGrantRole: [auth.userRoleRequest],
    UserRevokeRole: [auth.userRoleRequest],
    RoleAdd: [auth.nameRequest],
    RoleGet: [auth.nameRequest, auth.roleResponse],
    RoleList: [undefined, auth.namesResponse],
    RoleDelete: [auth.nameRequest],
    RoleGrantPermission: [auth.grantRequest],
    RoleRevokePermission: [auth.revokeRequest],
  },
};

export const methods = Object.fromEntries(
  Object.entries(services).flatMap(([service, all]) =>
    Object.entries(all).map(([name, [request = message({}), response = kv.plainResponse]]) => [
      name,
      { path: `/${service}/${name}`, request, response },
    ]),
  ),
);
