/** The status of a cluster. It is plain data, and is sent as JSON. */

/** `silent` means that it should run, but does not answer. */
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
   * True if all parts run, and the member serves. For a master: its API server and its replica are ready, and no fault
   * cuts it off from the leader. For a node: its Node object is Ready.
   */
  readonly ready: boolean;
  /** The reason why the member is not ready although its parts run. Null if there is no such reason. */
  readonly trouble: string | null;
  /**
   * Members to which a fault cuts the connection, in one or both directions. `*` means all others. Absent if there are
   * none.
   */
  readonly cutOffFrom?: readonly string[];
  /** Members with disturbed links: messages are delayed, lost, duplicated or reordered. Same format as `cutOffFrom`. */
  readonly disturbedWith?: readonly string[];
  /**
   * How long a request to this member waits on average until it is handled, in milliseconds. Present if the member is
   * slow.
   */
  readonly waitMs?: number;
  /** Present for a master whose replica answers. */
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
  /** The master whose replica leads the store, or null. With an etcd, the first master that runs. */
  readonly leader: string | null;
  /** The members of the etcd that has the data. Absent if the masters have a store of their own. */
  readonly etcdServers?: readonly string[];
  /** The leader of each role. Null if there is none, or if the store does not answer. `store` equals `leader`. */
  readonly leaders: {
    readonly store: string | null;
    readonly controllers: string | null;
    readonly scheduler: string | null;
  };
  /** Of the store's leader. Without one, of the replica that has applied the most entries; 0 if none answers. */
  readonly term: number;
  readonly commitIndex: number;
  readonly revision: number;
  /** The masters and nodes of this machine. */
  readonly masters: readonly MemberStatus[];
  readonly nodes: readonly MemberStatus[];
  /** All machines with nodes. Absent if other machines cannot join. */
  readonly machines?: readonly MachineStatus[];
  /**
   * Problems that the user should solve although the cluster runs, one or two sentences each. Absent in the status of
   * earlier versions.
   */
  readonly notes?: readonly string[];
  /**
   * Members and parts that are down, paused, cut off or keep crashing, also on purpose. The cluster can be `ready`
   * without them. Absent in the status of earlier versions.
   */
  readonly problems?: readonly {
    /** What is wrong, such as `node-0 is down`. */
    readonly description: string;
    /** What to do, as a sentence without its full stop. */
    readonly remedy: string;
    /** The commands of the CLI that do it, such as `restart node-0`. */
    readonly commands: readonly string[];
  }[];
  /** Workloads whose rollout is not complete, a few words each. Absent if they were not requested. */
  readonly rollouts?: readonly string[];
}
