/** The result of `cluster.status()`. It is plain data, because the CLI receives it as JSON. */

/** The state of an actor or thread. `silent` means that it should be running, but is not responding. */
export type LifeState = 'running' | 'paused' | 'down' | 'silent';

export interface ThreadStatus {
  readonly name: string;
  readonly state: LifeState;
}

/** The state of one actor. */
export interface PartStatus {
  readonly path: string;
  readonly state: LifeState;
  /** The number of the actor's current incarnation, or 0 if it is unknown. */
  readonly incarnation: number;
  /** The number of inputs in its mailbox. */
  readonly waiting: number;
}

/** Positions in the log of a master's store replica, as indexes of entries. */
export interface LogPositions {
  /** The last entry that a majority holds, as far as this replica knows. */
  readonly committed: number;
  /** The last entry that was applied to the keys. */
  readonly applied: number;
  /** The last entry in its own log. */
  readonly last: number;
}

export interface MemberStatus {
  readonly name: string;
  /**
   * True if all components are running and the member is serving. For a master: its API server and its replica are
   * ready, and no fault partitions it from the leader. For a node: its Node object is Ready.
   */
  readonly ready: boolean;
  /** The reason why the member is not ready although its components are running. Null if there is no such reason. */
  readonly trouble: string | null;
  /**
   * Members from which this one is partitioned, in one or both directions. `*` means all others. Absent if there are
   * none.
   */
  readonly cutOffFrom?: readonly string[];
  /**
   * Members whose links to this one have injected faults: messages are delayed, lost, duplicated or reordered. Same
   * format as `cutOffFrom`.
   */
  readonly disturbedWith?: readonly string[];
  /**
   * How long a request to this member waits on average until it is handled, in milliseconds. Present if the member is
   * slow.
   */
  readonly waitMs?: number;
  /** Present for a master whose replica responds. */
  readonly log?: LogPositions;
  readonly parts: readonly PartStatus[];
  readonly threads: readonly ThreadStatus[];
}

/** A machine of a cluster that has several. */
export interface MachineStatus {
  /** The address at which the others reach it. */
  readonly address: string;
  readonly nodes: number;
  readonly readyNodes: number;
}

export interface ClusterStatus {
  readonly ready: boolean;
  /** The first reason why the cluster is not ready, or null if it is ready. */
  readonly missing: string | null;
  /** The master whose replica leads the store, or null. With an external etcd, the first running master. */
  readonly leader: string | null;
  /** The endpoints of the external etcd. Absent if the masters run their own store. */
  readonly etcdServers?: readonly string[];
  /** The leader of each role. Null if there is none, or if the store is unavailable. `store` equals `leader`. */
  readonly leaders: {
    readonly store: string | null;
    readonly controllers: string | null;
    readonly scheduler: string | null;
  };
  /**
   * The Raft term of the store leader or, without a leader, of the replica that has applied the most entries. 0 if no
   * replica responds.
   */
  readonly term: number;
  readonly commitIndex: number;
  readonly revision: number;
  /** The masters and nodes of this machine. A joining or leaving master is listed only while its replica is stopped. */
  readonly masters: readonly MemberStatus[];
  readonly nodes: readonly MemberStatus[];
  /** True if a node of this machine simulates the pods that have no RuntimeClass. */
  readonly simulatesPods?: boolean;
  /** All machines with nodes. Absent if other machines cannot join. */
  readonly machines?: readonly MachineStatus[];
  /** Problems that the user should solve even though the cluster is running, one or two sentences each. */
  readonly notes: readonly string[];
  /**
   * Members and components that are down, paused, partitioned, out of space or crash-looping, also through injected
   * faults. The cluster can be `ready` without them.
   */
  readonly problems: readonly {
    /** What is wrong, such as `node-0 is down`. */
    readonly description: string;
    /** What to do, as a sentence without its full stop. */
    readonly remedy: string;
    /** The CLI commands that fix it, such as `restart node-0`. */
    readonly commands: readonly string[];
  }[];
  /** The number of messages that could not be delivered since the start. `cluster.actors()` has it for each actor. */
  readonly deadLetters: number;
  /** Workloads whose rollout is not complete, a few words each. Absent if they were not requested. */
  readonly rollouts?: readonly string[];
}
