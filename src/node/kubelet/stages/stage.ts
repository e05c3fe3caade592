/**
 * A stage of KWOK, checked and parsed: to which objects it applies, its weight and delay, and the steps by which it
 * changes an object.
 * Models kwok pkg/apis/v1alpha1 StageSpec.
 */
import type { StringMap } from '../../../kubernetes/api/object-meta.ts';
import type { PatchType } from '../../../kubernetes/api/request.ts';
import type { Template } from '../../template/template.ts';
import type { Query } from './query.ts';

type StageOperator = 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';

export interface StageRequirement {
  readonly query: Query;
  readonly operator: StageOperator;
  readonly values: ReadonlySet<string>;
}

/** All parts have to match. */
export interface StageSelector {
  readonly labels: StringMap;
  readonly annotations: StringMap;
  readonly requirements: readonly StageRequirement[];
}

/** A number that `query` finds in the object, or else `fallback`. */
interface FoundNumber {
  readonly fallback: number;
  readonly query: Query | null;
}

export interface StageDelay {
  /** In milliseconds. */
  readonly duration: FoundNumber;
  /**
   * The delay is random between the duration and the jitter. If the jitter is shorter, it is the delay. Null: the
   * duration is the delay.
   */
  readonly jitter: { readonly fallback: number | null; readonly query: Query | null } | null;
}

export interface StagePatch {
  /** Empty for the object itself. */
  readonly subresource: string;
  /** The field in which the template's result is put; empty for none. */
  readonly root: string;
  readonly patch: Exclude<PatchType, 'apply'>;
  readonly template: Template;
}

export interface StageEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: Template;
}

export interface StageFinalizers {
  readonly add: readonly string[];
  readonly remove: readonly string[];
  readonly empty: boolean;
}

export type StageStep =
  | { readonly type: 'event'; readonly event: StageEvent }
  | { readonly type: 'finalizers'; readonly finalizers: StageFinalizers }
  | { readonly type: 'delete' }
  | { readonly type: 'patch'; readonly patch: StagePatch };

export interface Stage {
  readonly name: string;
  /** The kind of the objects. */
  readonly kind: string;
  /** Null: it matches nothing. */
  readonly selector: StageSelector | null;
  readonly weight: FoundNumber;
  /** Null: no delay. */
  readonly delay: StageDelay | null;
  readonly steps: readonly StageStep[];
  /** The next stage is chosen from the reply to the last write, without waiting for the watch. */
  readonly isImmediate: boolean;
}

/** The functions that templates of stages have in addition to the common ones. */
export const stageFunctionNames = [
  'Quote',
  'Now',
  'StartTime',
  'YAML',
  'Version',
  'NodeConditions',
  'NodeIP',
  'NodeName',
  'NodePort',
  'PodIP',
  'NodeIPWith',
  'NodeIPsWith',
  'PodIPWith',
  'PodIPsWith',
] as const;
