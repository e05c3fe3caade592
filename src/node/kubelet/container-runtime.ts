/**
 * The interface that a node's container runtimes implement: one for fake containers, and optionally one for real
 * programs. The node's runtime actor routes each input, such as a CRI-like request from the kubelet, to the runtime
 * that owns the container. A runtime performs no I/O itself, but returns effects for the actor to carry out.
 */

import type { ProgramsEvent } from '../../kubernetes/ports/programs-port.ts';
import type {
  RuntimeContainer,
  RuntimeImage,
  RuntimeProtocol,
  SandboxStatus,
} from '../../kubernetes/protocol/runtime.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { Input } from '../../runtime/actor/input.ts';

/** The events of the port for real programs. */
export interface RuntimeEvents {
  readonly programs: ProgramsEvent;
}

export type RuntimeInput = Input<RuntimeProtocol, RuntimeEvents>;
export type RuntimeAskInput = Extract<RuntimeInput, { type: 'ask' }>;

/** The result of an input. The changes must be announced before the effects are carried out. */
export interface RuntimeResult {
  /** The new states of containers that have changed, in order. */
  readonly changes: readonly RuntimeContainer[];
  readonly effects: readonly Effect[];
}

export interface ContainerRuntime {
  /** Takes an input. The reply to a request is in the result of this call or of a later one. */
  handle(input: RuntimeInput): RuntimeResult;
  sandboxes(): readonly SandboxStatus[];
  containers(): readonly RuntimeContainer[];
  images(): readonly RuntimeImage[];
}
