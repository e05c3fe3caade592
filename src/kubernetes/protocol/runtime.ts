/**
 * Messages to a container runtime, which follow the Container Runtime Interface (CRI) of Kubernetes. Kubelet and
 * runtime are two actors, so containers continue to run if a kubelet dies. The next kubelet finds them with `list`, and
 * follows them with the stream `events`.
 *
 * Requests are idempotent where they are in CRI: stopping a stopped container and removing a missing one succeed.
 * Models cri-api runtime/v1 api.proto. Deviates: `probe` makes the runtime check a port or a path of a container,
 * because only some runtimes have real addresses for pods.
 */

import type { WallMs } from '../../base/brand.ts';
import { type ActorPath, actorAt, type Protocol } from '../../runtime/actor/protocol.ts';
import type {
  ContainerPrivileges,
  Mount,
  MountedImage,
  PodNamespaces,
  PortMapping,
  ProbeAction,
  VolumeContent,
  VolumeFile,
} from '../ports/programs-port.ts';
import type { ResolverSettings } from '../ports/resolver-settings.ts';
import type { RouteChanges } from '../ports/routes.ts';

export type { Mount, MountedImage, PortMapping, ProbeAction, VolumeContent, VolumeFile };

/** An expected failure. `message` is for users and appears in conditions and events. */
export interface RuntimeFailure {
  readonly type: 'failed';
  readonly code: RuntimeFailureCode;
  readonly message: string;
}

export type RuntimeFailureCode =
  /** The sandbox, container or image does not exist. */
  | 'notFound'
  /** The image cannot be pulled. */
  | 'pullFailed'
  /** The container is in a state that does not allow the request. */
  | 'wrongState'
  /** The container could not be started, for example because its command does not exist. */
  | 'startFailed'
  | 'timedOut'
  | 'unsupported'
  /** A fault keeps the pod down. */
  | 'held';

export type RuntimeOutcome<Result extends object> = ({ readonly type: 'done' } & Result) | RuntimeFailure;

type Empty = Readonly<Record<never, never>>;

export interface SandboxConfig {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** Increases with each new sandbox of the same pod. */
  readonly attempt: number;
  readonly hostname: string;
  readonly nodeName: string;
  readonly annotations: Readonly<Record<string, string>>;
  /** The pod's own address; null if the pod uses the address of the host. */
  readonly podIp: string | null;
  /** The address from the node's pool. Absent if it is `podIp`, and not chosen by a CNI plugin. */
  readonly poolIp?: string;
  /** The names of the pod's own address in the hosts file. Absent: the host name. */
  readonly ownNames?: readonly string[];
  /** The name servers of the containers. Absent: those of the image. */
  readonly resolver?: ResolverSettings;
  /** Additional lines for the hosts file of the containers. */
  readonly hostAliases: readonly { readonly ip: string; readonly hostnames: readonly string[] }[];
  /** The handler of the RuntimeClass. Empty: the default of the node. */
  readonly runtimeHandler: string;
  /** Absent for the defaults. Only Linux containers use it. */
  readonly namespaces?: PodNamespaces;
  /** Absent if there are none. Only Linux containers use them. */
  readonly portMappings?: readonly PortMapping[];
}

export interface SandboxStatus {
  readonly id: string;
  readonly config: SandboxConfig;
  readonly state: 'ready' | 'stopped';
  readonly createdAtMs: WallMs;
}

export interface ContainerConfig {
  readonly name: string;
  /** The restart count of the container. */
  readonly attempt: number;
  readonly image: string;
  readonly imageId: string;
  /** Empty: the command of the image. */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly workingDirectory: string;
  /**
   * Whether this is an init container or a container of a Job or of a Helm hook. If it is simulated and has no given
   * duration, it ends at once.
   */
  readonly isExpectedToEnd: boolean;
  /** Present if it is restarted even after the exit code 0. */
  readonly isLongRunning?: true;
  /** Present if a startup or readiness probe says when it is ready. */
  readonly awaitsProbe?: true;
  /** What counts as successful without being run: the whole container, or the commands of its probes and hooks. */
  readonly notSimulated?: 'container' | 'exec';
  readonly env: readonly { readonly name: string; readonly value: string }[];
  /** In bytes. 0: no limit. */
  readonly memoryLimitBytes: number;
  /** In thousandths of a processor. 0: no limit. */
  readonly cpuLimitMillis: number;
  /** Absent for 0. Only Linux containers use it. */
  readonly cpuRequestMillis?: number;
  /** Absent for the defaults. Only Linux containers use it. */
  readonly privileges?: ContainerPrivileges;
  /**
   * The volumes of the pod that the container mounts. Each must exist before the container is created; see `setVolume`.
   * An image that is a volume must be on the node.
   */
  readonly mounts: readonly Mount[];
  /** The container's standard input stays open for `attach`. */
  readonly stdin: boolean;
  /** The container's standard input ends when the first `attach` ends. */
  readonly stdinOnce: boolean;
  readonly tty: boolean;
  /** The name of the container whose process namespace it joins. Only Linux containers use it. */
  readonly targetContainerName?: string;
  /** The file whose content becomes `RuntimeContainer.message`. */
  readonly terminationMessagePath: string;
  /** `FallbackToLogsOnError`: uses the end of the log if the file is empty and the container has failed. */
  readonly terminationMessagePolicy: 'File' | 'FallbackToLogsOnError';
}

/** The resources of a container that can change while it runs. */
export type RuntimeLimits = Required<Pick<ContainerConfig, 'memoryLimitBytes' | 'cpuLimitMillis' | 'cpuRequestMillis'>>;

/**
 * The items of a session: output, then one `exited` or `failed`. With a terminal, all output is `stdout`. A connection
 * to a port has only `stdout`, and ends with `exited` and code 0 when the other side has closed it.
 */
export type SessionItem =
  | { readonly type: 'stdout' | 'stderr'; readonly bytes: Uint8Array }
  | { readonly type: 'exited'; readonly exitCode: number }
  | { readonly type: 'failed'; readonly code: RuntimeFailureCode; readonly message: string };

/** The common fields of all requests for sessions. */
interface SessionRequest {
  /** The sender chooses this id, which must be unique. Input is sent with it. */
  readonly sessionId: string;
}

export interface ExecRequest extends SessionRequest {
  readonly containerId: string;
  readonly command: readonly string[];
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/** Connects to the streams of the container's own program. Delivers output from now on. */
export type AttachRequest = Omit<ExecRequest, 'command'>;

/** Connects to a port of a pod, as from within the pod. */
export interface ConnectRequest extends SessionRequest {
  readonly sandboxId: string;
  readonly port: number;
}

/** Connects to a port of a fake pod for a client of a Service, which does not know the sandbox. */
export interface DialRequest extends SessionRequest {
  readonly podUid: string;
  readonly port: number;
}

/** The first item is `accepted`, or `failed` if the pod refuses the connection or is not fake. */
export type DialItem = { readonly type: 'accepted' } | SessionItem;

export type ContainerState = 'created' | 'running' | 'exited';

export interface RuntimeContainer {
  readonly id: string;
  readonly sandboxId: string;
  readonly podUid: string;
  readonly config: ContainerConfig;
  readonly state: ContainerState;
  readonly createdAtMs: WallMs;
  /** Null before the start. */
  readonly startedAtMs: WallMs | null;
  /** Null before the end. */
  readonly finishedAtMs: WallMs | null;
  /** 0 before the end. */
  readonly exitCode: number;
  /** `Completed`, `Error` or `OOMKilled`; empty before the end. */
  readonly reason: string;
  /** The container's termination message. */
  readonly message: string;
}

interface ExecResult {
  readonly exitCode: number;
  readonly stdout: Uint8Array;
  readonly stderr: Uint8Array;
}

/** The usage of a container. Rates are averages over the last `windowMs`. */
export interface ContainerUsage {
  readonly containerId: string;
  readonly podUid: string;
  /** The container's name in its pod. */
  readonly name: string;
  /** In billionths of a processor. */
  readonly cpuNanocores: number;
  /** The processor time since the container started, in billionths of a second. */
  readonly cpuNanoseconds: number;
  readonly workingSetBytes: number;
}

export interface RuntimeUsage {
  /** The end of the measured time window. */
  readonly measuredAtMs: WallMs;
  readonly windowMs: number;
  /** The usage of the whole node. Includes programs outside of containers if the runtime can measure them. */
  readonly node: Pick<ContainerUsage, 'cpuNanocores' | 'cpuNanoseconds' | 'workingSetBytes'>;
  /** The running containers, except for those that started a moment ago. */
  readonly containers: readonly ContainerUsage[];
}

/** An image that is on the node. */
export interface RuntimeImage {
  readonly id: string;
  /** The names with a digest come first, then those with a tag. */
  readonly names: readonly string[];
  readonly sizeBytes: number;
}

export interface LogOptions {
  readonly follow: boolean;
  /** Null: all lines. */
  readonly tailLines: number | null;
  /** Only lines from this time on. Null: all lines. */
  readonly sinceMs: WallMs | null;
  readonly timestamps: boolean;
  /** Null: no limit. */
  readonly limitBytes: number | null;
  /** Only lines written to this stream; absent: both. */
  readonly stream?: 'stdout' | 'stderr';
}

export interface RuntimeProtocol extends Protocol {
  readonly tells: {
    /** The terminal of a session has a new size, in characters. */
    readonly resizeSession: { readonly sessionId: string; readonly columns: number; readonly rows: number };
    /** The node's proxy sends the routes to Services for the connections of programs. */
    readonly setRoutes: RouteChanges;
    /** The node's proxy has started, and has no earlier state. */
    readonly proxyStarts: null;
  };
  readonly asks: {
    readonly version: {
      readonly request: null;
      readonly reply: {
        readonly name: string;
        readonly version: string;
        /** Why the node cannot run Linux containers. Empty if it can. Absent if they are not its default. */
        readonly blocker?: string;
      };
    };
    /** Creates and starts the sandbox of a pod. If a ready one with the same uid and attempt exists, returns it. */
    readonly runPodSandbox: {
      readonly request: { readonly config: SandboxConfig };
      /** `podIp` is the address of the pod if a CNI plugin has chosen another one. */
      readonly reply: RuntimeOutcome<{ readonly sandboxId: string; readonly podIp?: string }>;
    };
    /** Kills the running containers of the sandbox. */
    readonly stopPodSandbox: {
      readonly request: { readonly sandboxId: string };
      readonly reply: RuntimeOutcome<Empty>;
    };
    /** Removes the sandbox with its containers and their logs. */
    readonly removePodSandbox: {
      readonly request: { readonly sandboxId: string };
      readonly reply: RuntimeOutcome<Empty>;
    };
    /** `imageId` is null if the image is not on the node. `note` is a remark about the image for users, or empty. */
    readonly imageStatus: {
      /** With `neverPulls`, a mapped image is looked up now, because no pull will follow. */
      readonly request: { readonly image: string; readonly runtimeHandler: string; readonly neverPulls?: boolean };
      readonly reply: RuntimeOutcome<{ readonly imageId: string | null; readonly note: string }>;
    };
    /**
     * Returns the images on the node. Modules of users and built-in programs also have image names, but are not
     * included.
     */
    readonly listImages: {
      readonly request: null;
      readonly reply: RuntimeOutcome<{ readonly images: readonly RuntimeImage[] }>;
    };
    readonly pullImage: {
      readonly request: {
        readonly image: string;
        readonly sandbox: SandboxConfig;
        /** The credentials for the image's registry. They are tried in order. */
        readonly credentials?: readonly { readonly username: string; readonly password: string }[];
      };
      readonly reply: RuntimeOutcome<{ readonly imageId: string; readonly sizeBytes: number; readonly note: string }>;
    };
    /** Creates a volume of a pod, or changes its content. Idempotent. Afterwards, containers can mount the volume. */
    readonly setVolume: {
      readonly request: { readonly podUid: string; readonly name: string; readonly content: VolumeContent };
      readonly reply: RuntimeOutcome<Empty>;
    };
    /**
     * Returns the text of a file in a volume. Fails with `unsupported` if the containers are fake, because they
     * write no files.
     */
    readonly readVolumeFile: {
      readonly request: { readonly sandboxId: string; readonly volume: string; readonly path: string };
      readonly reply: RuntimeOutcome<{ readonly text: string }>;
    };
    /** Removes the volumes of a pod after its sandboxes. Keeps the files of persistent volumes and host paths. */
    readonly removeVolumes: {
      readonly request: { readonly podUid: string };
      readonly reply: RuntimeOutcome<Empty>;
    };
    readonly createContainer: {
      readonly request: { readonly sandboxId: string; readonly config: ContainerConfig };
      /** `remark`: information for the user about how the container will run. */
      readonly reply: RuntimeOutcome<{ readonly containerId: string; readonly remark?: string }>;
    };
    readonly startContainer: {
      readonly request: { readonly containerId: string };
      readonly reply: RuntimeOutcome<Empty>;
    };
    /**
     * Asks the container to end, kills it after `graceMs`, and responds when it has ended. A later call with a shorter
     * grace period shortens the time.
     */
    readonly stopContainer: {
      /** `isUnhealthy`: it has failed its liveness or startup probe. */
      readonly request: { readonly containerId: string; readonly graceMs: number; readonly isUnhealthy?: true };
      readonly reply: RuntimeOutcome<Empty>;
    };
    /**
     * Changes the limits of a running container without a restart. If the runtime cannot do this, replies `unsupported`
     * and keeps the limits. Does nothing for a container that has ended.
     */
    readonly updateContainerResources: {
      readonly request: { readonly containerId: string } & RuntimeLimits;
      readonly reply: RuntimeOutcome<Empty>;
    };
    /**
     * Injects a fault into all containers of a pod, and is not a part of CRI. SIGKILL is answered when they have ended.
     * `notFound` if none runs. SIGSTOP and SIGCONT are for fake pods; real ones follow `PodFaults`.
     */
    readonly signalPod: {
      readonly request: { readonly podUid: string; readonly signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT' };
      readonly reply: RuntimeOutcome<Empty>;
    };
    /** Replaces the pods that a fault keeps down, for which `createContainer` fails with `held`. Not a part of CRI. */
    readonly holdPods: {
      readonly request: { readonly podUids: readonly string[] };
      readonly reply: RuntimeOutcome<Empty>;
    };
    readonly removeContainer: {
      readonly request: { readonly containerId: string };
      readonly reply: RuntimeOutcome<Empty>;
    };
    readonly list: {
      readonly request: null;
      readonly reply: {
        readonly sandboxes: readonly SandboxStatus[];
        readonly containers: readonly RuntimeContainer[];
      };
    };
    /** Returns the usage of the node and its running containers. */
    readonly stats: { readonly request: null; readonly reply: RuntimeOutcome<RuntimeUsage> };
    readonly execSync: {
      readonly request: {
        readonly containerId: string;
        readonly command: readonly string[];
        readonly timeoutMs: number;
        /** The duration of a hook's `sleep` action, for which the image needs no program. */
        readonly sleepMs?: number;
      };
      readonly reply: RuntimeOutcome<ExecResult>;
    };
    readonly probe: {
      readonly request: {
        readonly containerId: string;
        readonly action: ProbeAction;
        readonly timeoutMs: number;
      };
      readonly reply: RuntimeOutcome<{ readonly isSuccessful: boolean; readonly message: string }>;
    };
    /**
     * Sends input of a session. Is answered when the program has read it. Then the sender may send more. `isEnd`: these
     * are the last bytes. `notFound` after the session has ended.
     */
    readonly sendInput: {
      readonly request: { readonly sessionId: string; readonly bytes: Uint8Array; readonly isEnd: boolean };
      readonly reply: RuntimeOutcome<Empty>;
    };
  };
  readonly streams: {
    /**
     * The stream ends with `completed` when the container has ended, or at once without `follow`. It ends with
     * `rejected` for an unknown container.
     */
    readonly logs: {
      readonly request: { readonly containerId: string; readonly options: LogOptions };
      readonly item: { readonly bytes: Uint8Array };
    };
    /** Runs a command in a container. Unsubscribing kills it. */
    readonly exec: { readonly request: ExecRequest; readonly item: SessionItem };
    /** Connects to the streams of a container. Unsubscribing does not stop the container. */
    readonly attach: { readonly request: AttachRequest; readonly item: SessionItem };
    readonly connect: { readonly request: ConnectRequest; readonly item: SessionItem };
    readonly dial: { readonly request: DialRequest; readonly item: DialItem };
    /**
     * Delivers the new state of each container that changes. Starts with null if there are containers already: call
     * `list` then, because an earlier list may have overtaken the subscription.
     */
    readonly events: { readonly request: null; readonly item: RuntimeContainer | null };
  };
}

/** The address of a container runtime. */
export type RuntimeRef = ActorPath<RuntimeProtocol>;

/** Returns the address of the container runtime of a node. */
export function runtimeOf(node: string): RuntimeRef {
  return actorAt(`${node}/runtime`);
}

/** The time limit of requests without their own time limit. Pulls, probes and stops have their own. */
export const runtimeCallTimeoutMs = 10_000;
/** The image pull progress deadline of kubelet. */
export const pullTimeoutMs = 60_000;
