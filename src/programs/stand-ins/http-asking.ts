/** Functions for HTTP requests of built-in programs. */

import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage, type RequestOptions } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isIPv4 } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { defaultServiceNetwork } from '../../base/service-network.ts';
import { timerDelayMs } from '../../base/timer-limit.ts';
import { isMapped } from '../../platform/nodejs/sockets/port-mapping.ts';
import type { Container } from '../container/container.ts';

export interface Query {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  readonly body?: string | Uint8Array;
  readonly timeoutMs?: number;
  /** Trusted certificate authorities for this request, as PEM. */
  readonly ca?: string;
}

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

/** Returns the target of a request from the pod. `localhost` means the pod. */
export function targetOf(container: Container, url: URL): RequestOptions {
  const host = container.resolve(url.hostname.replace(/^\[|\]$/g, ''));
  return {
    host,
    ...ownEnd(container, host),
    ...(url.port === '' ? {} : { port: Number(url.port) }),
    path: `${url.pathname}${url.search}`,
    agent: false,
  };
}

/** Sends a request and resolves when the headers of the response have arrived. */
function open(container: Container, url: URL, query: Query = {}): Promise<IncomingMessage> {
  const { method = 'GET', headers = {}, body, timeoutMs, ca } = query;
  const isSecure = url.protocol === 'https:';
  return new Promise((resolve, reject) => {
    const request = (isSecure ? httpsRequest : httpRequest)(
      {
        ...targetOf(container, url),
        method,
        headers: { Host: url.host, ...lengthOf(body), ...headers } as Record<string, string>,
        ...(ca === undefined ? {} : { ca }),
        ...(timeoutMs === undefined ? {} : { signal: AbortSignal.timeout(Math.ceil(timerDelayMs(timeoutMs))) }),
      },
      resolve,
    );
    request.on('error', reject);
    request.end(body);
  });
}

/**
 * Returns the header Content-Length. Node.js adds it only for some methods, and without it, servers ignore the body.
 */
export function lengthOf(body: string | Uint8Array | null | undefined): Readonly<Record<string, string>> {
  return body === undefined || body === null ? {} : { 'Content-Length': String(Buffer.byteLength(body)) };
}

/** Sends a request and resolves with the complete response. */
export async function ask(container: Container, url: URL, query?: Query): Promise<Reply> {
  const response = await open(container, url, query);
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
