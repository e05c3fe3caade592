/**
 * Sequential logic without Promises. A flow is a generator. It yields what it waits for, and is resumed with the
 * result. So it reads like async code, but the simulator can run other events, fail or crash at each yield. Define
 * flows at module level: a generator function that is created for each request is ten times slower.
 */

import { pollIntervalMs } from '../../base/poll-interval.ts';
import type { SendFailure } from './failure.ts';
import { type AskStep, askRequest } from './messages.ts';
import type { ActorPath, Protocol, ReplyOf, RequestOf } from './protocol.ts';

/** The things that a flow can wait for: a reply, several replies, a duration, or a signal of its own actor. */
export type FlowStep =
  | AskStep
  | { readonly type: 'all'; readonly asks: readonly AskStep[] }
  | { readonly type: 'sleep'; readonly durationMs: number }
  | { readonly type: 'wait'; readonly signal: string };

export type AskOutcome<Reply> =
  { readonly type: 'reply'; readonly reply: Reply } | { readonly type: 'failed'; readonly failure: SendFailure };

export type Flow<Result> = Generator<FlowStep, Result, unknown>;

/** Sends one request and returns the outcome. Does not throw if the ask fails. */
export function* ask<P extends Protocol, Type extends keyof P['asks'] & string>(
  to: ActorPath<P>,
  type: Type,
  request: RequestOf<P['asks'][Type]>,
  timeoutMs: number,
): Flow<AskOutcome<ReplyOf<P['asks'][Type]>>> {
  const step = askRequest(to, type, request, timeoutMs);
  return outcomeOf(step, yield step);
}

/** Sends several requests at once and returns the outcomes in the order of the requests. */
export function* askAll<Reply>(asks: readonly AskStep<Reply>[]): Flow<readonly AskOutcome<Reply>[]> {
  return (yield { type: 'all', asks }) as readonly AskOutcome<Reply>[];
}

/** Returns the outcome with which a flow was resumed after it had yielded the request. */
export function outcomeOf<Reply>(_asked: AskStep<Reply>, outcome: unknown): AskOutcome<Reply> {
  return outcome as AskOutcome<Reply>;
}

export function* sleep(durationMs: number): Flow<void> {
  yield { type: 'sleep', durationMs };
}

/** Returns true as soon as `isMet` does, and false after `timeoutMs`. For conditions that no signal announces. */
export function* waitUntil(isMet: () => boolean, timeoutMs: number): Flow<boolean> {
  for (let elapsedMs = 0; !isMet();) {
    if (elapsedMs >= timeoutMs) return false;
    const pauseMs = Math.min(pollIntervalMs(elapsedMs), timeoutMs - elapsedMs);
    yield* sleep(pauseMs);
    elapsedMs += pauseMs;
  }
  return true;
}

/** Waits until the actor of the flow sends `signal` (see FlowRunner.signal). */
export function* waitFor(signal: string): Flow<void> {
  yield { type: 'wait', signal };
}
