/** An upgrade request that is forwarded to an extension API server. */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { endToEndHeaders } from '../../../kubernetes/http/forwarding.ts';
import type { ProxyRequest } from '../../../kubernetes/ports/extensions-port.ts';
import type { HttpHeaders } from '../../../kubernetes/ports/listener-port.ts';
import { deadlineMessage } from '../../../kubernetes/ports/webhooks-port.ts';
import { Deadline } from './deadline.ts';
import { orderOf } from './extension-client.ts';
import { PassedUpgrade } from './passed-upgrade.ts';
import { keepingAgent, ServerRequest } from './server-request.ts';

export class ServerUpgrade {
  readonly #passed: PassedUpgrade;
  readonly #upstream: ServerRequest;
  readonly #timer: Deadline;
  readonly #failed: (message: string) => void;
  #isFailed = false;

  /** `failed` is called at most once, and only if the client has received no response. */
  constructor(
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    order: ProxyRequest,
    failed: (message: string) => void,
  ) {
    this.#failed = failed;
    this.#passed = new PassedUpgrade(request, socket, head, (error) => this.#fail(error.message));
    this.#timer = new Deadline(order.timeoutMs, () => this.#fail(deadlineMessage));
    const { options, ...rest } = orderOf(order);
    // The connection has its own agent, because it cannot be reused after the upgrade.
    const agent = keepingAgent();
    const asking = { ...options, headers: { ...order.headers, ...this.#passed.askingHeaders } as never };
    this.#upstream = new ServerRequest(
      agent,
      { ...rest, options: asking, isRepeatable: false },
      () => {},
      (message) => queueMicrotask(() => this.#fail(message)),
      (upstream) => {
        upstream.on('upgrade', () => this.#timer.cancel());
        upstream.on('response', () => this.#timer.cancel());
        this.#passed.begin(upstream, refusalHeaders);
      },
    );
    socket.on('close', () => {
      this.#timer.cancel();
      this.#upstream.destroy();
      agent.destroy();
    });
  }

  respond(status: number, headers: HttpHeaders, body: Uint8Array): void {
    this.#passed.respond(status, headers, body);
  }

  #fail(message: string): void {
    if (this.#isFailed || this.#passed.hasResponded) return;
    this.#isFailed = true;
    this.#timer.cancel();
    this.#upstream.destroy();
    this.#failed(message);
  }
}

/** Returns the headers of a refusal. Throws if the response must not be forwarded to the client. */
function refusalHeaders({ rawHeaders, statusCode = 0 }: IncomingMessage): HttpHeaders {
  const headers = endToEndHeaders(rawHeaders);
  if (statusCode >= 300 && statusCode < 400 && headers['location'] !== undefined) {
    throw new Error('the backend attempted to redirect this request, which is not permitted');
  }
  return headers;
}
