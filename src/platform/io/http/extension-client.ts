/**
 * Implements the Extensions port, through which an API server sends requests to extension API servers, with the HTTPS
 * client of Node.js. Connections are kept for later requests to the same server.
 */
import type { IncomingMessage } from 'node:http';
import type { Agent } from 'node:https';
import type {
  ExtensionCommand,
  ExtensionEvent,
  ExtensionRequest,
  ProxyRequest,
} from '../../../kubernetes/ports/extensions-port.ts';
import { deadlineMessage } from '../../../kubernetes/ports/webhooks-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { Deadline } from './deadline.ts';
import { headersOf } from './incoming-request.ts';
import { keepingAgent, type ServerOrder, ServerRequest } from './server-request.ts';
import { readWhole } from './whole-response.ts';

/** These headers describe the connection, not the response. */
const connectionHeaders = ['connection', 'keep-alive', 'transfer-encoding', 'content-length', 'upgrade', 'trailer'];

export function openExtensionClient(emit: (event: ExtensionEvent) => void): Port<ExtensionCommand> {
  const agent = keepingAgent();
  const exchanges = new Map<string, ExtensionExchange>();
  return {
    handle(command) {
      if (command.type !== 'request') {
        const key = keyOf({ id: command.id, isStreamed: true });
        if (command.type === 'allow') exchanges.get(key)?.allow(command.pieces);
        else exchanges.get(key)?.abandon();
        return;
      }
      const key = keyOf(command);
      const ended = (): void => void exchanges.delete(key);
      exchanges.set(key, new ExtensionExchange(agent, command, emit, ended));
    },
    close() {
      for (const exchange of exchanges.values()) exchange.abandon();
      agent.destroy();
    },
  };
}

/** Streams have their own numbers, which can be equal to those of other requests. */
function keyOf({ id, isStreamed }: Pick<ExtensionRequest, 'id' | 'isStreamed'>): string {
  return `${isStreamed}:${id}`;
}

class ExtensionExchange {
  readonly #command: ExtensionRequest;
  readonly #emit: (event: ExtensionEvent) => void;
  readonly #ended: () => void;
  readonly #request: ServerRequest;
  readonly #timer: Deadline;
  #response: IncomingMessage | undefined;
  #allowed = 0;
  #isOver = false;

  constructor(agent: Agent, command: ExtensionRequest, emit: (event: ExtensionEvent) => void, ended: () => void) {
    this.#command = command;
    this.#emit = emit;
    this.#ended = ended;
    this.#timer = new Deadline(command.timeoutMs, () => this.#fail(deadlineMessage));
    const read = (response: IncomingMessage): void => this.#read(response);
    // Errors are reported asynchronously, after the caller has registered this exchange.
    const failed = (message: string): void => queueMicrotask(() => this.#fail(message));
    this.#request = new ServerRequest(agent, orderOf(command), read, failed);
  }

  allow(pieces: number): void {
    this.#allowed += pieces;
    if (this.#allowed > 0) this.#response?.resume();
  }

  /** Ends the request without an event. */
  abandon(): void {
    this.#end();
    this.#request.destroy();
  }

  #read(response: IncomingMessage): void {
    const { id, isStreamed, responseBytesMax } = this.#command;
    const head = { id, status: response.statusCode ?? 0, headers: responseHeaders(response) };
    const failed = (message: string): void => this.#fail(message);
    if (isStreamed) return this.#stream(response, head);
    const whole = (bytes: Uint8Array): void => this.#complete({ type: 'replied', ...head, bytes });
    return readWhole(response, responseBytesMax, whole, failed);
  }

  #stream(response: IncomingMessage, head: Omit<Extract<ExtensionEvent, { readonly type: 'begun' }>, 'type'>): void {
    const { id } = head;
    this.#timer.cancel();
    this.#response = response;
    response.on('data', (chunk: Buffer) => {
      this.#allowed -= 1;
      if (this.#allowed <= 0) response.pause();
      if (!this.#isOver) this.#emit({ type: 'piece', id, bytes: new Uint8Array(chunk) });
    });
    response.on('error', () => this.#complete({ type: 'ended', id, isBroken: true }));
    response.on('end', () => this.#complete({ type: 'ended', id }));
    if (this.#allowed <= 0) response.pause();
    this.#emit({ type: 'begun', ...head });
  }

  #fail(message: string): void {
    const { id, isStreamed } = this.#command;
    if (this.#response !== undefined) return this.#complete({ type: 'ended', id, isBroken: true });
    return this.#complete({ type: isStreamed ? 'unreached' : 'failed', id, message });
  }

  #complete(event: ExtensionEvent): void {
    if (this.#isOver) return;
    this.#end();
    if (event.type === 'failed' || event.type === 'unreached') this.#request.destroy();
    this.#emit(event);
  }

  #end(): void {
    this.#isOver = true;
    this.#timer.cancel();
    this.#ended();
  }
}

export function orderOf(command: ProxyRequest): ServerOrder {
  const { method, origin, target, endpoints, authorities, isUnverified, client, headers, body } = command;
  const length = body.length === 0 && !/^(POST|PUT|PATCH)$/.test(method) ? {} : { 'content-length': body.length };
  const options = {
    method,
    headers: { ...headers, ...length } as Record<string, string | string[] | number>,
    rejectUnauthorized: !isUnverified,
    ...(client === null ? {} : { cert: client.certificate, key: client.key }),
  };
  const isRepeatable = method === 'GET' || method === 'HEAD';
  return { url: origin, target, endpoints, authorities, options, body, isRepeatable };
}

function responseHeaders(response: IncomingMessage): Readonly<Record<string, string>> {
  const headers = headersOf(response);
  for (const name of connectionHeaders) delete headers[name];
  return headers;
}
