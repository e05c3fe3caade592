/**
 * Waits for the responses of one API server. A request may be slow, for example because of a webhook, or it may be
 * lost. To tell these apart, each ask has a short timeout, and the server responds to a slow request with interim
 * responses until the real one is ready (src/control-plane/apiserver/background/slow-calls.ts).
 */
import { sendFailures } from '../../runtime/actor/failure.ts';
import { type AskOutcome, askAll, type Flow, outcomeOf } from '../../runtime/actor/flow.ts';
import { askRequest } from '../../runtime/actor/messages.ts';
import type { ApiRequest, ApiResponse, ApiServerRef } from '../protocol/apiserver.ts';

type Outcome = AskOutcome<ApiResponse>;

/** Sends a request, and waits until it is answered or the server has been silent about it for `silenceMs`. */
export function* exchange(server: ApiServerRef, request: ApiRequest, silenceMs: () => number): Flow<Outcome> {
  const step = askRequest(server, 'call', request, silenceMs());
  const first = outcomeOf(step, yield step);
  if (ticketIn(first) === undefined) return first;
  const [last = first] = yield* collectAll(server, [first], silenceMs);
  return last;
}

/** Like `exchange`, for several requests at once. The outcomes are in the order of the requests. */
export function* exchangeAll(
  server: ApiServerRef,
  requests: readonly ApiRequest[],
  silenceMs: number,
): Flow<readonly Outcome[]> {
  const first = yield* askAll(requests.map((request) => askRequest(server, 'call', request, silenceMs)));
  return yield* collectAll(server, first, () => silenceMs);
}

function* collectAll(
  server: ApiServerRef,
  first: readonly Outcome[],
  silenceMs: () => number,
): Flow<readonly Outcome[]> {
  const outcomes = [...first];
  for (;;) {
    const open = outcomes.flatMap((outcome, index) => {
      const ticket = ticketIn(outcome);
      return ticket === undefined ? [] : [{ index, step: askRequest(server, 'collect', ticket, silenceMs()) }];
    });
    if (open.length === 0) return outcomes;
    const next = yield* askAll(open.map(({ step }) => step));
    for (const [position, { index }] of open.entries()) outcomes[index] = collected(next[position] as Outcome);
  }
}

/** Returns the ticket of an interim response, and undefined for a final outcome. */
export function ticketIn(outcome: Outcome): string | undefined {
  return outcome.type === 'reply' ? outcome.reply.ticket : undefined;
}

/** Converts the outcome of `collect` into that of the request, which may take effect even if this ask had none. */
export function collected(outcome: Outcome): Outcome {
  if (outcome.type === 'reply' || !outcome.failure.definite) return outcome;
  const isGone = outcome.failure.code === 'noSuchActor';
  return { type: 'failed', failure: isGone ? sendFailures.peerFailed : sendFailures.deadlineExceeded };
}
