/** What the threads of a parent and of its child on another thread tell each other. Link faults do not affect it. */
import type { ActorStatus } from '../actor/failure.ts';
import type { ThrownError } from '../actor/thrown.ts';
import type { ActorSpec } from './cell.ts';

/** From the thread of the parent. `id` tells a child from earlier ones at its path. */
export type ChildOrder =
  | { readonly type: 'spawn'; readonly id: number; readonly spec: ActorSpec }
  | { readonly type: 'reconfigure'; readonly args: unknown }
  | { readonly type: 'stop' }
  | { readonly type: 'end'; readonly isKilled: boolean };

/** From the thread of the child. */
export type ChildNews =
  /** `of` is the child or one of its descendants. */
  | {
      readonly type: 'status';
      readonly id: number;
      readonly of: string;
      readonly incarnation: number;
      readonly status: ActorStatus;
    }
  /** The child has ended for good. */
  | { readonly type: 'gone'; readonly id: number }
  | { readonly type: 'escalate'; readonly id: number; readonly error: ThrownError };
