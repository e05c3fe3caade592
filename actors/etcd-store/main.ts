/**
 * Defines the role (the actor type) that replaces a master's store replica if the data is in an external etcd. It runs
 * on a real thread with a gRPC client.
 */

import { openGrpcClient } from '../../src/platform/io/etcd/grpc-client.ts';
import { defineRole, type Role } from '../../src/runtime/actor/role.ts';
import { etcdMember } from '../../src/store/protocol/etcd-member.ts';
import { etcdStoreMachine } from './step-machine.ts';

export const etcdStoreRole: Role = {
  ...defineRole({
    name: 'etcdStore',
    machine: etcdStoreMachine,
    ports: { grpc: openGrpcClient },
  }),
  grpcPeer: etcdMember,
};
