/**
 * Implements the Webhooks port, through which an API server calls webhooks, with the HTTPS client of Node.js.
 * Connections are kept for later requests to the same server.
 */
import type { IncomingMessage } from 'node:http';
import type { Agent } from 'node:https';
import { deadlineMessage, type WebhookCommand, type WebhookEvent } from '../../../kubernetes/ports/webhooks-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { Deadline } from './deadline.ts';
import { keepingAgent, type ServerOrder, ServerRequest } from './server-request.ts';
import { readWhole } from './whole-response.ts';

export function openWebhookClient(emit: (event: WebhookEvent) => void): Port<WebhookCommand> {
  const agent = keepingAgent();
  const exchanges = new Set<WebhookExchange>();
  return {
    handle(command) {
      const exchange = new WebhookExchange(agent, command, (event) => {
        exchanges.delete(exchange);
        emit(event);
      });
      exchanges.add(exchange);
      exchange.begin();
    },
    close() {
      for (const exchange of exchanges) exchange.abandon();
      agent.destroy();
    },
  };
}

/** One request to a webhook. */
class WebhookExchange {
  readonly #agent: Agent;
  readonly #command: WebhookCommand;
  readonly #completed: (event: WebhookEvent) => void;
  #request: ServerRequest | undefined;
  #timer: Deadline | undefined;
  #isOver = false;

  constructor(agent: Agent, command: WebhookCommand, completed: (event: WebhookEvent) => void) {
    this.#agent = agent;
    this.#command = command;
    this.#completed = completed;
  }

  begin(): void {
    const fail = (message: string): void => this.#fail(message);
    this.#timer = new Deadline(this.#command.timeoutMs, () => fail(deadlineMessage));
    const order = orderOf(this.#command);
    if (typeof order === 'string') return fail(order);
    this.#request = new ServerRequest(this.#agent, order, (response) => this.#read(response), fail);
    return undefined;
  }

  /** Ends the request without an event. */
  abandon(): void {
    this.#isOver = true;
    this.#timer?.cancel();
    this.#request?.destroy();
  }

  #read(response: IncomingMessage): void {
    const { id, responseBytesMax } = this.#command;
    const { statusCode: status = 0, headers } = response;
    const contentType = headers['content-type'] ?? '';
    const whole = (bytes: Uint8Array): void => this.#complete({ type: 'replied', id, status, contentType, bytes });
    readWhole(response, responseBytesMax, whole, (message) => this.#fail(message));
  }

  #fail(message: string): void {
    this.#complete({ type: 'failed', id: this.#command.id, message });
  }

  #complete(event: WebhookEvent): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#timer?.cancel();
    if (event.type === 'failed') this.#request?.destroy();
    this.#completed(event);
  }
}

/** Returns an error message if Node.js cannot use the URL. */
function orderOf({ url, endpoints, authorities, body }: WebhookCommand): ServerOrder | string {
  const headers = {
    accept: 'application/json, */*',
    'content-type': 'application/json',
    'user-agent': 'threemaster',
  };
  try {
    const { pathname, search } = new URL(url);
    const options = { method: 'POST', headers };
    return { url, target: pathname + search, endpoints, authorities, options, body, isRepeatable: true };
  } catch (error) {
    return (error as Error).message;
  }
}
