/**
 * Validates the messages that a spawned actor (one that a user has written) sends. Other spawned actors can get any
 * payload, but the cluster's built-in actors get only requests that they understand.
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
import type { AskRequest } from '../actor/messages.ts';
import type { CustomEffect } from './custom-effect.ts';
import type { BuiltIns, Services } from './services.ts';

const actorName = text('the name of an actor');
const query = fields({
  to: actorName,
  body: fields({ type: text() }, 'an object with type and request'),
  timeoutMs: number,
});
const message = fields({ to: actorName, body: fields({ type: text() }) });
const checks: Readonly<Record<CustomEffect['type'], Check>> = { send: message, reply: fields({}), log: plainData };

/** Throws an ArgumentError if the request cannot be asked. */
export function checkRequest(asked: AskRequest, services: Services): void {
  const problem = query(asked);
  if (problem !== null) throw new ArgumentError(describeProblem('the argument of ask$', problem));
  const { to, body } = asked;
  const wrong = services.isBuiltIn(to) ? services.requestProblem(to, body) : null;
  if (wrong !== null) throw new ArgumentError(`invalid request to ${to}: ${wrong}`);
}

/** Throws an ArgumentError if the effect is malformed or goes to an actor of the cluster itself. */
export function checkEffect(effect: CustomEffect, builtIns: BuiltIns): void {
  const problem = checks[effect.type](effect);
  if (problem !== null) throw new ArgumentError(describeProblem(`the effect ${effect.type}`, problem));
  if (effect.type === 'send') checkSpawned(effect.to, 'tell', builtIns);
}

/** Throws an ArgumentError if `to` is an actor of the cluster itself. */
export function checkSpawned(to: string, call: string, { isBuiltIn }: BuiltIns): void {
  if (isBuiltIn(to)) throw new ArgumentError(`${to} is a built-in actor: ${call} can only reach spawned actors`);
}
