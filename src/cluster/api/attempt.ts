/** Sends a request of the library to one API server. Actors use src/kubernetes/client/exchange.ts for this. */
import type { Attempts } from '../../kubernetes/client/attempts.ts';
import { collected, ticketIn } from '../../kubernetes/client/exchange.ts';
import type { ApiResponse, ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { ActorCalls } from '../fabric/client-bridge.ts';

/** Makes the next attempt, and waits for as long as the server sends interim responses. */
export async function attempt(
  bridge: Pick<ActorCalls, 'ask'>,
  clock: Pick<Fabric, 'monotonicMs'>,
  to: ApiServerRef,
  attempts: Attempts,
): Promise<AskOutcome<ApiResponse>> {
  const timeoutMs = (): number => attempts.timeoutMs(clock.monotonicMs());
  const request = attempts.requestAt(clock.monotonicMs());
  let outcome: AskOutcome<ApiResponse> = await bridge.ask(to, { type: 'call', request }, timeoutMs());
  for (let ticket = ticketIn(outcome); ticket !== undefined; ticket = ticketIn(outcome)) {
    outcome = collected(await bridge.ask(to, { type: 'collect', request: ticket }, timeoutMs()));
  }
  return outcome;
}
