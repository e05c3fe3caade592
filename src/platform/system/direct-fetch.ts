/**
 * `fetch` that never sends a request for this machine to a proxy. With NODE_USE_ENV_PROXY, that of Node.js does, and
 * the proxy would get the tokens of the cluster.
 */
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';

export interface FetchOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  readonly signal?: AbortSignal | null;
}

const redirectsMax = 20;
const redirects: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const withoutBody: ReadonlySet<number> = new Set([204, 205, 304]);

/** Sends a request and follows redirects. Each request to a loopback address has its own connection. */
export async function directFetch(target: string | URL, options: FetchOptions = {}): Promise<Response> {
  let url = new URL(target);
  let asked = options;
  for (let count = 0; count <= redirectsMax; count += 1) {
    const response = await (isLoopback(url) ? sendDirectly(url, asked) : fetch(url, { ...asked, redirect: 'manual' }));
    const location = response.headers.get('location');
    if (!redirects.has(response.status) || location === null) return response;
    await response.body?.cancel();
    const next = new URL(location, url);
    asked = redirected(asked, response.status, next.origin === url.origin);
    url = next;
  }
  throw new Error(`stopped after ${redirectsMax} redirects`);
}

function isLoopback({ hostname }: URL): boolean {
  return /^(?:127\.\d+\.\d+\.\d+|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\]|(?:.+\.)?localhost\.?)$/.test(hostname);
}

/** Models the Fetch standard, "HTTP-redirect fetch". */
function redirected(asked: FetchOptions, status: number, isSameOrigin: boolean): FetchOptions {
  const { method = 'GET', headers = {}, signal = null } = asked;
  const isGet = status === 303 ? method !== 'HEAD' : status < 303 && method === 'POST';
  const isKept = ([name]: readonly [string, string]): boolean =>
    (isSameOrigin || !/^(?:authorization|cookie)$/i.test(name)) && !(isGet && /^content-/i.test(name));
  return { ...(isGet ? { signal } : asked), headers: Object.fromEntries(Object.entries(headers).filter(isKept)) };
}

async function sendDirectly(url: URL, { method = 'GET', headers, body, signal }: FetchOptions): Promise<Response> {
  const request = url.protocol === 'https:' ? (await import('node:https')).request : httpRequest;
  const reply = await new Promise<IncomingMessage>((resolve, reject) => {
    // The global agent is the one that uses the proxy.
    const sent = request(url, { method, headers, agent: false, signal: signal ?? undefined }, resolve);
    sent.on('error', (error) => reject(signal?.aborted === true ? signal.reason : error));
    sent.end(body);
  });
  const { statusCode: status = 500, headersDistinct } = reply;
  const all = Object.entries(headersDistinct).map(([name, values = []]): [string, string] => [name, values.join(', ')]);
  const isEmpty = method === 'HEAD' || withoutBody.has(status);
  if (isEmpty) reply.resume();
  return new Response(isEmpty ? null : (Readable.toWeb(reply) as ReadableStream), { status, headers: all });
}
