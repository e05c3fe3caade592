/**
 * Messages to a kubelet. The API server requests the logs of containers (GET pods/NAME/log), sessions with containers
 * (exec, attach, portforward, proxy), and the usage of the node and its pods (metrics.k8s.io).
 */

import type { WallMs } from '../../base/brand.ts';
import { type ActorPath, actorAt, type Protocol } from '../../runtime/actor/protocol.ts';
import type { KubeletSessionItem, SessionInput, SessionInputOutcome, SessionRequest, SessionSize } from './session.ts';

/**
 * The store has this prefix and a node's name as a key once the node was removed. A kubelet registers only while that
 * key is absent, so a request that outlives its node creates no Node object.
 */
export const removedNodesPrefix = '/threemaster/removed-nodes/';

export const silentKubeletText = 'the kubelet of the pod does not respond';

export interface KubeletLogsRequest {
  readonly namespace: string;
  readonly pod: string;
  /** The request is refused if the pod with this name has another uid. Empty: any uid. */
  readonly uid: string;
  readonly container: string;
  readonly follow: boolean;
  /** Requests the logs of the container's instance before the last restart. */
  readonly previous: boolean;
  /** Null: no limit. */
  readonly tailLines: number | null;
  readonly sinceSeconds: number | null;
  /** Only lines from this time on, unless `sinceSeconds` is given. Absent: all lines. */
  readonly sinceMs?: WallMs;
  readonly timestamps: boolean;
  readonly limitBytes: number | null;
  /** Only lines written to this stream; absent: both. */
  readonly stream?: 'stdout' | 'stderr';
}

/**
 * `bytes` contains complete lines. If `status` is not 200, this is the only item of the stream, and `bytes` contains
 * the reason why there are no logs.
 */
export interface KubeletLogsItem {
  readonly bytes: Uint8Array;
  readonly status: number;
}

/** Rates are averages over the last `windowMs` before `measuredAtMs`. */
export interface Usage {
  /** In billionths of a processor. */
  readonly cpuNanocores: number;
  /** The processor time since the start, in billionths of a second. */
  readonly cpuNanoseconds: number;
  readonly workingSetBytes: number;
}

export interface PodUsage {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The running containers that were measured. */
  readonly containers: readonly (Usage & { readonly name: string })[];
}

export type UsageSummary =
  | {
      readonly type: 'measured';
      readonly measuredAtMs: WallMs;
      readonly windowMs: number;
      readonly node: Usage;
      /** The pods of the kubelet that have a measured container. */
      readonly pods: readonly PodUsage[];
    }
  /** The container runtime does not respond, or cannot measure. */
  | { readonly type: 'unknown'; readonly message: string };

/** The page with the same content as the request `summary`, for API servers of other machines. */
export const usagePath = '/threemaster/usage';

export interface KubeletPageRequest {
  readonly verb: string;
  /** Begins with a slash. Percent-encoded as in the request. */
  readonly path: string;
  readonly parameters: Readonly<Record<string, string>>;
}

export interface KubeletPage {
  /** The status of the HTTP reply. */
  readonly status: number;
  readonly contentType: string;
  readonly bytes: Uint8Array;
}

export interface KubeletProtocol extends Protocol {
  readonly tells: {
    /**
     * The machine shuts down in `graceMs`. The kubelet stops its pods: critical pods in the last `criticalMs`, other
     * pods before.
     */
    readonly shutDown: { readonly graceMs: number; readonly criticalMs: number };
    /** The terminal of a session has a new size, in characters. */
    readonly resizeSession: SessionSize;
  };
  readonly asks: {
    /**
     * Is answered when the program has read the bytes. Then the sender may send more. `notFound` after the session has
     * ended.
     */
    readonly sendInput: { readonly request: SessionInput; readonly reply: SessionInputOutcome };
    /** A page that a kubelet serves at its own port in Kubernetes. nodes/proxy requests it. */
    readonly page: { readonly request: KubeletPageRequest; readonly reply: KubeletPage };
    /** Models the part of kubelet's Summary API (pkg/kubelet/server/stats) that metrics-server reads. */
    readonly summary: { readonly request: null; readonly reply: UsageSummary };
  };
  readonly streams: {
    /**
     * `accepted` and then the items of the runtime, or only `refused`. The first credit must be at least 1. The stream
     * ends with `peerFailed` if the runtime dies. Unsubscribing ends the session.
     */
    readonly session: { readonly request: SessionRequest; readonly item: KubeletSessionItem };
    /** The stream ends with `completed` when the logs end, and with `peerFailed` if the runtime dies. */
    readonly logs: { readonly request: KubeletLogsRequest; readonly item: KubeletLogsItem };
  };
}

/** Returns the address of the kubelet of a node. */
export function kubeletOf(node: string): ActorPath<KubeletProtocol> {
  return actorAt(`${node}/kubelet`);
}
