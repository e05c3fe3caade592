/**
 * The sequential model against which `checker.ts` checks the history of one key for linearizability: a register that
 * may be absent. Null means absent.
 */
import type { Model } from './checker.ts';

/** A call with its reply. `ok` is null if the outcome was not observed. */
export type RegisterCall =
  | { readonly type: 'put'; readonly value: string }
  | { readonly type: 'get'; readonly value: string | null }
  /** Writes `value` if the key holds `expected`, or if the key is absent and `expected` is null. */
  | { readonly type: 'cas'; readonly expected: string | null; readonly value: string; readonly ok: boolean | null }
  | { readonly type: 'delete'; readonly ok: boolean | null };

export const register: Model<string | null, RegisterCall> = {
  init: () => null,
  step,
  equal: (one, other) => one === other,
};

function step(state: string | null, call: RegisterCall): string | null | undefined {
  switch (call.type) {
    case 'put':
      return call.value;
    case 'get':
      return call.value === state ? state : undefined;
    case 'cas': {
      const holds = state === call.expected;
      if (call.ok !== null && call.ok !== holds) return undefined;
      return holds ? call.value : state;
    }
    case 'delete':
      return call.ok === null || call.ok === (state !== null) ? null : undefined;
  }
}
