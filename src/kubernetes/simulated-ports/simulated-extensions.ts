/**
 * Simulates the Extensions port (../ports/extensions-port.ts), through which an API server calls extension API servers.
 * In a simulation, an extension API server is a function of the user in this process. It is called at once, and its
 * response arrives after a delay of virtual time, so that the same seed gives the same run. An unregistered server
 * refuses connections.
 */

import { utf8, utf8Text } from '../../base/bytes.ts';
import type { OpenPort } from '../../runtime/actor/port.ts';
import type {
  ExtensionCommand,
  ExtensionEvent,
  ExtensionRequest,
  ExtensionResponse,
} from '../ports/extensions-port.ts';
import { deadlineMessage } from '../ports/webhooks-port.ts';
import type { WebhookTime } from './simulated-webhooks.ts';

/** The request of an API server to an extension API server. */
export interface ForwardedRequest {
  readonly method: string;
  /** The path, with the query if there is one. */
  readonly target: string;
  /** Headers with lower-case names. `x-remote-user` and `x-remote-group` identify the user. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  // oxlint-disable-next-line typescript/no-explicit-any -- It may be anything, and a cast for each would help nobody.
  readonly body: any;
}

/** Gets a function that sends an event. Returns a function that ends the watch. */
export type WatchFeed = (send: (event: unknown) => void) => () => void;

/** The default for `status` is 200. */
export type ForwardedAnswer = { readonly status?: number; readonly body: unknown } | { readonly watch: WatchFeed };

/** Returns the response of the server. With null, there is never a response. */
export type SimulatedExtension = (request: ForwardedRequest) => ForwardedAnswer | null;

/** Extensions by their address, `https://NAME.NAMESPACE.svc:PORT`. */
export type SimulatedExtensions = ReadonlyMap<string, SimulatedExtension>;

export function openSimulatedExtensions(extensions: SimulatedExtensions, time: WebhookTime): OpenPort<ExtensionEvent> {
  return (emit) => {
    const ends = new Map<number, () => void>();
    const later = (event: ExtensionEvent, delayMs = 2 * time.latencyMs()): void =>
      time.schedule(delayMs, () => emit(event));
    return {
      handle(command: ExtensionCommand) {
        if (command.type === 'allow') return;
        if (command.type === 'abandon') {
          ends.get(command.id)?.();
          ends.delete(command.id);
          return;
        }
        const { id, timeoutMs, isStreamed } = command;
        const response = responseOf(extensions, command);
        const failure = isStreamed ? 'unreached' : 'failed';
        if (response === null) return later({ type: failure, id, message: deadlineMessage }, timeoutMs);
        if (typeof response === 'string') return later({ type: failure, id, message: response });
        if (!('watch' in response)) return isStreamed ? pieces(response, later) : later(response);
        if (!isStreamed)
          return later({
            type: 'failed',
            id,
            message: 'the server responded with a watch, but the request is not a watch',
          });
        // All parts have the same delay, so that they arrive in order.
        const delayMs = 2 * time.latencyMs();
        later({ type: 'begun', id, status: 200, headers: json }, delayMs);
        const send = (event: unknown): void =>
          later({ type: 'piece', id, bytes: utf8(`${JSON.stringify(event)}\n`) }, delayMs);
        ends.set(id, response.watch(send));
      },
      close() {
        for (const end of ends.values()) end();
      },
    };
  };
}

const json = { 'content-type': 'application/json' };

function pieces(
  { type: _type, bytes, ...head }: ExtensionResponse,
  later: (event: ExtensionEvent, ms: number) => void,
): void {
  const { id } = head;
  later({ type: 'begun', ...head }, 1);
  later({ type: 'piece', id, bytes }, 1);
  later({ type: 'ended', id }, 1);
}

type Watch = Extract<ForwardedAnswer, { readonly watch: unknown }>;

/** Returns a string if the connection is refused. */
function responseOf(
  extensions: SimulatedExtensions,
  request: ExtensionRequest,
): ExtensionResponse | Watch | string | null {
  const { id, origin, method, target, headers, body } = request;
  const extension = extensions.get(origin);
  if (extension === undefined) return `dial tcp ${origin.slice('https://'.length)}: connect: connection refused`;
  const answered = { type: 'replied', id } as const;
  try {
    const sent = body.length === 0 ? null : JSON.parse(utf8Text(body));
    const response = extension({ method, target, headers, body: sent });
    if (response === null || 'watch' in response) return response;
    return {
      ...answered,
      status: response.status ?? 200,
      headers: json,
      bytes: utf8(JSON.stringify(response.body) ?? ''),
    };
  } catch (error) {
    // The same response as from a server whose handler throws.
    return { ...answered, status: 500, headers: { 'content-type': 'text/plain' }, bytes: utf8(String(error)) };
  }
}
