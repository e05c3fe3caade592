/**
 * HTTP probes and lifecycle hooks. Both follow redirects, but only to the same host.
 * Models kubernetes pkg/probe/http/http.go and pkg/kubelet/lifecycle/handlers.go runHTTPHandler.
 */
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { ProbeAction } from '../../../kubernetes/ports/programs-port.ts';
import { Deadline } from '../../../platform/io/http/deadline.ts';

export interface ProbeVerdict {
  readonly isSuccessful: boolean;
  /** The reason for a failure. After a success, a warning or an empty string. */
  readonly message: string;
}

type HttpAction = Extract<ProbeAction, { type: 'http' }>;

interface Target {
  readonly isTls: boolean;
  readonly host: string;
  readonly port: number;
  /** The path with its query, as it is sent. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The maximum number of requests, including redirects. */
const requestsMax = 10;
/** How much of a response is included in messages. */
const bodyBytesMax = 10 * 1024;
const redirects: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** Runs a probe or hook at `host` within `timeoutMs`. Never rejects. */
export async function probeHttp(action: HttpAction, host: string, timeoutMs: number): Promise<ProbeVerdict> {
  const { port, path, isTls, headers, isHook = false } = action;
  const agent = `${isHook ? 'kube-lifecycle' : 'kube-probe'}/1.36`;
  const sent = Object.fromEntries(headers.map(({ name, value }) => [name, value]));
  const first: Target = {
    isTls,
    host,
    port,
    path: path.startsWith('/') ? path : `/${path}`,
    headers: { 'User-Agent': agent, Accept: '*/*', ...sent },
  };
  const controller = new AbortController();
  const { signal } = controller;
  const deadline = new Deadline(timeoutMs, () => controller.abort());
  try {
    const response = await follow(first, signal).catch((error: unknown) => {
      // If the server does not support TLS, the hook is repeated without it.
      if (isHook && isTls && isNoTls(error)) return follow(withoutTls(first), signal);
      throw error;
    });
    if (!isHook) return await verdictOf(response);
    response.destroy();
    return { isSuccessful: true, message: '' };
  } catch (error) {
    return { isSuccessful: false, message: `Get "${urlOf(first)}": ${described(error as Error, first)}` };
  } finally {
    deadline.cancel();
  }
}

/** Follows redirects to the same host and resolves with the last response. */
async function follow(first: Target, signal: AbortSignal): Promise<IncomingMessage> {
  let target = first;
  for (let requests = 1; ; requests += 1) {
    const response = await ask(target, signal);
    const next = redirectOf(response, target, first.host);
    if (next === null) return response;
    response.destroy();
    if (requests === requestsMax) throw new Error(`stopped after ${requestsMax} redirects`);
    target = next;
  }
}

function ask({ isTls, ...target }: Target, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = (isTls ? httpsRequest : httpRequest)(
      {
        ...target,
        agent: false,
        rejectUnauthorized: false,
        // As in Go, headers can end without a carriage return. Scripts with `echo` and `nc` write such responses.
        insecureHTTPParser: true,
        signal,
      },
      (response) => resolve(response.on('error', () => {})),
    );
    request.on('error', reject);
    request.end();
  });
}

/** Returns the target of a redirect. Returns null for other responses, and for redirects to another host. */
function redirectOf({ statusCode = 0, headers }: IncomingMessage, from: Target, host: string): Target | null {
  const { location } = headers;
  if (!redirects.has(statusCode) || location === undefined) return null;
  const url = new URL(location, urlOf(from));
  if (url.hostname !== new URL(urlOf({ ...from, host })).hostname) return null;
  const isTls = url.protocol === 'https:';
  // If the redirect is relative, the host header of the probe is kept.
  const isRelative = !/^([a-z][a-z0-9+.-]*:)?\/\//i.test(location);
  const kept = Object.entries(from.headers).filter(([name]) => isRelative || name.toLowerCase() !== 'host');
  const port = url.port === '' ? (isTls ? 443 : 80) : Number(url.port);
  return { isTls, host, port, path: `${url.pathname}${url.search}`, headers: Object.fromEntries(kept) };
}

async function verdictOf(response: IncomingMessage): Promise<ProbeVerdict> {
  const { statusCode: status = 0 } = response;
  if (status >= 300 && status < 400) {
    return { isSuccessful: true, message: `Probe terminated redirects, Response body: ${await beginningOf(response)}` };
  }
  response.destroy();
  const isSuccessful = status >= 200 && status < 300;
  return { isSuccessful, message: isSuccessful ? '' : `HTTP probe failed with statuscode: ${status}` };
}

async function beginningOf(response: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of response) {
    parts.push(part as Buffer);
    bytes += (part as Buffer).length;
    if (bytes >= bodyBytesMax) break;
  }
  return Buffer.concat(parts).subarray(0, bodyBytesMax).toString();
}

function withoutTls({ headers, ...target }: Target): Target {
  const kept = Object.entries(headers).filter(([name]) => name.toLowerCase() !== 'authorization');
  return { ...target, headers: Object.fromEntries(kept), isTls: false };
}

function isNoTls(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException;
  return code === 'EPROTO' || code === 'ERR_SSL_WRONG_VERSION_NUMBER';
}

function urlOf({ isTls, host, port, path }: Target): string {
  return `${isTls ? 'https' : 'http'}://${host.includes(':') ? `[${host}]` : host}:${port}${path}`;
}

function described({ name, message, ...error }: Error, { host, port }: Target): string {
  if (name === 'AbortError') return 'context deadline exceeded';
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ECONNREFUSED' ? `dial tcp ${host}:${port}: connect: connection refused` : message;
}
