/** The store of a master whose data are in an etcd, on a real thread with a gRPC client. */

import { openGrpcClient } from '../../src/platform/io/etcd/grpc-client.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { etcdStoreMachine } from './step-machine.ts';

export const etcdStoreRole = defineRole({
  name: 'etcdStore',
  machine: etcdStoreMachine,
  ports: { grpc: openGrpcClient },
});
