/**
 * The types for the CPU and memory usage that metrics.k8s.io serves. A round is one poll of all kubelets, each of which
 * reports the usage of its node and pods.
 */
import type { MonotonicMs } from '../../../../base/brand.ts';
import type { PodUsage, UsageSummary } from '../../../../kubernetes/protocol/kubelet.ts';

/** The response of one kubelet. */
export type Measured = Extract<UsageSummary, { readonly type: 'measured' }>;

export interface PodSample {
  readonly usage: PodUsage;
  readonly summary: Measured;
}

/** The responses of all kubelets. */
export interface UsageRound {
  readonly atMs: MonotonicMs;
  /** By the name of the node. */
  readonly nodes: ReadonlyMap<string, Measured>;
  /** By the uid of the pod. */
  readonly pods: ReadonlyMap<string, PodSample>;
}

/** The rounds of one API server; see usage.ts. */
export interface UsageRounds {
  last: UsageRound | null;
  isGathering: boolean;
}
