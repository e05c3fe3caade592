/**
 * Handles one request in the nginx stand-in. It finds the `location`, and applies its `rewrite`, `return`,
 * `proxy_pass`, `try_files` and `error_page` directives, or serves a static file.
 */
import { posix } from 'node:path';
import { contentTypes, escaped, type Found, findFile, listFolder, sendFile } from '../static-files.ts';
import { proxy } from './proxy.ts';
import { addHeaders, type Exchange, pageOf, withVariables } from './request.ts';
import { findLocation, type Location, type Rewrite, type Scope } from './settings.ts';

/** How often rewrites, error pages and `try_files` can lead from one location to another. */
const hopsMax = 10;

interface Step {
  readonly path: string;
  readonly hops: number;
  /** The status of an error page that replaces the original response. */
  readonly status: number | null;
}

/** Responds to a request for a path. */
export async function respond(exchange: Exchange, path: string): Promise<void> {
  const { server } = exchange;
  const first = rewritten(server.scope.rewrites, path);
  if (first.isFinal) return redirect(exchange, first.status, first.path);
  if (server.scope.fixedResponse !== null) return say(exchange, server.scope, path, server.scope.fixedResponse);
  return follow(exchange, { path: first.path, hops: 0, status: null });
}

async function follow(exchange: Exchange, step: Step): Promise<void> {
  const { server } = exchange;
  const { path, hops } = step;
  if (hops > hopsMax) {
    exchange.logError(`rewrite or internal redirection cycle while processing "${path}"`);
    return end(exchange, server.scope, path, 500);
  }
  const location = path.startsWith('@')
    ? server.locations.find((each) => each.path === path)
    : findLocation(server.locations, path);
  const scope = location?.scope ?? { ...server.scope, fixedResponse: null };
  const next = rewritten(scope.rewrites, path);
  if (next.isFinal) return redirect(exchange, next.status, next.path);
  if (next.path !== path && !next.stays) return follow(exchange, { ...step, path: next.path, hops: hops + 1 });
  if (scope.fixedResponse !== null) return say(exchange, scope, path, scope.fixedResponse);
  if (scope.proxyPass !== null)
    return proxy(exchange, scope, location, next.path, (status) => fail(exchange, scope, step, status));
  return sendFiles(exchange, scope, location, { ...step, path: next.path });
}

interface Rewritten {
  readonly path: string;
  /** True if the client is redirected. */
  readonly isFinal: boolean;
  readonly status: number;
  /** True if the location does not change after the rewrite. */
  readonly stays: boolean;
}

function rewritten(rewrites: readonly Rewrite[], path: string): Rewritten {
  let current = path;
  for (const { pattern, replacement, flag } of rewrites) {
    const match = pattern.exec(current);
    if (match === null) continue;
    current = replacement.replaceAll(/\$(\d)/g, (_found, index: string) => match[Number(index)] ?? '');
    const isFinal = flag === 'redirect' || flag === 'permanent' || /^https?:/.test(current);
    if (isFinal) return { path: current, isFinal, status: flag === 'permanent' ? 301 : 302, stays: false };
    if (flag === 'last' || flag === 'break') return { path: current, isFinal, status: 0, stays: flag === 'break' };
  }
  return { path: current, isFinal: false, status: 0, stays: false };
}

function redirect(exchange: Exchange, status: number, target: string): void {
  exchange.response.setHeader('Location', target);
  end(exchange, exchange.server.scope, target, status);
}

/** Sends the response of a `return` directive: a string or a redirect. */
function say(
  exchange: Exchange,
  scope: Scope,
  path: string,
  [status, given]: readonly [number, string],
): Promise<void> {
  const text = withVariables(given, exchange, path);
  const isElsewhere = [301, 302, 303, 307, 308].includes(status);
  if (isElsewhere) exchange.response.setHeader('Location', text.startsWith('/') ? `${baseOf(exchange)}${text}` : text);
  if (isElsewhere || text === '') return fail(exchange, scope, { path, hops: 0, status: null }, status);
  addHeaders(exchange, scope, path, status);
  if (!exchange.response.hasHeader('Content-Type'))
    exchange.response.setHeader('Content-Type', contentTypes[posix.extname(path)] ?? scope.defaultType);
  exchange.response.setHeader('Content-Length', Buffer.byteLength(text));
  exchange.response.writeHead(status).end(text);
  return Promise.resolve();
}

function baseOf({ scheme, request, server }: Exchange): string {
  return `${scheme}://${request.headers.host ?? server.names[0] ?? 'localhost'}`;
}

/** Sends an error, with the configured page for its status or with that of nginx. */
async function fail(exchange: Exchange, scope: Scope, step: Step, status: number): Promise<void> {
  const page = scope.errorPages.get(status);
  if (page === undefined || step.status !== null) return end(exchange, scope, step.path, step.status ?? status);
  if (/^https?:/.test(page)) return redirect(exchange, 302, page);
  return follow(exchange, { path: page, hops: step.hops + 1, status });
}

function end(exchange: Exchange, scope: Scope, path: string, status: number): void {
  const { response, request } = exchange;
  addHeaders(exchange, scope, path, status);
  const isEmpty = status < 300 || status === 304;
  const page = isEmpty ? '' : pageOf(status);
  if (!isEmpty) response.setHeader('Content-Type', 'text/html');
  response.setHeader('Content-Length', Buffer.byteLength(page));
  response.writeHead(status).end(request.method === 'HEAD' ? '' : page);
}

async function sendFiles(exchange: Exchange, scope: Scope, location: Location | undefined, step: Step): Promise<void> {
  const { request, call } = exchange;
  const { fs } = call.container;
  if (!['GET', 'HEAD'].includes(request.method ?? '') && step.status === null) return fail(exchange, scope, step, 405);
  const find = (path: string): Promise<Found> => {
    const inFolder = scope.alias === null ? path : path.slice((location?.path ?? '').length);
    return findFile(fs, withVariables(scope.alias ?? scope.root, exchange, path), inFolder, scope.index);
  };
  for (const [at, given] of (scope.tryFiles ?? []).entries()) {
    const path = withVariables(given, exchange, step.path);
    const isLast = at === (scope.tryFiles?.length ?? 0) - 1;
    if (isLast)
      return given.startsWith('=')
        ? fail(exchange, scope, step, Number(given.slice(1)))
        : follow(exchange, { ...step, path: path.split('?')[0] ?? path, hops: step.hops + 1 });
    const found = await find(path);
    const fits = path.endsWith('/') ? found.type !== 'missing' : found.type === 'file';
    if (fits) return sendFound(exchange, scope, { ...step, path }, found);
  }
  return sendFound(exchange, scope, step, await find(step.path));
}

async function sendFound(exchange: Exchange, scope: Scope, step: Step, found: Found): Promise<void> {
  const { request, response, call } = exchange;
  const { fs } = call.container;
  switch (found.type) {
    case 'missing':
      exchange.logError(`open() "${found.path}" failed (2: No such file or directory)`);
      return fail(exchange, scope, step, 404);
    case 'unfinished':
      return redirect(exchange, 301, `${baseOf(exchange)}${step.path}/`);
    case 'folder': {
      if (scope.lists) return list(exchange, scope, step.path, await listFolder(fs, found.path));
      exchange.logError(`directory index of "${found.path}" is forbidden`);
      return fail(exchange, scope, step, 403);
    }
    case 'file': {
      const status = step.status ?? 200;
      addHeaders(exchange, scope, step.path, status);
      response.setHeader('Content-Type', contentTypes[posix.extname(found.path).toLowerCase()] ?? scope.defaultType);
      if (status === 200) return void (await sendFile(fs, found, request, response));
      const page = await fs.readFile(found.path);
      response.setHeader('Content-Length', page.length);
      response.writeHead(status).end(request.method === 'HEAD' ? '' : page);
    }
  }
}

function list(exchange: Exchange, scope: Scope, path: string, names: readonly string[]): void {
  const links = ['../', ...names].map((name) => `<a href="${encodeURI(name)}">${escaped(name)}</a>\r\n`).join('');
  const title = `Index of ${escaped(path)}`;
  const page = `<html>\r\n<head><title>${title}</title></head>\r\n<body>\r\n<h1>${title}</h1><hr><pre>${links}</pre><hr></body>\r\n</html>\r\n`;
  addHeaders(exchange, scope, path, 200);
  exchange.response
    .writeHead(200, { 'Content-Type': 'text/html', 'Content-Length': Buffer.byteLength(page) })
    .end(page);
}
