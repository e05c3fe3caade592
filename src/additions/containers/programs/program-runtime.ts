/**
 * The interface between the Programs port (`../port/programs.ts`), which does the I/O for the containers of a node, and
 * one way to run them: on worker threads, as processes, or as Linux containers. A new way needs a class that implements
 * `ProgramRuntime`, and a line in `../port/program-runtimes.ts`.
 */

import type { PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type {
  ProgramSpec,
  ProgramsCommand,
  ProgramsEvent,
  ProgramsSettings,
  SandboxSpec,
} from '../../../kubernetes/ports/programs-port.ts';
import type { RouteChanges } from '../../../kubernetes/ports/routes.ts';
import type { ImageStore } from '../image-store/image-store.ts';
import type { ProgramFolders } from './folders.ts';
import type { Guard } from './guard.ts';
import type { PodPorts } from './pod-ports.ts';
import type { ProgramListener, RunningProgram } from './running-program.ts';
import type { WorkerConnections } from './worker-connections.ts';
import type { WorkerRoutes } from './worker-routes.ts';

export type FindImage = Pick<Extract<ProgramsCommand, { type: 'findImage' }>, 'image' | 'credentials' | 'onlyMapped'>;
export type FoundImage = Omit<Extract<ProgramsEvent, { type: 'image' }>, 'type' | 'id'>;
export type MakeFolder = Omit<Extract<ProgramsCommand, { type: 'makeFolder' }>, 'type' | 'id' | 'program'>;

/** Each method rejects or throws with a message for users. */
export interface ProgramRuntime {
  /** Why this machine cannot run such programs, and what to do about it. Absent or null if it can. */
  readonly blocker?: string | null;
  /** The folder in which this process sees the mounts of containers. Absent or empty if it sees them anyway. */
  readonly mounts?: string;
  findImage(asked: FindImage): Promise<FoundImage>;
  /** Resolves with the address of the pod if it differs from that in the specification, or else with null. */
  makeSandbox(sandbox: string, spec: SandboxSpec): Promise<string | null>;
  removeSandbox(sandbox: string): Promise<void>;
  makeFolder(asked: MakeFolder): Promise<void>;
  removeFolder(container: string): Promise<void>;
  /** `program` is unique in the node. */
  start(program: number, spec: ProgramSpec, listener: ProgramListener): RunningProgram;
  /** Returns the last `bytesMax` bytes of a file in a container. Returns an empty string if it cannot be read. */
  read(container: string, path: string, bytesMax: number): string;
  /** Gets all present routes after each change. Null if they are not known yet. */
  setRoutes?(routes: RouteChanges | null): void;
  /** Applies the faults of links, if its programs do not. Resolves when they are in force. Never rejects. */
  setFaults?(faults: PodFaults): Promise<void>;
  /** Returns why no network fault reaches a program, and what to use instead. Null if they do. */
  networkBlocker(spec: ProgramSpec): string | null;
  /** Called when the volumes of a pod are removed, because it has ended. */
  forgetPod?(podUid: string): void;
  close(): void;
}

/** What the runtimes of a node share. */
export interface NodeParts {
  /** The name of the node. */
  readonly name: string;
  readonly settings: ProgramsSettings;
  readonly folders: ProgramFolders;
  readonly routes: WorkerRoutes;
  readonly connections: WorkerConnections;
  readonly ports: PodPorts;
  /** Makes a store for pulled images of an architecture. Null for images with JavaScript. */
  readonly images: (architecture: string | null) => ImageStore;
  /** Returns the guard: a helper process that cleans up if this process is killed. It is started at the first call. */
  readonly guard: () => Guard;
  /** Returns the address at which a program listens. Null means that the pod is in the network of its host. */
  readonly boundAddress: (address: string | null) => string;
}
