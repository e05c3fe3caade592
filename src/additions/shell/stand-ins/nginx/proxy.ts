/** Implements `proxy_pass` for the nginx stand-in: forwards a request to a host, or round robin to an `upstream`. */
import type { IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { send } from '../http-asking.ts';
import { addHeaders, type Exchange, withVariables } from './request.ts';
import type { Location, Scope } from './settings.ts';

const connectMs = 60_000;
/** Headers that only apply to a single connection. */
const ofConnection: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
  'server',
  'date',
]);

/** How often each group of servers was used, for round robin. */
const turns = new Map<string, number>();

/** Forwards a request. `fail` is called if no server accepts it. */
export async function proxy(
  exchange: Exchange,
  scope: Scope,
  location: Location | undefined,
  path: string,
  fail: (status: number) => Promise<void>,
): Promise<void> {
  const { response } = exchange;
  const given = withVariables(scope.proxyPass ?? '', exchange, path);
  const [, protocol = 'http', host = '', rest = ''] = /^(https?):\/\/([^/]+)(.*)$/s.exec(given) ?? [];
  const query = (exchange.request.url ?? '').split(/(\?.*)/s)[1] ?? '';
  // If the target has a path, it replaces the prefix of the location.
  const target = rest === '' ? path : `${rest}${path.slice((location?.path ?? '').length)}`;
  try {
    const reply = await ask(exchange, scope, { protocol, host, path: `${encodeURI(target)}${query}` });
    for (const [name, value] of Object.entries(reply.headers)) {
      if (value !== undefined && !ofConnection.has(name)) response.setHeader(name, value);
    }
    const status = reply.statusCode ?? 502;
    addHeaders(exchange, scope, path, status);
    response.writeHead(status);
    await pipeline(reply, response);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason = code === 'ECONNREFUSED' ? 'connect() failed (111: Connection refused)' : message;
    exchange.logError(`${reason} while connecting to upstream, upstream: "${given}"`);
    if (response.headersSent) response.destroy();
    else await fail(message === 'timed out' ? 504 : 502);
  }
}

interface Target {
  readonly protocol: string;
  readonly host: string;
  readonly path: string;
}

function ask(exchange: Exchange, scope: Scope, { protocol, host, path }: Target): Promise<IncomingMessage> {
  const { call, request, settings } = exchange;
  const group = settings.upstreams.get(host);
  const turn = turns.get(host) ?? 0;
  if (group !== undefined) turns.set(host, turn + 1);
  const address = group?.[turn % group.length] ?? host;
  const [, hostname = address, port = ''] = /^(.*?)(?::(\d+))?$/.exec(address) ?? [];
  const own = scope.proxyHeaders.map(
    ([header, value]) => [header.toLowerCase(), withVariables(value, exchange, path)] as const,
  );
  const headers = { ...request.headers, host, connection: 'close', ...Object.fromEntries(own) };
  const target = { protocol: `${protocol}:`, hostname, port, pathname: path, search: '' };
  return send(call.container, target, {
    method: request.method,
    headers: Object.fromEntries(Object.entries(headers).filter(([, value]) => value !== '' && value !== undefined)),
    body: request,
    timeout: connectMs,
    rejectUnauthorized: false,
  });
}
