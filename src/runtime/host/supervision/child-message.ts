/**
 * The supervision messages between the thread of a parent actor and the thread of its child, which can be the same
 * thread. Orders go to the child, and events go to the parent. Link faults do not affect them. `id` distinguishes a
 * child from earlier ones with the same path.
 */
import type { ThrownError } from '../../actor/thrown.ts';
import type { ActorSpec } from '../cell.ts';

export type ChildOrder = { readonly id: string } & (
  | { readonly type: 'spawn'; readonly spec: ActorSpec }
  | { readonly type: 'reconfigure'; readonly args: unknown }
  | { readonly type: 'stop' }
  | { readonly type: 'end'; readonly isKilled: boolean }
);

export type ChildChange =
  | { readonly type: 'started'; readonly incarnation: number }
  /** `killed`: a fault holds the child down. `gone`: it has ended for good. */
  | { readonly type: 'killed' | 'gone' }
  | { readonly type: 'escalate'; readonly error: ThrownError };

export type ChildEvent = { readonly id: string; readonly parent: string } & ChildChange;
