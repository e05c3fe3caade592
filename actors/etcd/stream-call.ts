/**
 * The interface for the handlers of streaming calls in etcd's API, such as watches. streams.ts creates one for each
 * open stream.
 */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Need } from '../../src/store/etcd/auth/permission.ts';
import type { EtcdFailure } from '../../src/store/etcd/failure.ts';

/** Calls `then` with null if the client of the stream may do all this, otherwise with the refusal. */
export type StreamCheck = (
  needs: readonly Need[],
  then: (refusal: EtcdFailure | null) => readonly Effect[],
) => readonly Effect[];

export interface StreamCall {
  received(bytes: Uint8Array): readonly Effect[];
  /** Is called when the client can take another message. */
  written(): readonly Effect[];
  /** Is called when the client has sent its last message. */
  finished(): readonly Effect[];
  /** Is called when the stream has ended. */
  closed(): readonly Effect[];
}
