/**
 * What the host of a parent and the host of its child tell each other. They can be the same host. Link faults do not
 * affect it. `id` tells a child from the others that have had its path.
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
