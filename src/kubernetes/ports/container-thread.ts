/**
 * The container runtime `worker` runs each container on a worker thread. This file defines the data with which such a
 * thread starts, and the messages between it and the thread of its node. A "mapped image" is an image name that the
 * option `images` maps to a file or a folder of the user.
 */

import type { ImageFacts, PodUser } from './image-facts.ts';
import type { PodFaults, PodLocation } from './pod-faults.ts';
import type { NameServerAddress, Uncaught } from './programs-port.ts';
import type { RouteChanges, SocketAddress } from './routes.ts';

/** A module of `--require` or `--import`. */
export interface Preload {
  readonly type: 'require' | 'import';
  readonly specifier: string;
}

/** What finds the files that a program imports: plain Node.js, tsx, or hooks that can do anything. */
export type Resolver = 'node' | 'node with transforms' | 'tsx' | 'hooks';

/** What decides which files of a project its image lacks. */
export interface Omissions {
  /** The text of `.dockerignore`. */
  readonly dockerignore: string;
  /** The paths from the build context that COPY brings into the image. */
  readonly copied: readonly string[];
  /** The words of the RUN steps. */
  readonly named: readonly string[];
  /** Whether a RUN can make further files in the image itself, and in any stage. */
  readonly lastStageBuilds: boolean;
  readonly someStageBuilds: boolean;
  /** The folders on the machine of the installed packages that it lacks, because they are only for development. */
  readonly packages: readonly string[];
}

/** Where a container sees the project of its mapped image. */
export interface ProjectPlace {
  /** The folder on the machine, which the container sees at the same path. */
  readonly folder: string;
  /** A second path of that folder, such as the `workingDir` /app. */
  readonly alias: string | null;
  /** The paths that the Dockerfile fills with other files of the folder than the alias does. The longest come first. */
  readonly copies?: readonly { readonly path: string; readonly source: string }[];
  /** Absent without a Dockerfile. */
  readonly omissions?: Omissions;
  /** Absent without a Dockerfile. */
  readonly facts?: ImageFacts;
  readonly workingDirectory: string;
}

/** The project of a mapped image, as one container has it. */
export interface ContainerProject {
  readonly place: ProjectPlace;
  /** The URL of the mapped file. Null if the image is mapped to a folder. */
  readonly main: string | null;
  /** The paths of the container's volumes. */
  readonly mounts: readonly string[];
  /** The files that the Dockerfile copies, but the project lacks. */
  readonly unbuilt: readonly string[];
  /** The programs of the built-in shell that the image is known to lack. */
  readonly lacks: readonly string[];
  /** What `sh` is. Null if the base image has no shell. */
  readonly dialect: 'bash' | 'busybox' | 'dash' | 'newDash' | null;
}

/** A file for Node.js. */
export interface ModuleProgram {
  readonly type: 'module';
  readonly path: string;
  readonly execArgv: readonly string[];
  /** Says what runs, if the manifest can mean something else. */
  readonly warning?: string;
}

/** A process of a container that is no part of its shell. */
export interface ChildRequest {
  readonly program: ModuleProgram | { readonly type: 'server'; readonly name: string };
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
  readonly pid: number;
  /** Absent for the user of the container. */
  readonly user?: PodUser | undefined;
  /** PID 1 of its own namespace ignores a signal for which it has no handler. */
  readonly isInit: boolean;
  /** The stream of the container to which each of its own leads. With null, the shell takes the output. */
  readonly inherits: Readonly<Record<'stdout' | 'stderr', 'stdout' | 'stderr' | null>>;
}

export interface ChildEvents {
  output(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  /** The reply is one call of `input`. */
  wantsInput(): void;
  exited(exitCode: number): void;
}

export interface ChildProcess {
  signal(name: string): 'handled' | 'ends' | 'ignoredByInit';
  /** Null ends the input. */
  input(bytes: Uint8Array | null): void;
}

/** How the shell runs the command of a mapped image. */
export interface ShellStartup {
  readonly project: ContainerProject;
  readonly env: Readonly<Record<string, string>>;
  readonly stopSignal: string;
  /**
   * `init` is PID 1, `shared` is in the PID namespace of its pod, and `exec` in that of a running container. With
   * `gentle`, the stop signal always reaches Node.js.
   */
  readonly signals: 'init' | 'shared' | 'exec' | 'gentle';
}

/** How Node.js starts a module. */
export interface NodeStartup {
  /** See `ChildRequest`. Default: false. */
  readonly isInit?: boolean;
  /** True if a shell has started it, and passes it input on request. */
  readonly isChild?: boolean;
  readonly execArgv: readonly string[];
  /** The options that the thread itself gets, and `--expose-gc`. */
  readonly flags: readonly string[];
  readonly preloads: readonly Preload[];
  readonly resolver: Resolver;
  /** The folder from which the preloads are resolved. */
  readonly preloadFolder: string;
  /** NODE_OPTIONS. A thread that started with it would run the preloads before it has become a pod. */
  readonly variable: string | undefined;
  /** Whether the default export of the module can be a function for the container. */
  readonly callsMain: boolean;
  /** Null unless the image is mapped. */
  readonly project: ProjectPlace | null;
}

/** The variables of the cluster's process by which a real server finds its programs and its cache. */
export type MachineVariables = Readonly<Record<string, string | undefined>>;

export interface ContainerStartup {
  readonly container: string;
  /** The root folder of the container on the machine. */
  readonly root: string;
  readonly mounts: readonly {
    readonly containerPath: string;
    readonly source: string;
    readonly isReadOnly: boolean;
    /** True for a volume that Kubernetes keeps in memory, in a tmpfs. */
    readonly isInMemory: boolean;
  }[];
  /** The file to which the program can write in spite of a read-only root. Null if the root can be written. */
  readonly onlyWritableFile: string | null;
  /** A built-in program by name, or the URL of a module. */
  readonly start:
    | { readonly type: 'builtIn'; readonly name: string }
    | { readonly type: 'module'; readonly url: string }
    | { readonly type: 'tool' }
    | ({ readonly type: 'shell' } & ShellStartup);
  /** Only for a module. */
  readonly node?: NodeStartup;
  /** Only in the container of a real server. */
  readonly server?: {
    readonly name: string;
    readonly image: string;
    readonly workingDirectory: string;
    readonly machine: MachineVariables;
  };
  readonly argv: readonly string[];
  readonly workingDirectory: string;
  readonly hostname: string;
  readonly user: PodUser;
  /** The address at which other pods reach the container. */
  readonly address: string;
  /** False for a pod with `hostNetwork`, whose `address` is that of its node. */
  readonly hasOwnNetwork: boolean;
  /** The ports at which the pod's loopback addresses lead to the machine. */
  readonly sharedPorts: readonly number[];
  /** How the addresses of nodes, pods and Services begin. */
  readonly networks: readonly string[];
  /** The routes of connections to Services. Null if they will be sent soon. */
  readonly routes: RouteChanges | null;
  /** The table of the ports of pods, and the id of the node's thread. */
  readonly podPorts: { readonly memory: SharedArrayBuffer; readonly nodeThread: number };
  /** Absent if there is no name server. */
  readonly nameServer?: NameServerAddress;
  /** The address of the Service `kubernetes`. Absent outside of a cluster. */
  readonly apiService?: string;
  /** True if the masters serve etcd's API. */
  readonly servesEtcd?: boolean;
  /** The environment variable by which the node finds the processes that the program starts. */
  readonly mark: { readonly name: string; readonly value: string };
  /** The name of the BroadcastChannel with the cluster's `NetworkNotice`s. */
  readonly networkChannel: string;
  readonly location: PodLocation;
  readonly faults: PodFaults;
  /** A 32-bit cell with one of `runStates`. A paused thread handles no message, so it waits at this cell. */
  readonly runState: SharedArrayBuffer;
  /** True if there can be standard input. */
  readonly stdin: boolean;
  readonly tty: boolean;
  /** A 32-bit number: the bytes of output in transit. The thread waits while there are too many. */
  readonly outputBytes: SharedArrayBuffer;
}

/** The thread changes `paused` to `blocked` when it begins to wait. */
export const runStates = { running: 0, paused: 1, blocked: 2, killed: 3 } as const;

/** A TCP connection that the node opens for a program. */
export interface Dial {
  readonly peer: SocketAddress;
  /** True if the peer is an endpoint of the Service `kubernetes`. */
  readonly isApi: boolean;
  /** The address from which the connection must come. Absent for any. */
  readonly source?: string;
}

/** What a keep-alive probe would get on a connection. */
export type ProbeReply = 'ack' | 'silence' | 'reset';

/** What nodes tell all nodes and containers, because only the node that relays a connection knows both of its ends. */
export type NetworkNotice =
  /** The pod has lost its network, so it retransmits nothing. */
  | { readonly type: 'podGone'; readonly address: string }
  /** `keys` has the `connectionKey` of each end. */
  | { readonly type: 'connection'; readonly keys: readonly string[]; readonly reply: ProbeReply };

export function connectionKey(clientPort: number | undefined, { host, port }: SocketAddress): string {
  return `${clientPort} ${host.replace('::ffff:', '')} ${port}`;
}

export type ToContainer =
  /** The reply is `faultsApplied`. The thread then checks whether it is paused. */
  | { readonly type: 'faults'; readonly faults: PodFaults }
  | { readonly type: 'routes'; readonly changes: RouteChanges }
  /** The reply to `wantEndpoints` and `dial`: the addresses for a connection, in the order in which to try them. */
  | { readonly type: 'endpoints'; readonly id: number; readonly endpoints: readonly SocketAddress[] }
  /** In a terminal, empty `bytes` stand for Ctrl-D: one read returns the end of the input. */
  | { readonly type: 'input'; readonly id: number; readonly bytes: Uint8Array; readonly isEnd: boolean }
  | { readonly type: 'signal'; readonly signal: string }
  | {
      readonly type: 'childOutput';
      readonly pid: number;
      readonly stream: 'stdout' | 'stderr';
      readonly bytes: Uint8Array;
    }
  | { readonly type: 'childWantsInput'; readonly pid: number }
  | { readonly type: 'childExited'; readonly pid: number; readonly exitCode: number }
  /** Ctrl-C was typed in the terminal. */
  | { readonly type: 'interrupt' }
  /** Asks for the memory use of the thread. The reply is `holds`. */
  | { readonly type: 'measure' }
  | { readonly type: 'resize'; readonly columns: number; readonly rows: number }
  /** Null if the key is used for memory of another size. */
  | { readonly type: 'memory'; readonly id: number; readonly buffer: SharedArrayBuffer | null };

/** What the shell of a mapped image asks for its children, and what these ask of it. */
export type ProcessMessage =
  | { readonly type: 'startChild'; readonly request: ChildRequest }
  | { readonly type: 'signalChild'; readonly pid: number; readonly signal: string }
  | { readonly type: 'childInput'; readonly pid: number; readonly bytes: Uint8Array | null }
  | { readonly type: 'wantInput' };

export type FromContainer =
  | { readonly type: 'process'; readonly message: ProcessMessage }
  /**
   * Asks for the endpoints of a route with the name from `routeKey`. All containers and commands of a pod count as one
   * client.
   */
  | { readonly type: 'wantEndpoints'; readonly id: number; readonly route: string }
  /** Asks for an address of this machine that leads to a peer in the cluster, for one TCP connection. */
  | { readonly type: 'dial'; readonly id: number; readonly dial: Dial }
  /** The program will not connect to the address that it has asked for. */
  | { readonly type: 'cancelDial'; readonly id: number }
  | { readonly type: 'faultsApplied' }
  /** The thread waits for the end of a pause, and takes no faults until then. */
  | { readonly type: 'blocked' }
  /** A child process or another thread of the program has started or ended. */
  | { readonly type: 'child'; readonly pid: number; readonly isRunning: boolean }
  | { readonly type: 'thread'; readonly isRunning: boolean }
  | { readonly type: 'output'; readonly stream: 'stdout' | 'stderr'; readonly bytes: Uint8Array }
  | { readonly type: 'threw'; readonly error: Uncaught }
  | { readonly type: 'obstacle'; readonly text: string }
  | { readonly type: 'inputTaken'; readonly id: number }
  | { readonly type: 'wantMemory'; readonly id: number; readonly key: string; readonly bytes: number }
  /**
   * The thread runs, and loads its program. `thread` is the id of the thread in the operating system, or 0 if it is
   * unknown.
   */
  | { readonly type: 'started'; readonly thread: number; readonly memoryBytes: number }
  /** The program has had its first turn, so a server that it opens at once is listening. */
  | { readonly type: 'initialized' }
  | { readonly type: 'holds'; readonly memoryBytes: number }
  /** The program does not exist, and the thread ends. */
  | { readonly type: 'notFound'; readonly message: string };
