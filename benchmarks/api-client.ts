/** A small HTTPS client for the Kubernetes API, which costs little CPU time itself: it parses no replies. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';

export interface ApiAddress {
  readonly url: string;
  readonly token: string;
}

export class ApiClient implements Disposable {
  readonly #address: ApiAddress;
  readonly #agent = new Agent({ keepAlive: true, rejectUnauthorized: false });

  constructor(address: ApiAddress) {
    this.#address = address;
  }

  /** Resolves with the response when its head has arrived. Rejects unless the request has succeeded. */
  async open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const { url, token } = this.#address;
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { Authorization: `Bearer ${token}`, Accept: 'application/json', 'Content-Type': type };
    const sent = request(new URL(path, url), { method, headers, agent: this.#agent });
    const [response] = (await once(sent.end(JSON.stringify(body)), 'response')) as [IncomingMessage];
    if ((response.statusCode ?? 0) < 300) return response;
    const status = await text(response);
    throw new Error(`${method} ${path} was answered with ${response.statusCode}: ${status}`);
  }

  /** Resolves when the whole reply has arrived. */
  async send(method: string, path: string, body?: object): Promise<void> {
    await finished((await this.open(method, path, body)).resume());
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}
