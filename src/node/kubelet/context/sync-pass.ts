/**
 * One sync of a pod in the kubelet. The code that manages a pod performs no I/O, so it receives a `SyncPass`, reads the
 * current time from it, and records in it what should happen: calls to the runtime and the API server, events, and when
 * to sync again. Each call has a callback, which gets the reply together with a new pass.
 */

import type { MonotonicMs, WallMs } from '../../../base/brand.ts';
import type { ProbeChange } from '../../../kubernetes/protocol/probe-change.ts';
import { type RuntimeProtocol, runtimeCallTimeoutMs } from '../../../kubernetes/protocol/runtime.ts';
import type { ReplyOf, RequestOf } from '../../../runtime/actor/protocol.ts';
import type { TokenRequest } from './volume-verdict.ts';

type RuntimeAsks = RuntimeProtocol['asks'];

/** The runtime did not respond: it is gone, or too slow. The call may have had its effect all the same. */
export interface Unreachable {
  readonly type: 'unreachable';
}

/** A call to the container runtime. `onReply` runs in a later pass. */
export interface RuntimeCall {
  readonly type: keyof RuntimeAsks;
  readonly request: RequestOf<RuntimeAsks[keyof RuntimeAsks]>;
  readonly timeoutMs: number;
  readonly onReply: (reply: unknown, pass: SyncPass) => void;
}

/** `lifetimeMs`: from when the token was issued. */
export type TokenReply =
  | { readonly type: 'issued'; readonly token: string; readonly lifetimeMs: number }
  | { readonly type: 'refused'; readonly message: string }
  | Unreachable;

/** A request for a token to the API server. `onReply` runs in a later pass. */
export interface TokenCall {
  readonly request: TokenRequest;
  readonly onReply: (reply: TokenReply, pass: SyncPass) => void;
}

/** An event about a pod or one of its containers, as `kubectl describe` shows them. */
export interface PodEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
  /** `spec.containers{web}`; empty when it concerns the pod. */
  readonly fieldPath: string;
}

export class SyncPass {
  readonly nowMs: MonotonicMs;
  readonly wallMs: WallMs;
  readonly calls: RuntimeCall[] = [];
  readonly tokens: TokenCall[] = [];
  readonly events: PodEvent[] = [];
  readonly probes: ProbeChange[] = [];
  /** When the next pass is needed at the latest; infinite when none is. */
  wakeAtMs = Number.POSITIVE_INFINITY;
  /** The runtime has to list its containers: their states may not be what the worker takes them for. */
  wantsList = false;
  /** An image was pulled, so the Node's list of images may have changed. */
  hasPulled = false;

  constructor(nowMs: MonotonicMs, wallMs: WallMs) {
    this.nowMs = nowMs;
    this.wallMs = wallMs;
  }

  /** Calls the runtime. `onReply` runs in a later pass. */
  call<Type extends keyof RuntimeAsks>(
    type: Type,
    request: RequestOf<RuntimeAsks[Type]>,
    onReply: (reply: ReplyOf<RuntimeAsks[Type]> | Unreachable, pass: SyncPass) => void,
    timeoutMs: number = runtimeCallTimeoutMs,
  ): void {
    this.calls.push({ type, request, timeoutMs, onReply: onReply as RuntimeCall['onReply'] });
  }

  /** Requests a token from the API server. `onReply` runs in a later pass. */
  requestToken(request: TokenRequest, onReply: TokenCall['onReply']): void {
    this.tokens.push({ request, onReply });
  }

  event(type: PodEvent['type'], reason: string, message: string, fieldPath = ''): void {
    this.events.push({ type, reason, message, fieldPath });
  }

  /** Asks for another pass at `atMs` at the latest. */
  wakeAt(atMs: number): void {
    this.wakeAtMs = Math.min(this.wakeAtMs, atMs);
  }
}
