/** Defines the role (the actor type) that serves etcd's API on a real thread, with a gRPC server. */

import { openPasswords } from '../../src/platform/io/etcd/passwords.ts';
import { openGrpcServer } from '../../src/platform/io/etcd/tls-transport.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { etcdMachine } from './step-machine.ts';

export const etcdRole = defineRole({
  name: 'etcd',
  machine: etcdMachine,
  // The host treats a port named `grpc` as a link to an external etcd, and applies faults to it.
  ports: { grpcServer: openGrpcServer, passwords: openPasswords },
});
