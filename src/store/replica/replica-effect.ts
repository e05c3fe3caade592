/**
 * The I/O that a store replica requests. The replica is a pure state machine, and its host (the actor around it)
 * carries out these effects. Those of one `takeEffects` call run in order, but disk work may overlap with the rest.
 */
import type { WatcherId } from '../mvcc/watcher.ts';
import type { LogIndex, Membership, ReplicaId, Term } from '../raft/message.ts';
import type { Role } from '../raft/ready.ts';
import type { DiskWrite } from './disk-plan.ts';
import type { PeerMessage } from './peer-message.ts';
import type { RequestHandle, StoreReply } from './store-request.ts';

export type ReplicaEffect =
  /**
   * Writes to files, in order and after all earlier ones. They must be synced before `Replica.persisted(number)` is
   * called. Several persists can share one sync, after which the host reports the last number. If a write fails, the
   * host must stop the replica and never write again.
   */
  | { readonly type: 'persist'; readonly number: number; readonly writes: readonly DiskWrite[] }
  | { readonly type: 'send'; readonly message: PeerMessage }
  | { readonly type: 'reply'; readonly handle: RequestHandle; readonly reply: StoreReply }
  /**
   * There are events for this watcher. Pull them whenever there is room, until a pull reports that there are no more.
   */
  | { readonly type: 'watchReady'; readonly watcher: WatcherId }
  /**
   * Read the chunks of `Replica.readSnapshot()` until null, at any pace. Write them to `file` under another name, sync,
   * rename, and call `Replica.snapshotSaved`. Only one snapshot is saved at a time.
   */
  | { readonly type: 'saveSnapshot'; readonly mayNotFit: boolean; readonly file: string; readonly index: LogIndex }
  /** Delete the files one by one in this order, and sync the directory after each. */
  | { readonly type: 'deleteFiles'; readonly files: readonly string[] }
  | { readonly type: 'leadership'; readonly role: Role; readonly term: Term; readonly leader: ReplicaId }
  /** New data are refused from now on, for this reason, or accepted again (null). */
  | { readonly type: 'space'; readonly noSpace: string | null }
  /** The members have changed. Connect to new ones, and stop this replica if it is no longer a member. */
  | { readonly type: 'membership'; readonly membership: Membership };
