/**
 * The container runtime of a node uses the Programs port to run real programs with their folders, volumes and sockets.
 * A port is an actor's interface to I/O: the actor sends it commands and receives events from it. A program is a worker
 * thread, a process of the machine, or a connection to a port. The actor assigns their numbers. A command with an `id`
 * completes with one event that has the same id. When the port closes, or its thread or process dies, all programs are
 * ended and all folders are removed.
 */

import type { RouteChanges, RouteProtocol } from './routes.ts';
import type { TunnelCredentials } from './tunnel-port.ts';

/** How a program runs: on a worker thread, as a process of the machine, or in a Linux container. */
export type ProgramType = 'worker' | 'process' | 'containers';

/** The privileges of a Linux container, from the security contexts of the container and its pod. */
export interface ContainerPrivileges {
  readonly uid?: number;
  readonly gid?: number;
  readonly additionalGids?: readonly number[];
  /** True if the program gets none of the groups that its user has in the files of the image. */
  readonly hasOwnGroupsOnly?: boolean;
  /** Refuses to start the program as root. */
  readonly mustNotBeRoot?: boolean;
  readonly isPrivileged?: boolean;
  /** False: a program cannot get more privileges than it starts with, for example through set-user-id. */
  readonly allowsPrivilegeEscalation?: boolean;
  readonly isRootReadOnly?: boolean;
  readonly hasUnmaskedProc?: boolean;
  readonly addedCapabilities?: readonly string[];
  readonly droppedCapabilities?: readonly string[];
  /** Which system calls are refused. Absent for none. */
  readonly seccomp?: SecurityProfile;
  /** What AppArmor forbids. Absent for nothing. */
  readonly appArmor?: SecurityProfile;
}

/** The user that a worker container runs as. */
export interface ProgramUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/** A profile of the runtime, or of the machine by its name. */
export type SecurityProfile = { readonly type: 'default' } | { readonly type: 'named'; readonly name: string };

/** What the Linux containers of a pod share. */
export interface PodNamespaces {
  /** Whether processes see those of their container (default), those of the pod, or those of the node. */
  readonly processes?: 'pod' | 'node';
  /** True for the shared memory and the message queues of the machine. */
  readonly hasMachineIpc?: boolean;
  /** True for a network that only has loopback, if the pod has no address. */
  readonly isOffline?: boolean;
  /** True if root in the containers must not be root of the machine. */
  readonly hasOwnUsers?: boolean;
  readonly sysctls?: readonly { readonly name: string; readonly value: string }[];
  /** The group that gets access to the volumes of the pod. */
  readonly volumesGid?: number;
}

/** A port of a pod that clients reach at an address of its node. */
export interface PortMapping {
  readonly protocol: RouteProtocol;
  /** Empty for all addresses of the node. */
  readonly hostIp: string;
  readonly hostPort: number;
  readonly containerPort: number;
}

/** The sandbox of a pod: its host ports, and the namespaces of Linux containers. */
export interface SandboxSpec {
  readonly type: ProgramType;
  readonly podUid: string;
  readonly hostname: string;
  /** Null for the network and the name of the machine. */
  readonly address: string | null;
  readonly namespaces: PodNamespaces;
  readonly portMappings: readonly PortMapping[];
  /** The names in the API, for CNI plugins. */
  readonly pod?: { readonly namespace: string; readonly name: string };
}

/** The user's network for Linux containers, from configurations of the Container Network Interface. */
export interface CniSettings {
  /** The folder with the configurations. The first one is used. */
  readonly confDir: string;
  /** The folder with the plugins. Absent for the usual ones. */
  readonly binDir?: string;
}

/** The processor time of a program, which only Linux containers limit. */
export interface ProcessorLimits {
  /** In thousandths of a processor. 0 means no limit. */
  readonly cpuLimitMillis: number;
  /** The share of the processors if they are busy, in thousandths of a processor. */
  readonly cpuRequestMillis: number;
}

/** The limits that can change while a program runs. Bytes; 0 means no limit. */
export interface ProgramLimits extends Partial<ProcessorLimits> {
  readonly memoryLimitBytes: number;
}

/** The part of a program's specification that only Linux containers have. */
interface LinuxSpec extends ProcessorLimits {
  /** The sandbox that `makeSandbox` has created. */
  readonly sandbox: string;
  readonly privileges: ContainerPrivileges;
  /** The container whose process namespace it joins. `container` is null if none of that name is running. */
  readonly target?: { readonly name: string; readonly container: string | null };
}

export type ProgramSpec = MachineProgramSpec | ContainerProgramSpec;

/** A worker thread or a process. */
interface MachineProgramSpec extends SharedSpec {
  readonly type: Exclude<ProgramType, 'containers'>;
}

interface ContainerProgramSpec extends SharedSpec {
  readonly type: 'containers';
  readonly linux: LinuxSpec;
}

interface SharedSpec {
  /** The container with the program's root folder, which `makeFolder` has created. */
  readonly container: string;
  readonly podUid: string;
  /** The names in the API, for reports about faults. */
  readonly pod?: { readonly namespace: string; readonly name: string };
  /** The image of the container. Null for an additional command in a container. */
  readonly image: string | null;
  /** Replaces the command of the image, unless it is empty. */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  /** A path in the root folder. Empty for the root. */
  readonly workingDirectory: string;
  readonly hostname: string;
  /** The address of the pod. Null if the pod has no address of its own. */
  readonly address: string | null;
  /** Bytes; 0 means no limit. */
  readonly memoryLimitBytes: number;
  /** Without standard input, a program reads its end at once. */
  readonly stdin: boolean;
  readonly tty: boolean;
  /** The file in the container whose content `exited` returns. Empty for none. */
  readonly messagePath: string;
  readonly user: ProgramUser;
  /** What the security context sets, which takes precedence over the user of an image. Absent for nothing. */
  readonly privileges?: ContainerPrivileges;
  /** A worker can then write only to its volumes, below /dev and to `messagePath`. */
  readonly isRootReadOnly: boolean;
  /** The PID namespace is that of the pod or the node, so the program is not PID 1. */
  readonly sharesProcesses?: boolean;
}

/** An image whose files are a read-only volume. */
export interface MountedImage {
  readonly id: string;
  readonly name: string;
}

/** What only Linux containers do with a mount. Other programs ignore it. */
interface LinuxMountOptions {
  /** True if the container also sees what the machine mounts in the volume later. */
  readonly propagatesHostMounts?: boolean;
  /**
   * Whether the mounts in a read-only volume are read-only, too: always, or if the machine can do that. Absent for no.
   */
  readonly readOnlyBelow?: 'always' | 'ifPossible';
}

/** A volume, or a part of it, at a path of a container. */
export interface Mount extends LinuxMountOptions {
  readonly volume: string;
  readonly containerPath: string;
  /** A relative path without `..`. Empty for the whole volume. */
  readonly subPath: string;
  readonly isReadOnly: boolean;
  /** The image that is mounted. Then `setVolume` does not create the volume. */
  readonly image?: MountedImage;
}

/** The content of a pod's volume. */
export type VolumeContent =
  /** An empty volume, which is removed with the pod. With `sizeLimitBytes` 0, there is no limit. */
  | { readonly type: 'empty'; readonly isMemory: boolean; readonly sizeLimitBytes: number }
  /** These files. A later call replaces all of them at once, from the view of readers. */
  | { readonly type: 'files'; readonly files: readonly VolumeFile[] }
  /** A volume that remains after the pod and the node are removed. The same handle gives the same files. */
  | { readonly type: 'persistent'; readonly handle: string; readonly isReadOnly: boolean }
  /** A path of the machine. `hostPathType` is the type in the API. Empty for no check. */
  | { readonly type: 'host'; readonly path: string; readonly hostPathType: string };

/** An additional file of a container, which is not in its image. */
export interface ContainerFile {
  /** The path from the root of the container. */
  readonly path: string;
  readonly text: string;
  /** The content of this file of the machine is inserted between `head` and the text. */
  readonly machineFile?: string;
  readonly head?: string;
}

export interface VolumeFile {
  /** A relative path, with `/` between its parts. */
  readonly path: string;
  readonly bytes: Uint8Array;
  /** The permission bits. */
  readonly mode: number;
}

/** A check of a program from outside. */
export type ProbeAction =
  | {
      readonly type: 'http';
      readonly host: string;
      readonly port: number;
      readonly path: string;
      readonly isTls: boolean;
      readonly headers: readonly { readonly name: string; readonly value: string }[];
      /** True for a lifecycle hook. Any reply counts as a success. */
      readonly isHook?: boolean;
    }
  | { readonly type: 'tcp'; readonly host: string; readonly port: number }
  | { readonly type: 'grpc'; readonly port: number; readonly service: string };

export type ProgramsCommand =
  /** Sets the routes of connections from workers to Services. */
  | { readonly type: 'setRoutes'; readonly changes: RouteChanges }
  | {
      readonly type: 'findImage';
      readonly id: number;
      readonly program: ProgramType;
      readonly image: string;
      /** Credentials for the registry, tried in order. */
      readonly credentials: readonly { readonly username: string; readonly password: string }[];
      /** Fails unless the option `images` has it. */
      readonly onlyMapped?: boolean;
    }
  | {
      readonly type: 'setVolume';
      readonly id: number;
      readonly podUid: string;
      readonly name: string;
      readonly content: VolumeContent;
    }
  /** Completes with `text`. */
  | {
      readonly type: 'readVolumeFile';
      readonly id: number;
      readonly podUid: string;
      readonly volume: string;
      readonly path: string;
    }
  | { readonly type: 'removeVolumes'; readonly id: number; readonly podUid: string }
  /** Fails with the reason if this machine cannot run Linux containers. */
  | { readonly type: 'checkContainers'; readonly id: number }
  /** Creates the network and the other namespaces of a pod with Linux containers. Its volumes must exist. */
  | { readonly type: 'makeSandbox'; readonly id: number; readonly sandbox: string; readonly spec: SandboxSpec }
  | { readonly type: 'removeSandbox'; readonly id: number; readonly sandbox: string }
  | {
      readonly type: 'makeFolder';
      readonly id: number;
      readonly container: string;
      readonly program: ProgramType;
      readonly podUid: string;
      /** The id from `image`. The folder starts with the files of the image. Empty for an empty folder. */
      readonly imageId: string;
      readonly mounts: readonly Mount[];
      /** Files that are written before the mounts are made. Mounts can hide them. */
      readonly files: readonly ContainerFile[];
      /** It is created if it does not exist. */
      readonly workingDirectory?: string;
      /** The name of the image, if its user must not be root. */
      readonly nonRootImage?: string;
    }
  | { readonly type: 'removeFolder'; readonly id: number; readonly container: string }
  | { readonly type: 'start'; readonly program: number; readonly spec: ProgramSpec }
  /** `host` is the address of the pod. Null for the machine's address. */
  | { readonly type: 'connect'; readonly program: number; readonly host: string | null; readonly port: number }
  /** Completes when the program has taken the bytes. */
  | {
      readonly type: 'write';
      readonly id: number;
      readonly program: number;
      readonly bytes: Uint8Array;
      readonly isEnd: boolean;
    }
  /** Reports that bytes of the program's output were handled, so that it can write as many more. */
  | { readonly type: 'taken'; readonly program: number; readonly bytes: number }
  | { readonly type: 'signal'; readonly program: number; readonly signal: 'SIGTERM' | 'SIGKILL' }
  /** Changes the memory limit of a process. 0 means no limit. The limit of a thread cannot be changed. */
  | ({ readonly type: 'limit'; readonly program: number } & ProgramLimits)
  | { readonly type: 'resize'; readonly program: number; readonly columns: number; readonly rows: number }
  /** Reads the resource use of running programs. Programs that cannot be measured are left out. */
  | { readonly type: 'measure'; readonly id: number; readonly programs: readonly number[] }
  | {
      readonly type: 'probe';
      readonly id: number;
      readonly address: string | null;
      readonly probe: ProbeAction;
      readonly timeoutMs: number;
    };

export type ProgramsEvent =
  | { readonly type: 'done'; readonly id: number }
  | { readonly type: 'failed'; readonly id: number; readonly message: string }
  | { readonly type: 'text'; readonly id: number; readonly text: string }
  /** Completes `makeSandbox` if a CNI plugin has chosen the address of the pod. */
  | { readonly type: 'sandbox'; readonly id: number; readonly address: string }
  /** `imageId` is empty for an image without files. `note` is a sentence about the image for users, or empty. */
  | {
      readonly type: 'image';
      readonly id: number;
      readonly imageId: string;
      readonly sizeBytes: number;
      readonly note: string;
    }
  | { readonly type: 'probed'; readonly id: number; readonly isSuccessful: boolean; readonly message: string }
  | { readonly type: 'measured'; readonly id: number; readonly readings: readonly ProgramReading[] }
  | { readonly type: 'started'; readonly program: number }
  | { readonly type: 'startFailed'; readonly program: number; readonly message: string }
  /** At most `outputWindowBytes` of each program's output are in transit. */
  | {
      readonly type: 'output';
      readonly program: number;
      readonly stream: 'stdout' | 'stderr';
      readonly bytes: Uint8Array;
    }
  | { readonly type: 'threw'; readonly program: number; readonly error: Uncaught }
  /** The built-in shell has met something that it does not model. */
  | { readonly type: 'obstacle'; readonly program: number; readonly text: string }
  /** The last event of a program. `message` is the content of the file at `messagePath`. */
  | {
      readonly type: 'exited';
      readonly program: number;
      readonly exitCode: number;
      readonly isOutOfMemory: boolean;
      readonly message: string;
    };

/** An exception or a rejection that has reached the top of a program's event loop. */
export interface Uncaught {
  /** With the stack and the causes. */
  readonly text: string;
  readonly isRejection: boolean;
}

export interface ProgramReading {
  readonly program: number;
  /** The processor time since its start, in nanoseconds. */
  readonly cpuNanoseconds: number;
  /** The current memory use. */
  readonly memoryBytes: number;
}

/** The part of the actor's arguments that the port needs. */
export interface ProgramsArgs {
  readonly programs?: ProgramsSettings;
}

/** What the user's machine shares with pods. */
export interface Shares {
  /** Each node has the folder or file `source` of the machine at `nodePath`. */
  readonly paths: readonly { readonly source: string; readonly nodePath: string }[];
  /** The loopback address of a `worker` pod leads to that of the machine at these ports. */
  readonly ports: readonly number[];
}

export interface ProgramsSettings {
  /** The user's modules by image name, as `file:` URLs. */
  readonly images: Readonly<Record<string, string>>;
  /** The mirror of each registry, from which images are pulled first. */
  readonly registryMirrors?: Readonly<Record<string, string>>;
  /** Absent for the built-in network of Linux containers. */
  readonly cni?: CniSettings;
  /** Created with the first pod, and removed at the end. */
  readonly folder: string;
  /** Has a folder for each persistent volume, and the host paths of each node. It is never removed. */
  readonly volumesFolder: string;
  /** Default: nothing is shared. */
  readonly shares?: Shares;
  /** How the addresses of nodes, pods and Services begin, such as `127.70.`. Absent outside of a cluster. */
  readonly networks?: readonly string[];
  /** The address of the node, for pods in the host's network. Absent if it is the machine's address. */
  readonly hostAddress?: string;
  /** The actor that sends Services with `setRoutes`, once it knows that a program starts. Absent if there is none. */
  readonly proxy?: string;
  readonly nameServer?: NameServerAddress;
  /** The address of the Service `kubernetes`. */
  readonly apiService?: string;
  /** True if the masters serve etcd's API. */
  readonly servesEtcd?: boolean;
  /** SIGTERM acts on the module of a mapped image as in a Linux container. Otherwise it is always delivered. */
  readonly hasContainerSignals?: boolean;
  /** How many containers of the node can start at the same time. Default: 1. */
  readonly startsAtOnce?: number;
  /** What this machine shows to others, so that workers can connect to pods there. Absent if there are no others. */
  readonly tunnel?: TunnelCredentials;
}

/** The address on which the cluster's name server listens. */
export interface NameServerAddress {
  /** The address of its Service, for the files of pods. */
  readonly serviceAddress: string;
  readonly address: string;
  readonly port: number;
}

/** The limit for a program's output in transit. A program that writes more waits. */
export const outputWindowBytes = 256 * 1024;
/** The limit for a termination message, as in the kubelet. */
export const messageBytesMax = 4_096;

/** Returns the text of a file for a node that is simulated. Its own hosts file has only `localhost`. */
export function textWithoutMachine({ head = '', machineFile, text }: ContainerFile): string {
  return `${head}${machineFile === undefined ? '' : '127.0.0.1\tlocalhost\n'}${text}`;
}
