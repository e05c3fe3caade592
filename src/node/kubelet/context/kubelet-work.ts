/**
 * The input and output types of `Kubelet` (../kubelet.ts). That class performs no I/O: it collects runtime calls,
 * watches, events and status changes in a `KubeletWork`, which the kubelet actor takes and carries out.
 */

import type { StringMap } from '../../../kubernetes/api/object-meta.ts';
import type { Pod, PodStatus } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import type { ProbeChange } from '../../../kubernetes/protocol/probe-change.ts';
import type { KubeletLimits } from '../limits.ts';
import type { ObjectNeed } from './object-cache.ts';
import type { NotSimulated } from './pod-context.ts';
import type { NodeResolver } from './pod-resolver.ts';
import type { PodEvent, RuntimeCall } from './sync-pass.ts';
import type { TokenRequest } from './volume-verdict.ts';

export interface KubeletOptions {
  readonly nodeName: string;
  readonly hostIp: string;
  readonly limits: KubeletLimits;
  /** The resources that pods may use. */
  readonly allocatable: ResourceList;
  /** The labels that the node registers with. */
  readonly labels?: StringMap;
  readonly resolver?: NodeResolver;
  /** Extra files for each pod's service account token volume, as contents by path. */
  readonly tokenFiles?: Readonly<Record<string, string>> | undefined;
  readonly notSimulated?: NotSimulated | undefined;
  /** With defaults filled in; see `staticPodsOf`. */
  readonly staticPods?: readonly Pod[];
}

/** A call to the container runtime; its reply goes to `Kubelet.replied` or `Kubelet.unanswered` with the same id. */
export interface NumberedCall extends Pick<RuntimeCall, 'type' | 'request' | 'timeoutMs'> {
  readonly id: number;
}

/**
 * A request for a service account token, to be sent to the API server; its reply goes to `Kubelet.replied` with the
 * same id.
 */
export interface NumberedTokenRequest {
  readonly id: number;
  readonly request: TokenRequest;
}

/** The work that the actor has to do for the kubelet. */
export interface KubeletWork {
  readonly calls: readonly NumberedCall[];
  readonly tokens: readonly NumberedTokenRequest[];
  /** Objects to be watched from now on, and objects that need not be watched any more. */
  readonly opened: readonly ObjectNeed[];
  readonly closed: readonly ObjectNeed[];
  readonly events: readonly { readonly pod: Pod; readonly event: PodEvent }[];
  readonly exceptions: readonly PodException[];
  readonly probes: readonly ProbeChange[];
  /** Pods whose status changed, or that may be deleted now; see `desired`. */
  readonly changed: ReadonlySet<string>;
  /** The runtime has to list its sandboxes and containers. */
  readonly wantsList: boolean;
  /** An image was pulled. */
  readonly hasPulled: boolean;
  /** Mirror pods must be created or deleted; see `Kubelet.mirrorSteps`. */
  readonly wantsMirrors: boolean;
}

/** The state of a pod that the API should show. `deletable`: when it does, the object should be deleted. */
export interface DesiredPod {
  readonly pod: Pod;
  readonly status: PodStatus;
  readonly deletable: boolean;
}

/** An exception that was caught while the kubelet handled one pod, so that other pods are not affected. */
export interface PodException {
  readonly pod: Pod;
  readonly error: unknown;
}
