/**
 * One HTTPS request from an API server to another server, such as a webhook or an extension API server. The endpoints
 * are tried in order until one accepts the connection. Either `onResponse` or `failed` is called at the end. Errors
 * have the texts of Go's HTTP client.
 */
import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, type RequestOptions, request } from 'node:https';
import { isIP } from 'node:net';
import type { WebhookEndpoint } from '../../../kubernetes/ports/webhooks-port.ts';
import { boundAddress } from '../sockets/addresses.ts';
import { checkCertificate, failureText } from './webhook-failures.ts';

/** Unused connections are closed after this time, as in Go's client. */
const idleMs = 90_000;

/**
 * Returns an agent that keeps connections for later requests. It also checks the host names in certificates, because
 * a request with its own check would always get a new connection.
 */
export function keepingAgent(): Agent {
  return new Agent({ keepAlive: true, timeout: idleMs, checkServerIdentity: checkCertificate });
}

export interface ServerOrder {
  /** `https://HOST[:PORT]`. A path is ignored. The server must have a certificate for HOST. */
  readonly url: string;
  /** The path and the query. */
  readonly target: string;
  /** Null if the URL contains the address of the server. */
  readonly endpoints: readonly WebhookEndpoint[] | null;
  /** Trusted certificate authorities as PEM. If it is empty, those of the machine are used. */
  readonly authorities: string;
  readonly options: RequestOptions;
  readonly body: Uint8Array;
  /** True if the request can be sent again when a reused connection turns out to be closed. */
  readonly isRepeatable: boolean;
}

/** Receives a request before it is sent. It has to write the body and listen for the response. */
export type TakeOver = (request: ClientRequest) => void;

export class ServerRequest {
  readonly #agent: Agent;
  readonly #order: ServerOrder;
  readonly #onResponse: (response: IncomingMessage) => void;
  readonly #failed: (message: string) => void;
  readonly #takeOver: TakeOver | undefined;
  #request: ClientRequest | undefined;
  #isOver = false;
  #isRepeated = false;

  constructor(
    agent: Agent,
    order: ServerOrder,
    onResponse: (response: IncomingMessage) => void,
    failed: (message: string) => void,
    takeOver?: TakeOver,
  ) {
    this.#agent = agent;
    this.#order = order;
    this.#onResponse = onResponse;
    this.#failed = failed;
    this.#takeOver = takeOver;
    this.#ask(0);
  }

  /** Ends the request. Neither function is called after that. */
  destroy(): void {
    this.#isOver = true;
    this.#request?.destroy();
  }

  #ask(index: number): void {
    const { body, endpoints, isRepeatable } = this.#order;
    try {
      const options = optionsOf(this.#order, endpoints?.[index] ?? null);
      const asked = request({ ...options, agent: this.#agent }, (response) => {
        if (!this.#isOver) this.#onResponse(response);
      });
      this.#request = asked;
      asked.on('error', (error: NodeJS.ErrnoException) => {
        const isLast = index + 1 >= (endpoints?.length ?? 1);
        if (this.#isOver) return undefined;
        if (error.syscall === 'connect' && !isLast) return this.#ask(index + 1);
        // The server has closed a kept connection just when it was used again.
        if (isRepeatable && asked.reusedSocket && error.code === 'ECONNRESET' && !this.#isRepeated) {
          this.#isRepeated = true;
          return this.#ask(index);
        }
        return this.#failed(failureText(error, { host: options.host, port: options.port }));
      });
      if (this.#takeOver !== undefined) return this.#takeOver(asked);
      // An unexpected response with the status 101 closes the connection without an error event.
      asked.on('upgrade', (_response, socket) => {
        socket.destroy();
        if (!this.#isOver) this.#failed('unexpected upgrade of the connection');
      });
      asked.end(body);
    } catch (error) {
      // Node.js does not accept the URL, a header or a certificate.
      this.#failed((error as Error).message);
    }
  }
}

type Destination = RequestOptions & { readonly host: string; readonly port: number };

function optionsOf({ url, target, authorities, options }: ServerOrder, endpoint: WebhookEndpoint | null): Destination {
  const { hostname, host, port } = new URL(url);
  const name = hostname.replace(/^\[|\]$/g, '');
  return {
    ...options,
    host: endpoint === null ? name : addressOf(endpoint),
    port: endpoint?.port ?? (port === '' ? 443 : Number(port)),
    path: target,
    servername: isIP(name) === 0 ? name : '',
    headers: { ...options.headers, host },
    ...(authorities === '' ? {} : { ca: authorities }),
    // As in Go, every certificate in the bundle is trusted, even if another authority has signed it.
    allowPartialTrustChain: true,
  } as Destination;
}

function addressOf({ host, isPod }: WebhookEndpoint): string {
  return isPod ? boundAddress(host) : host;
}
