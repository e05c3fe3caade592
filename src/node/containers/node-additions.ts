/**
 * The optional parts that the packages in `src/additions` plug into the container runtime of a node: a shell, and a
 * runtime for real programs. Without them, a node has only fake containers, which run nothing.
 */
import type { ProgramType } from '../../kubernetes/ports/programs-port.ts';
import type { RuntimeUsage } from '../../kubernetes/protocol/runtime.ts';
import type { ClockReading } from '../../runtime/actor/input.ts';
import type { ContainerRuntime, RuntimeResult } from '../kubelet/container-runtime.ts';
import type { FakeShell } from './fake/fake-shell.ts';

export interface NodeAdditions {
  readonly shell?: FakeShell;
  /** `idPrefix` begins the ids of its containers, and `defaultType` is for pods that name no runtime. */
  readonly openRealRuntime?: (idPrefix: string, defaultType: ProgramType, startsAtOnce: number) => RealRuntime;
}

/** A runtime whose containers run programs, through the port `programs`. */
export interface RealRuntime extends ContainerRuntime {
  /** Returns whether a sandbox, a container or a session belongs to this runtime. */
  owns(id: string): boolean;
  /** Removes the volumes of a pod that belongs to another runtime. */
  disown(podUid: string): void;
  /** Replies to a request for the node's resource usage, once it has measured its own part. */
  measure(request: number, others: RuntimeUsage, stamp: ClockReading): RuntimeResult;
}

const nothing: RuntimeResult = { changes: [], effects: [] };

/** Never has a container. */
export const noRealRuntime: RealRuntime = {
  handle: () => nothing,
  sandboxes: () => [],
  containers: () => [],
  images: () => [],
  owns: () => false,
  disown: () => {},
  measure: () => nothing,
};
