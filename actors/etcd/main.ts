/** The server of etcd's API on a real thread, with a gRPC server. */

import { openGrpcServer } from '../../src/platform/io/etcd/grpc-server.ts';
import { openPasswords } from '../../src/platform/io/etcd/passwords.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { etcdMachine } from './step-machine.ts';

export const etcdRole = defineRole({
  name: 'etcd',
  machine: etcdMachine,
  ports: { grpc: openGrpcServer, passwords: openPasswords },
});
