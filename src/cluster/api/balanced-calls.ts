/**
 * Sends the requests and watches of `cluster.api` to the API server that the load balancer has chosen for their
 * connection. It is used if the cluster has the option `loadBalancer`. The requests are actor messages, so a connection
 * is only a record of that choice; see persistent-connections.ts.
 */
import { defer, filter, switchMap, take, takeUntil } from 'rxjs';
import { type ActorPath, actorAt, type Protocol } from '../../runtime/actor/protocol.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import type { Bridge } from '../fabric/bridge.ts';
import type { ActorCalls } from '../fabric/client-bridge.ts';
import { apiServerPath, balancerPath } from '../topology/names.ts';
import type { PersistentConnection, PersistentConnections } from './persistent-connections.ts';

/**
 * The virtual address that stands for all API servers. No actor has it, so a request that the balancer does not route
 * is refused.
 */
export const balancedAddress = apiServerPath(balancerPath);

const connectTimeoutMs = 5_000;

/**
 * Wraps `calls` so that they go through the balancer. `bridge` reports when an API server ends, which closes its
 * connections.
 */
export function balancedCalls(
  calls: ActorCalls,
  clock: WaitClock,
  kept: PersistentConnections,
  bridge: Pick<Bridge, 'watch'>,
): ActorCalls {
  const watched = new Set<string>();
  const watch = (server: string): void => {
    if (kept.isEmpty || watched.has(server)) return;
    watched.add(server);
    const ended$ = bridge.watch(server).pipe(filter(({ status }) => status === 'terminated'));
    ended$.pipe(take(1), takeUntil(calls.closed$)).subscribe(() => {
      watched.delete(server);
      kept.noteEnd(server);
    });
  };
  const connect = async <P extends Protocol>(
    to: ActorPath<P>,
    connection: PersistentConnection,
    timeoutMs: number,
  ): Promise<ActorPath<P>> => {
    if (connection.server !== null) return actorAt(connection.server);
    const limitMs = Math.min(timeoutMs, connectTimeoutMs);
    const outcome = await calls.ask(balancerPath, { type: 'route', request: null }, limitMs);
    const master = outcome.type === 'reply' ? outcome.reply.master : null;
    if (master === null) return to;
    const server = apiServerPath(master);
    connection.server = server;
    connection.heardAtMs = clock.monotonicMs();
    watch(server);
    return actorAt(server);
  };
  return {
    get isClosed() {
      return calls.isClosed;
    },
    closed$: calls.closed$,
    async ask(to, body, timeoutMs) {
      const deadline = new Deadline(clock, timeoutMs);
      const connection = kept.next();
      for (let wasOpen = connection.server !== null; ; wasOpen = false) {
        const server = await connect(to, connection, Math.max(1, Math.ceil(deadline.remainingMs)));
        const outcome = await calls.ask(server, body, Math.max(1, Math.ceil(deadline.remainingMs)));
        if (outcome.type === 'reply') kept.noteReply(connection, clock.monotonicMs());
        else if (!outcome.failure.definite) kept.noteSilence(connection, clock.monotonicMs());
        else {
          connection.server = null;
          // HTTP/2 tells the client that the server has not taken the request, so it uses a new connection.
          if (wasOpen) continue;
        }
        return outcome;
      }
    },
    stream: (to, body) =>
      defer(() => connect(to, kept.next(), Infinity)).pipe(switchMap((server) => calls.stream(server, body))),
  };
}
