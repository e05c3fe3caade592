/** The effects that respond to requests to a runtime. */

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
