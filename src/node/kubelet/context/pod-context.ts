/**
 * The context that the kubelet passes to the functions that start, probe and stop containers. `NodeFacts` describes the
 * node, and `PodScope` adds the pod and its sandbox.
 */
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ContainerConfig, SandboxConfig } from '../../../kubernetes/protocol/runtime.ts';
import type { KubeletLimits } from '../limits.ts';
import type { PodHost } from './downward.ts';
import type { ObjectSource } from './object-cache.ts';
import type { NodeResolver } from './pod-resolver.ts';

/** Container names: `containers` are not run at all, and for those in `exec`, exec probes and hooks are skipped. */
export interface NotSimulated {
  readonly containers?: readonly string[];
  readonly exec?: readonly string[];
}

export interface NodeFacts extends PodHost {
  readonly notSimulated?: NotSimulated | undefined;
  /** Absent if the cluster has no DNS server. */
  readonly resolver?: NodeResolver;
  /** Extra files for each pod's service account token volume, as contents by path. */
  readonly tokenFiles?: Readonly<Record<string, string>> | undefined;
  readonly limits: KubeletLimits;
  /** Returns the name of the runtime, with which container ids begin. */
  runtimeName(): string;
  /** Returns the handler of a RuntimeClass: null when there is no such class, undefined while that is not known. */
  handlerOf(runtimeClass: string): string | null | undefined;
  /** Returns a free address for a pod; null when there is none yet. */
  allocateAddress(uid: string): string | null;
  /** The API objects that pods refer to. */
  readonly objects: ObjectSource;
  /** Tells whether the volume of that unique name is attached to the node. */
  isAttached(volume: string): boolean;
}

/** A pod whose sandbox is ready, so that containers can run. */
export interface PodScope {
  readonly pod: Pod;
  readonly facts: NodeFacts;
  readonly sandboxId: string;
  readonly sandbox: SandboxConfig;
  /** All volumes are set up, so containers may start. */
  readonly hasVolumes: boolean;
}

/** The part of a scope from which the variables of a container follow. */
export interface EnvironmentScope {
  readonly pod: Pod;
  readonly facts: PodHost & Pick<NodeFacts, 'objects'>;
  readonly sandbox: Pick<SandboxConfig, 'podIp'>;
}

/** Returns whether the whole container is skipped, only its exec probes and hooks, or (undefined) nothing. */
export function notSimulatedPartOf(name: string, { facts }: PodScope): ContainerConfig['notSimulated'] {
  if (facts.notSimulated?.containers?.includes(name)) return 'container';
  return facts.notSimulated?.exec?.includes(name) ? 'exec' : undefined;
}

/** Returns the address of the pod; with the host's network it is the host's. */
export function addressOf({ sandbox, facts }: EnvironmentScope): string {
  return sandbox.podIp ?? facts.hostIp;
}
