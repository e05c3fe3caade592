/**
 * Helpers for the container runtimes of a node, which are pure: each returns the effect that sends a reply to a request
 * of the kubelet.
 */

import type { RuntimeFailureCode } from '../../kubernetes/protocol/runtime.ts';
import type { Effect } from '../../runtime/actor/effect.ts';

export function reply(request: number, body: unknown): Effect {
  return { type: 'reply', request, body };
}

export function done(request: number): Effect {
  return reply(request, { type: 'done' });
}

export function failure(request: number, code: RuntimeFailureCode, message: string): Effect {
  return reply(request, { type: 'failed', code, message });
}
