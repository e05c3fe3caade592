/** The built-in shell's `wget`, and the HTTP helpers that it shares with `curl`, such as following redirects. */
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type { Container } from '../../node-pods/container/container.ts';
import { optionTable, readOptions } from '../interpreter/options.ts';
import { UsageError } from '../interpreter/tool.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';
import { dig } from './dig.ts';
import { type HttpOptions, lengthOf, send } from './http-asking.ts';
import { nameTools } from './name-tools.ts';

export interface Fetch extends HttpOptions {
  readonly url: string;
  readonly timeoutMs: number;
  readonly followsRedirects: boolean;
  /** Addresses by `host:port`. They replace the resolved addresses. */
  readonly addresses?: ReadonlyMap<string, string>;
}

const redirectsMax = 10;

/** Sends a request, and follows redirects. `localhost` means the pod. */
export async function fetchUrl(
  { container }: Pick<AsyncCall, 'container'>,
  asked: Fetch,
  redirects = 0,
): Promise<IncomingMessage> {
  const url = new URL(/^https?:\/\//.test(asked.url) ? asked.url : `http://${asked.url}`);
  const address = asked.addresses?.get(`${url.hostname}:${url.port || (url.protocol === 'https:' ? 443 : 80)}`);
  const response = await sendTo(container, url, asked, address);
  const { location } = response.headers;
  const isRedirect = [301, 302, 303, 307, 308].includes(response.statusCode ?? 0) && location !== undefined;
  if (!isRedirect || !asked.followsRedirects || redirects >= redirectsMax) return response;
  response.resume();
  return fetchUrl({ container }, { ...asked, url: new URL(location, url).href }, redirects + 1);
}

/** `address` replaces the resolved address. */
function sendTo(container: Container, url: URL, asked: Fetch, address?: string): Promise<IncomingMessage> {
  return send(container, url, {
    ...asked,
    ...(address === undefined ? {} : { host: address, servername: url.hostname }),
    headers: { Host: url.host, Accept: '*/*', ...lengthOf(asked.body), ...asked.headers },
    // Parsing is lenient, because servers that are scripted with `echo` and `nc` end lines without a carriage return.
    insecureHTTPParser: true,
    ...(asked.timeoutMs > 0 ? { timeout: asked.timeoutMs, timeoutMessage: 'download timed out' } : {}),
  });
}

/** Describes a connection error like busybox. */
export function reasonOf(error: unknown): string {
  const { code, message, address } = error as NodeJS.ErrnoException & { readonly address?: string };
  if (code === 'ECONNREFUSED') return `can't connect to remote host (${address ?? ''}): Connection refused`;
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'bad address';
  return message;
}

const wgetOptions = optionTable(
  `q,quiet S,server-response c,continue O,output-document= P,directory-prefix= T,timeout= t,tries= U,user-agent= Y,proxy= n v,verbose no-verbose
  spider no-check-certificate post-data= post-file= header= method= body-data= content-on-error`,
);

export const wget: AsyncTool = async (call) => {
  const options = readOptions(call.args, wgetOptions);
  const [url] = options.operands;
  if (url === undefined) throw new UsageError('missing URL');
  const timeoutMs = Number(options.value('T') ?? 0) * 1_000;
  const file = options.value('post-file');
  const given = options.value('post-data') ?? options.value('body-data');
  const body = file === undefined ? given : await call.fs.readText(file);
  const agent = options.value('U');
  const asked = {
    url,
    method: options.value('method') ?? (body === undefined ? 'GET' : 'POST'),
    headers: {
      ...(body === undefined ? {} : { 'Content-Type': 'application/x-www-form-urlencoded' }),
      ...(agent === undefined ? {} : { 'User-Agent': agent }),
      ...headersOf(options.values('header')),
    },
    body,
    timeoutMs,
    followsRedirects: true,
    rejectUnauthorized: !options.has('no-check-certificate'),
  };
  try {
    const response = await fetchUrl(call, asked);
    const status = response.statusCode ?? 0;
    if (options.has('S')) await call.stderr.write(`  ${headOf(response).trimEnd().replaceAll('\r\n', '\n  ')}\n`);
    if (status >= 400 && !options.has('content-on-error')) {
      await call.stderr.write(`wget: server returned error: HTTP/1.1 ${status} ${response.statusMessage ?? ''}\n`);
      return 1;
    }
    if (options.has('spider')) return 0;
    const name =
      options.value('O') ??
      (posix.basename(new URL(/^https?:/.test(url) ? url : `http://${url}`).pathname) || 'index.html');
    const folder = options.value('P');
    const path = folder === undefined || options.has('O') ? name : posix.join(folder, name);
    const writer = name === '-' ? call.stdout : call.create(path);
    for await (const chunk of response) await writer.write(chunk as Uint8Array);
    writer.close();
    return 0;
  } catch (error) {
    await call.stderr.write(`wget: ${reasonOf(error)}\n`);
    return 1;
  }
};

/** Formats the headers of a response, with their names as the server has sent them. */
export function headOf({ statusCode = 0, statusMessage = '', rawHeaders }: IncomingMessage): string {
  const lines = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [`${name}: ${rawHeaders[at + 1] ?? ''}\r\n`] : []));
  return `HTTP/1.1 ${statusCode} ${statusMessage}\r\n${lines.join('')}\r\n`;
}

/** Returns the headers from lines such as `Accept: text/plain`. */
export function headersOf(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    lines.flatMap((line) => {
      const colon = line.indexOf(':');
      return colon > 0 ? [[line.slice(0, colon), line.slice(colon + 1).trim()]] : [];
    }),
  );
}

export const networkTools: Readonly<Record<string, AsyncTool>> = { wget, dig, ...nameTools };
