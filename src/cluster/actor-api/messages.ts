/**
 * Checks the messages that users' actors send. Other spawned actors get any plain data. The API servers and the stores
 * of the cluster get only requests that they understand.
 */
import {
  ArgumentError,
  type Check,
  describeProblem,
  fields,
  number,
  plainData,
  text,
} from '../../base/argument-checks.ts';
import { anyRequest } from '../../kubernetes/protocol/request-check.ts';
import type { AskRequest } from '../../runtime/actor/messages.ts';
import type { Body } from '../../runtime/actor/protocol.ts';
import { requestProblem } from '../../store/replica/request-shape.ts';
import type { StoreRequest } from '../../store/replica/store-request.ts';
import type { CustomEffect } from './custom-actor.ts';

const actorName = text('the name of an actor');
const query = fields({
  to: actorName,
  body: fields({ type: text(), request: plainData }, 'an object with type and request'),
  timeoutMs: number,
});
const message = fields({ to: actorName, body: fields({ type: text(), message: plainData }) });
const checks: Readonly<Record<CustomEffect['type'], Check>> = { send: message, reply: plainData, log: plainData };

/** Throws an ArgumentError if the request cannot be asked. */
export function checkRequest(asked: AskRequest): void {
  const problem = query(asked);
  if (problem !== null) throw new ArgumentError(describeProblem('the argument of ask$', problem));
  const { to, body } = asked;
  if (!to.includes('/')) return;
  const wrong = problemForMember(to, body);
  if (wrong !== null) throw new ArgumentError(`invalid request to ${to}: ${wrong}`);
}

/** Throws an ArgumentError if the effect is malformed or goes to an actor of the cluster itself. */
export function checkEffect(effect: CustomEffect): void {
  const problem = checks[effect.type](effect);
  if (problem !== null) throw new ArgumentError(describeProblem(`the effect ${effect.type}`, problem));
  if (effect.type === 'send' && effect.to.includes('/'))
    throw new ArgumentError(`${effect.to} is a built-in actor: tell can only send to spawned actors`);
}

function problemForMember(to: string, { type, request }: Body): string | null {
  if (to.endsWith('/apiserver') && type === 'readiness') return null;
  if (to.endsWith('/apiserver') && type === 'call') {
    const problem = anyRequest(request);
    return problem === null ? null : describeProblem('the request', problem);
  }
  if (to.endsWith('/store') && type === 'request') return requestProblem(request as StoreRequest);
  return 'it is a built-in actor; use `api` for objects';
}
