/** The client of the checks. It sends requests from outside of the universe, between its steps. */

import type { Effect } from '../../../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../../../src/runtime/actor/input.ts';
import { defineRole, type Role } from '../../../../../src/runtime/actor/role.ts';
import type { StoreReply, StoreRequest } from '../../../../../src/store/replica/store-request.ts';

export interface Pending {
  isDone: boolean;
  /** Null when the ask failed. */
  reply: StoreReply | null;
}

export class Probe {
  readonly #pending = new Map<number, Pending>();
  #emit: (effects: readonly Effect[]) => void = () => {};
  #lastId = 0;

  role(): Role {
    return defineRole({
      name: 'probe',
      machine: { init: () => null, step: (_state, input) => this.#step(input) },
      ports: {
        examiner: (emit) => {
          this.#emit = emit;
          return { handle: () => {}, close: () => {} };
        },
      },
    });
  }

  ask(to: string, request: StoreRequest, timeoutMs: number): Pending {
    this.#lastId += 1;
    const pending: Pending = { isDone: false, reply: null };
    this.#pending.set(this.#lastId, pending);
    this.#emit([{ type: 'ask', to, id: this.#lastId, body: { type: 'request', request }, timeoutMs }]);
    return pending;
  }

  #step(input: Input): readonly Effect[] {
    if (input.type === 'io') return input.event as readonly Effect[];
    if (input.type !== 'reply' && input.type !== 'askFailed') return [];
    const pending = this.#pending.get(input.id);
    this.#pending.delete(input.id);
    if (pending === undefined) return [];
    pending.isDone = true;
    if (input.type === 'reply') pending.reply = input.body as StoreReply;
    return [];
  }
}
