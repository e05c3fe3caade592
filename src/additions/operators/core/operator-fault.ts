/**
 * The faults that `lab operator` injects into an operator and its connection to the cluster, and their text form, which
 * reports print and `--only` accepts. A step is one change of the user's scenario, and an injection point identifies
 * one request of the operator within a step.
 */

import { type InjectionPoint, parsePoint, pointText } from '../../../lab/controllers/core/injection-point.ts';
import { FaultGrammar, type Field, type Form } from '../../../lab/engine/core/fault-grammar.ts';

export const failoverActions = ['pause leader', 'cut off leader', 'kill leader', 'fail over masters'] as const;

/**
 * A fault of an operator with two replicas. It begins before the cluster gets a request of the leader, or while the
 * cluster is settled before a step. A fault of the leader lasts until the other replica has taken over.
 */
export type FailoverFault = { readonly type: 'failover'; readonly action: (typeof failoverActions)[number] } & (
  | { readonly point: InjectionPoint }
  | { readonly before: number }
);

/**
 * A fault of one run.
 * - `crashBefore`: the operator is killed before the cluster gets a request.
 * - `crashAfter`: the request is done, and the operator is killed before it gets the reply. With `downUntil`, it is
 *   started again when that step of the scenario has been applied.
 * - `lostAnswer`: the request is done, but the operator gets a broken connection.
 * - `refusal`, `throttling`: the request has no effect, and fails with 500 or 429.
 * - `conflict`: somebody else changes the object first, so that the request fails with 409.
 * - `droppedEvents`: the operator gets no watch events of a resource from the beginning of step `from` to the end of
 *   step `to`. Then it has to list the resource again, so that it never sees the states between.
 * - `staleCache`: after step `after` the operator is killed and started again. Its API server has a stale cache, as it
 *   was after a change of one of the scenario's objects. Only the resource of this object is stale. Later the server
 *   catches up.
 * - `staleServer`: the same with all resources.
 * - `staleResource`: the same with any one resource, as it was before that step. With `deletion`, as it was when the
 *   operator sent that request.
 */
export type OperatorFault =
  | {
      readonly type: 'crashBefore' | 'lostAnswer' | 'refusal' | 'throttling' | 'conflict';
      readonly point: InjectionPoint;
    }
  | { readonly type: 'crashAfter'; readonly point: InjectionPoint; readonly downUntil: number | null }
  | { readonly type: 'droppedEvents'; readonly resource: string; readonly from: number; readonly to: number }
  | {
      readonly type: 'staleCache' | 'staleServer';
      readonly after: number;
      readonly step: number;
      readonly change: number;
    }
  | {
      readonly type: 'staleResource';
      readonly after: number;
      readonly resource: string;
      readonly deletion?: InjectionPoint;
    }
  | FailoverFault;

const step: Field = { pattern: '\\d+', example: '1', read: Number };
const point: Field = {
  pattern: '.*? in step \\d+',
  example: 'create secrets default/web in step 1',
  read: parsePoint,
  write: pointText,
};
const deletion: Field = { ...point, example: 'delete secrets default/web in step 1' };
const resource: Field = { pattern: '\\S+', example: 'secrets', read: String };
const staleSince = 'after step {after} as of change {change} in step {step}';

/** Reads and writes the faults of a run. Some have two forms. */
export const operatorGrammar = new FaultGrammar<OperatorFault>(
  [
    ['crash before {point}', { type: 'crashBefore' }],
    ['crash after {point}', { type: 'crashAfter', downUntil: null }],
    ['crash after {point} until step {downUntil}', { type: 'crashAfter' }],
    ['lost answer to {point}', { type: 'lostAnswer' }],
    ['refusal of {point}', { type: 'refusal' }],
    ['throttling of {point}', { type: 'throttling' }],
    ['conflict at {point}', { type: 'conflict' }],
    ['no news of {resource} from step {from} to {to}', { type: 'droppedEvents' }],
    ['dropped watch events of {resource} from step {from} to {to}', { type: 'droppedEvents' }],
    ...['old', 'stale'].flatMap((word): Form[] => [
      [`${word} cache ${staleSince}`, { type: 'staleCache' }],
      [`${word} cache of {resource} after step {after} as of {deletion}`, { type: 'staleResource' }],
      [`${word} cache of {resource} after step {after}`, { type: 'staleResource' }],
      [`${word} server ${staleSince}`, { type: 'staleServer' }],
    ]),
    ...failoverActions.flatMap((action): Form[] => [
      [`${action} at {point}`, { type: 'failover', action }],
      [`${action} before step {before}`, { type: 'failover', action }],
    ]),
  ],
  { point, deletion, resource, step, downUntil: step, from: step, to: step, after: step, before: step, change: step },
);

/** Returns the line of a trace for a fault at a request. `hasEffect`: the request has changed an object. */
export function faultNote(
  type: Exclude<Extract<OperatorFault, { readonly point: unknown }>['type'], 'failover'>,
  hasEffect: boolean,
): string {
  const effect = hasEffect ? 'the request took effect' : 'the request had no effect';
  return {
    crashBefore: 'the operator crashed: the request was not sent',
    crashAfter: `the operator crashed: ${effect}`,
    lostAnswer: `the connection broke: ${effect}, ${hasEffect ? 'but' : 'and'} the response was lost`,
    refusal: `the API server failed: ${effect}`,
    throttling: `the API server was overloaded: ${effect}`,
    conflict: `another client had changed the object: ${effect}`,
  }[type];
}

/** Whether a fault lasts from this step into the next, so that the operator may never see the state between them. */
export function hidesStep(faults: readonly OperatorFault[], step: number): boolean {
  return faults.some((fault) => {
    if (fault.type === 'droppedEvents') return fault.from <= step && step < fault.to;
    return fault.type === 'crashAfter' && fault.point.step <= step && step < (fault.downUntil ?? 0);
  });
}

/** Returns why a fault cannot happen with these numbers of replicas and masters, or null if it can. */
export function blockerOf(fault: OperatorFault, replicas: number, masters: number, hasSignals: boolean): string | null {
  if (fault.type !== 'failover') return replicas === 1 ? null : `needs 1 replica, not ${replicas}`;
  if (replicas === 1) return 'needs 2 replicas, not 1';
  if (fault.action === 'pause leader' && !hasSignals) return 'needs the signal SIGSTOP, which Windows lacks';
  return fault.action === 'fail over masters' && masters < 3 ? `needs at least 3 masters, not ${masters}` : null;
}
