/** The items of `cluster.events$`, `storeLeader$`, `roleLeader$`, `logs$` and `messages$`. */

import type { LogEntry } from '../runtime/host/cell.ts';
import type { ActorFault } from '../runtime/host/host-world.ts';
import type { Fence } from '../store/replica/recipes/election.ts';
import type { FaultName } from './faults/core/kinds.ts';

export type ClusterEvent =
  | { readonly type: 'ready'; readonly wallMs: number; readonly startMs: number }
  | { readonly type: 'actorStarted'; readonly wallMs: number; readonly path: string; readonly incarnation: number }
  | {
      readonly type: 'actorEnded';
      readonly wallMs: number;
      readonly path: string;
      readonly incarnation: number;
      readonly reason: string;
    }
  | { readonly type: 'actorFailed'; readonly wallMs: number; readonly fault: ActorFault }
  /** Messages that could not be delivered. After the first ones, equal ones are reported together once a second. */
  | {
      readonly type: 'deadLetters';
      readonly wallMs: number;
      readonly to: string;
      /** The path of the sender. That of your program is `main/bridge`. */
      readonly from: string;
      readonly messageType: string;
      /** Such as `noSuchActor` or `mailboxFull`. */
      readonly reason: string;
      readonly count: number;
    }
  | { readonly type: 'threadCrashed'; readonly wallMs: number; readonly thread: string; readonly reason: string }
  | {
      readonly type: 'killed' | 'paused' | 'slowed' | 'resumed' | 'restarted';
      readonly wallMs: number;
      readonly name: string;
    }
  | { readonly type: 'partitioned'; readonly wallMs: number; readonly groups: readonly (readonly string[])[] }
  /** An event of a fault plan. */
  | {
      readonly type: 'faultBegan' | 'faultHealed';
      readonly wallMs: number;
      readonly fault: FaultName;
      readonly targets: readonly string[];
      /** The sides of a partition, for traces. @internal */
      readonly sides?: string;
      /** Present if the fault has no duration, so that no `faultHealed` follows. @internal */
      readonly isInstant?: true;
    }
  | { readonly type: 'masterAdded' | 'masterRemoved'; readonly wallMs: number; readonly name: string }
  | { readonly type: 'healed'; readonly wallMs: number }
  | { readonly type: 'stopped'; readonly wallMs: number };

/** The leader of the store. */
export interface Leadership {
  /** Member name: `master-1`. */
  readonly leader: string;
  readonly term: number;
  /** The wall-clock time at which your program learned of this leader, as in events. */
  readonly wallMs: number;
  /** The same moment on the cluster's clock, as `cluster.nowMs()` returns it. Use it to measure durations. */
  readonly atMs: number;
}

/** The master that runs the controllers or the scheduler. */
export interface RoleLeader {
  /** Member name: `master-1`. */
  readonly leader: string;
  /** The fencing token of its writes. Each new leader has a higher `createRevision`, even if it is the same master. */
  readonly fence: Fence;
}

/** One message between two actors. */
export interface ObservedMessage {
  readonly from: string;
  readonly to: string;
  /**
   * Between replicas of the store, the type of the message, such as `vote`, `voteReply`, `append` or `heartbeat`.
   * Otherwise the name of the operation, such as `tell`, `ask`, `reply` or `item`.
   */
  readonly kind: string;
  /** The term of a Raft message. That of a pre-vote is the term in which the candidate would stand. */
  readonly term?: number;
  /** Whether a `voteReply` or a `preVoteReply` gives the vote. */
  readonly granted?: boolean;
  readonly operation: number;
  readonly body: string;
  readonly bytes: number;
}

export type { LogEntry };
