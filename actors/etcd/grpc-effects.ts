/** Creates the effects with which the actor that serves etcd's API sends commands to its gRPC server. */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { GrpcCommand } from '../../src/runtime/ports/grpc-port.ts';
import type { EtcdFailure } from '../../src/store/etcd/failure.ts';

export function grpc(command: GrpcCommand): Effect {
  return { type: 'io', port: 'grpcServer', command };
}

/** Lets the port deliver one more message of a stream. */
export function receive(call: number): Effect {
  return grpc({ type: 'receive', call });
}

/** Ends a call with its reply or with an error. */
export function finish(call: number, reply: Uint8Array | EtcdFailure): Effect {
  if (reply instanceof Uint8Array) return grpc({ type: 'end', call, bytes: reply });
  return grpc({ type: 'fail', call, code: reply.code, message: reply.message });
}
