/**
 * Runs a flow with Promises. A flow is a generator that yields requests and sleeps, and receives their results. Actors
 * run the same flows, so the library and the actors share logic such as retries.
 */
import { assert } from '../../base/assert.ts';
import type { Flow, FlowStep } from '../../runtime/actor/flow.ts';
import type { AskStep } from '../../runtime/actor/messages.ts';
import { type AnyProtocol, actorAt } from '../../runtime/actor/protocol.ts';
import type { WaitClock } from '../../waiting/deadline.ts';
import type { ActorCalls } from '../fabric/client-bridge.ts';

export async function runFlow<Result>(flow: Flow<Result>, calls: ActorCalls, clock: WaitClock): Promise<Result> {
  let next = flow.next();
  while (next.done !== true) next = flow.next(await perform(next.value, calls, clock));
  return next.value;
}

function perform(step: FlowStep, calls: ActorCalls, clock: WaitClock): Promise<unknown> {
  assert(step.type !== 'wait', 'only the flow of an actor waits for a signal');
  if (step.type === 'sleep') return clock.sleep(step.durationMs);
  return step.type === 'ask' ? ask(step, calls) : Promise.all(step.asks.map((each) => ask(each, calls)));
}

function ask({ to, body, timeoutMs }: AskStep, calls: ActorCalls): Promise<unknown> {
  return calls.ask(actorAt<AnyProtocol>(to), body as { type: string; request: unknown }, timeoutMs);
}
