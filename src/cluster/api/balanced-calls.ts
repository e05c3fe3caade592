/** Sends requests and watches to the API server that the load balancer chooses, as if each had a new connection. */
import { defer, switchMap } from 'rxjs';
import { type ActorPath, actorAt, type Protocol } from '../../runtime/actor/protocol.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import type { ActorCalls } from '../fabric/client-bridge.ts';
import { apiServerPath, balancerPath } from '../topology/names.ts';

/** The address of all API servers. No actor has it, so a request that the balancer does not pass on is refused. */
export const balancedAddress = apiServerPath(balancerPath);

const connectTimeoutMs = 5_000;

export function balancedCalls(calls: ActorCalls, clock: WaitClock): ActorCalls {
  const connect = async <P extends Protocol>(to: ActorPath<P>, timeoutMs = Infinity): Promise<ActorPath<P>> => {
    const outcome = await calls.ask(
      balancerPath,
      { type: 'route', request: null },
      Math.min(timeoutMs, connectTimeoutMs),
    );
    const master = outcome.type === 'reply' ? outcome.reply.master : null;
    return master === null ? to : actorAt(apiServerPath(master));
  };
  return {
    get isClosed() {
      return calls.isClosed;
    },
    closed$: calls.closed$,
    async ask(to, body, timeoutMs) {
      const deadline = new Deadline(clock, timeoutMs);
      const server = await connect(to, timeoutMs);
      return calls.ask(server, body, Math.max(1, Math.ceil(deadline.remainingMs)));
    },
    stream: (to, body) => defer(() => connect(to)).pipe(switchMap((server) => calls.stream(server, body))),
  };
}
