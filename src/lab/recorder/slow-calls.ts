/**
 * Joins the parts of a slow API request, so that the recorder of a run shows it as one call. Such a request is a series
 * of asks, of which all but the last get an interim response with a ticket.
 */
import type { CallListener } from '../../cluster/fabric/bridge.ts';
import { collected, ticketIn } from '../../kubernetes/client/exchange.ts';
import type { ApiResponse } from '../../kubernetes/protocol/apiserver.ts';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import { isApiServer } from '../replay/core/participants.ts';

/** Lets a listener see each request as one call, with its final outcome. */
export function joinSlowCalls(listener: CallListener): CallListener {
  const waiting = new Map<string, ReturnType<CallListener>>();
  return (to, body, client) => {
    const isCollect = body.type === 'collect';
    if (!isApiServer(to) || !(isCollect || body.type === 'call')) return listener(to, body, client);
    const key = isCollect ? `${to} ${body.request}` : '';
    const onOutcome = waiting.get(key) ?? listener(to, body, client);
    waiting.delete(key);
    return (given) => {
      const outcome = given as AskOutcome<ApiResponse>;
      const ticket = ticketIn(outcome);
      if (ticket === undefined) onOutcome(isCollect ? collected(outcome) : outcome);
      else waiting.set(`${to} ${ticket}`, onOutcome);
    };
  };
}
