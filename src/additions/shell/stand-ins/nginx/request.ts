/**
 * The state of one request to the nginx stand-in (an `Exchange`), the values of variables such as `$uri` and `$host`,
 * and helpers for `add_header` and the default error pages.
 */
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { AsyncCall } from '../async-tool.ts';
import { clientOf } from '../web-log.ts';
import type { Scope, Server, Settings } from './settings.ts';

export interface Exchange {
  readonly call: AsyncCall;
  readonly settings: Settings;
  readonly server: Server;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly scheme: string;
  readonly port: number;
  /** Writes to the error log. */
  logError(message: string): void;
}

/** Replaces the variables in a string. `path` is the current path, which a rewrite may have changed. */
export function withVariables(text: string, exchange: Exchange, path: string): string {
  return text.replaceAll(/\$(?:\{(\w+)\}|(\w+))/g, (_found, braced?: string, plain?: string) =>
    valueOf(braced ?? plain ?? '', exchange, path),
  );
}

function valueOf(name: string, { call, server, request, scheme, port }: Exchange, path: string): string {
  const { headers, method = '', url = '/' } = request;
  const query = url.split(/\?(.*)/s)[1] ?? '';
  const host = (headers.host ?? server.names[0] ?? '').replace(/:\d+$/, '');
  const client = clientOf(request);
  const forwarded = headers['x-forwarded-for'];
  const values: Readonly<Record<string, string>> = {
    uri: path,
    document_uri: path,
    request_uri: url,
    args: query,
    query_string: query,
    is_args: query === '' ? '' : '?',
    host,
    http_host: headers.host ?? '',
    hostname: call.container.hostname,
    server_name: server.names[0] ?? '',
    server_addr: call.container.address,
    server_port: String(port),
    remote_addr: client,
    remote_port: String(request.socket.remotePort ?? ''),
    request_method: method,
    request: `${method} ${url} HTTP/${request.httpVersion}`,
    scheme,
    server_protocol: `HTTP/${request.httpVersion}`,
    proxy_add_x_forwarded_for: forwarded === undefined ? client : `${String(forwarded)}, ${client}`,
    nginx_version: '',
    pid: '1',
    time_iso8601: new Date().toISOString(),
    msec: String(Date.now() / 1_000),
    document_root: server.scope.root,
  };
  if (Object.hasOwn(values, name)) return values[name] ?? '';
  if (name.startsWith('http_')) return String(headers[name.slice(5).replaceAll('_', '-')] ?? '');
  if (name.startsWith('arg_')) return new URLSearchParams(query).get(name.slice(4)) ?? '';
  return '';
}

/** Adds the headers of a location. An error gets only those with `always`. */
export function addHeaders(exchange: Exchange, { headers }: Scope, path: string, status: number): void {
  for (const { name, value, isAlways } of headers) {
    if (status >= 400 && !isAlways) continue;
    const text = withVariables(value, exchange, path);
    if (text !== '') exchange.response.appendHeader(name, text);
  }
}

/** Returns the page for a status, as nginx writes it. */
export function pageOf(status: number): string {
  const title = `${status} ${STATUS_CODES[status] ?? ''}`;
  const lines = ['<html>', `<head><title>${title}</title></head>`, '<body>', `<center><h1>${title}</h1></center>`];
  return [...lines, '<hr><center>nginx</center>', '</body>', '</html>', ''].join('\r\n');
}
