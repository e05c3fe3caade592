/**
 * The interface for the control of one thread. Its creator calls it through Comlink. Messages between actors use other
 * channels.
 */

import type { MessagePort } from 'node:worker_threads';
import type { BugName } from '../../base/bugs.ts';
import type { ListChange } from '../../base/list-change.ts';
import type { PodFaults, RealPod } from '../../kubernetes/ports/pod-faults.ts';
import type { ActorSpec } from '../../runtime/host/cell.ts';
import type { DeadLetter } from '../../runtime/host/delivery/dead-letters.ts';
import type { ActorFaultRule } from '../../runtime/host/faults/actor-faults.ts';
import type { HostFaults } from '../../runtime/host/faults/host-faults.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import type { HostReport } from '../../runtime/host/host-report.ts';
import type { MeshEnd } from './mesh.ts';
import type { PlacementAddress } from './placement-channel.ts';
import type { ReportEnd } from './report-channel.ts';

export interface ThreadControl {
  /**
   * Starts actors in order. Rejects with the error of the first `init` that fails, and does not start the following
   * actors.
   */
  start(specs: readonly ActorSpec[]): void | Promise<void>;
  /** Asks an actor to stop. */
  stop(path: string): void | Promise<void>;
  /** Kills an actor at once. */
  kill(path: string): void | Promise<void>;
  /** Sends new args to an actor. They are also used when it restarts. */
  reconfigure(path: string, args: unknown): void | Promise<void>;
  suspend(path: string): void | Promise<void>;
  resume(path: string): void | Promise<void>;
  /** Creates the direct link to another thread. `port` is one end of a channel, and that thread gets the other end. */
  connect(peer: string, paths: readonly string[], port: MessagePort): void | Promise<void>;
  /** Closes the link to a thread that cannot close it itself. */
  unlink(peer: string): void | Promise<void>;
  /** Subscribes to the broadcasts that say on which thread each child actor runs. Must precede `joinMesh`. */
  followPlacements(address: PlacementAddress): void | Promise<void>;
  /** Links this thread with the others that run users' actors. Their links and commands then arrive through `end`. */
  joinMesh(end: MeshEnd): void | Promise<void>;
  /** Applies all changes of the mesh that were posted before. */
  catchUp(): void | Promise<void>;
  setFaults(rules: readonly FaultRule[]): void | Promise<void>;
  /** With `change`, the rules of actors are those of the former call with that change, because they can be many. */
  setHostFaults(faults: HostFaults, change?: ListChange<ActorFaultRule>): void | Promise<void>;
  /** Resolves when they are in force, with the pods of this thread that run real programs. */
  setPodFaults(faults: PodFaults): Promise<readonly RealPod[]>;
  inspect(): HostReport | Promise<HostReport>;
  deadLetters(): readonly DeadLetter[] | Promise<readonly DeadLetter[]>;
  /** Starts or stops reporting each message that leaves an actor of this thread (`messageSent` events). */
  observe(enabled: boolean): void | Promise<void>;
}

/** What the creator of a thread wants of it, in a cell that both share. The thread turns `pausing` into `paused`. */
export const threadStates = { running: 0, pausing: 1, paused: 2, killed: 3 } as const;

export function isPause(state: number): boolean {
  return state === threadStates.pausing || state === threadStates.paused;
}

/** A thread's access to the clock that all threads of a process share. */
export interface ClockShare {
  readonly memory: SharedArrayBuffer;
  /** The number of this thread in the clock. */
  readonly thread: number;
}

/** What a worker thread needs to know of the cluster that it works for. */
export interface ThreadAssignment {
  readonly thread: string;
  readonly clusterSeed: number;
  /** The known bugs that this cluster has. Only the bundles with the lab's bugs know them. */
  readonly bugs: readonly BugName[];
  /** One 32-bit cell with one of `threadStates`. */
  readonly state: SharedArrayBuffer;
  readonly clock: ClockShare;
  /** The memory of the cluster's PortTable. Null for a thread outside of a cluster. */
  readonly podPorts: SharedArrayBuffer | null;
  readonly reports: ReportEnd;
}

/** The initial data of a worker thread. */
export interface ThreadStartup {
  /** The name of the bundle that the thread runs. It is in the same folder as the entry point. */
  readonly bundle: string;
  readonly assignment: ThreadAssignment;
}

/** The control of a worker thread. It can work for several clusters, one after the other. */
export interface WorkerControl extends ThreadControl {
  /** Begins to work for another cluster. */
  begin(assignment: ThreadAssignment): void | Promise<void>;
  /** Ends all actors. Returns whether nothing of them is left, so that the thread can work for another cluster. */
  finish(): Promise<boolean>;
}
