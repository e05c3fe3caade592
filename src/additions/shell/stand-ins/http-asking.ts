/**
 * The HTTP client that the built-in programs of `worker` pods share, such as `curl`, `wget` and nginx's `proxy_pass`.
 * It sends requests as the pod: `localhost` means the pod itself, and other pods see its IP as the source address.
 */

import {
  request as httpRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { isIPv4 } from 'node:net';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { defaultServiceNetwork } from '../../../base/service-network.ts';
import { timerDelayMs } from '../../../base/timer-limit.ts';
import { isMapped } from '../../../platform/nodejs/sockets/port-mapping.ts';
import type { Container } from '../../node-pods/container/container.ts';

/** The options of Node.js, which take precedence over those that follow from the target. */
export interface HttpOptions extends RequestOptions {
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Uint8Array | Readable | undefined;
  /** The error message if the connection is idle for `timeout` ms. */
  readonly timeoutMessage?: string;
}

/** A URL, or its parts if they must not be normalized. */
type Target = Pick<URL, 'protocol' | 'hostname' | 'port' | 'pathname' | 'search'>;

export interface Reply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Returns the local address for a connection. To another pod, it is the pod's own address, as if the pod had its own
 * network. To other machines, the system chooses.
 */
export function ownEnd({ address }: Pick<Container, 'address'>, host: string): { readonly localAddress?: string } {
  const areLoopback = [address, host].every(
    (each) =>
      isIPv4(each) &&
      (each.startsWith('127.') ||
        isMapped(each) ||
        (isMapped(address) && each.startsWith(`${defaultServiceNetwork}.`))),
  );
  return areLoopback ? { localAddress: address } : {};
}

/** Sends a request from the pod, and resolves when the response headers have arrived. `localhost` means the pod. */
export function send(container: Container, target: Target, options: HttpOptions): Promise<IncomingMessage> {
  const { body, timeoutMessage = 'timed out', ...overrides } = options;
  return new Promise((resolve, reject) => {
    const host = container.resolve(target.hostname.replace(/^\[|\]$/g, ''));
    const path = `${target.pathname}${target.search}`;
    const port = target.port === '' ? undefined : Number(target.port);
    const open = target.protocol === 'https:' ? httpsRequest : httpRequest;
    const request = open({ host, port, path, agent: false, ...ownEnd(container, host), ...overrides }, resolve);
    request.on('timeout', () => request.destroy(new Error(timeoutMessage)));
    request.on('error', reject);
    if (body instanceof Readable) {
      body.pipe(request);
      // If a server refuses an upload early, it stops reading. The sender may read the response only after it has sent
      // everything, so the rest is read here.
      request.on('close', () => body.unpipe(request).resume());
    } else request.end(body);
  });
}

/**
 * Returns the header Content-Length. Node.js adds it only for some methods, and without it, servers ignore the body.
 */
export function lengthOf(body: HttpOptions['body']): OutgoingHttpHeaders {
  return body === undefined || body instanceof Readable ? {} : { 'Content-Length': Buffer.byteLength(body) };
}

/** Sends a request and resolves with the complete response. `timeoutMs` limits the whole exchange, as in Go. */
export async function ask(
  container: Container,
  url: URL,
  { timeoutMs, ...options }: HttpOptions & { readonly timeoutMs?: number },
): Promise<Reply> {
  const headers = { Host: url.host, ...lengthOf(options.body), ...options.headers };
  const signal = timeoutMs === undefined ? undefined : AbortSignal.timeout(Math.ceil(timerDelayMs(timeoutMs)));
  const response = await send(container, url, { ...options, headers, signal });
  return { status: response.statusCode ?? 0, headers: response.headers, body: await buffer(response) };
}

/** Describes a connection error like Go. */
export function reasonInGo(error: unknown, target: string, network = 'tcp'): string {
  const { code, message } = error as NodeJS.ErrnoException;
  switch (code) {
    case 'ECONNREFUSED':
      return `dial ${network} ${target}: connect: connection refused`;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `dial ${network}: lookup ${target.replace(/:\d+$/, '')}: no such host`;
    case 'EHOSTUNREACH':
      return `dial ${network} ${target}: connect: no route to host`;
    case 'ECONNRESET':
      return `read ${network} ${target}: read: connection reset by peer`;
    default:
      return (error as Error).name === 'AbortError' || (error as Error).name === 'TimeoutError'
        ? 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)'
        : message;
  }
}
