/**
 * Tracks the kubelet's outstanding requests to the container runtime and for service account tokens. A pod's worker
 * records a request and its callback during a sync (`SyncPass`). This class gives the request an id, hands it to the
 * kubelet actor to send, and returns the callback when the reply arrives.
 */
import type { NumberedCall, NumberedTokenRequest } from '../context/kubelet-work.ts';
import type { RuntimeCall, SyncPass, TokenReply } from '../context/sync-pass.ts';

interface Pending {
  /** The uid of the pod that the call is for, or empty if it is for no pod. */
  readonly uid: string;
  readonly onReply: RuntimeCall['onReply'];
}

export class PendingCalls {
  readonly #pending = new Map<number, Pending>();
  readonly #countOf = new Map<string, number>();
  #lastId = 0;
  #calls: NumberedCall[] = [];
  #tokens: NumberedTokenRequest[] = [];

  /** How often the runtime was called, by the type of the call. */
  get counts(): ReadonlyMap<string, number> {
    return this.#countOf;
  }

  /** Adds the calls that were made in a pass of a pod. */
  add(uid: string, pass: SyncPass): void {
    for (const { type, request, timeoutMs, onReply } of pass.calls) {
      this.#countOf.set(type, (this.#countOf.get(type) ?? 0) + 1);
      this.#calls.push({ id: this.#register({ uid, onReply }), type, request, timeoutMs });
    }
    for (const { request, onReply } of pass.tokens) {
      const id = this.#register({ uid, onReply: (reply, later) => onReply(reply as TokenReply, later) });
      this.#tokens.push({ id, request });
    }
  }

  /** Removes and returns a call whose reply has arrived; undefined if it is not pending any more. */
  finish(id: number): Pending | undefined {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    return pending;
  }

  /** Returns the calls that were added since the last `take`. */
  take(): { readonly calls: readonly NumberedCall[]; readonly tokens: readonly NumberedTokenRequest[] } {
    const taken = { calls: this.#calls, tokens: this.#tokens };
    this.#calls = [];
    this.#tokens = [];
    return taken;
  }

  #register(pending: Pending): number {
    this.#lastId += 1;
    this.#pending.set(this.#lastId, pending);
    return this.#lastId;
  }
}
