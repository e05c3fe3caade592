/**
 * `agnhost netexec`: an HTTP and UDP server that returns information about itself and runs commands. Models
 * test/images/agnhost/netexec.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { goDuration, parseGoDuration } from '../../../../base/go-duration.ts';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { type Handler, respond, serve, serveUntilEnd } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { addressOf, command, endingLater, identityOf, redirectTo, refuse, route } from './command.ts';
import { int, text } from './flags.ts';
import { formatTime, goJson, parseInteger, quoted } from './go.ts';
import { dial } from './netexec-dial.ts';
import { serveDatagrams } from './netexec-udp.ts';
import { runShell, upload } from './netexec-work.ts';

const flags = {
  'http-port': int(8_080, 'Port of the server for HTTP'),
  'udp-port': int(8_081, 'Port of the server for UDP; -1 for none'),
  'sctp-port': int(-1, 'Port of a server for SCTP, which there is not here'),
  'udp-listen-addresses': text(
    '',
    'Addresses at which the server for UDP listens, with commas; here it is the address of the pod',
  ),
  'tls-cert-file': text('', 'File of a certificate: the server speaks HTTPS then'),
  'tls-private-key-file': text('', 'File of the key of that certificate'),
  'http-override': text('', 'Answer every request as if it asked for this path'),
  'delay-shutdown': int(0, 'Seconds to go on after SIGTERM'),
};

/** The state that all handlers share. */
interface Server {
  readonly call: AsyncCall;
  readonly log: Log;
  /** True if the UDP server is running. */
  isReady: boolean;
  /** True after the request to stop. */
  isEnding: boolean;
  /** Ends the program. */
  exit(code: number): void;
}

export const netexec = command({
  summary: 'Serves HTTP and UDP and does what it is asked there',
  flags,
  async run(call, values, log) {
    if (values['sctp-port'] !== -1)
      throw new Error('there is no SCTP under the runtime "worker": leave out --sctp-port');
    const { promise: exited, resolve: exit } = Promise.withResolvers<number>();
    const server: Server = { call, log, isReady: false, isEnding: false, exit };
    const certificate = values['tls-cert-file'];
    const identity =
      certificate === '' ? undefined : await identityOf(call, certificate, values['tls-private-key-file']);
    const port = values['http-port'];
    const http = await serve(call.container, port, handlerOf(server, values['http-override']), identity);
    log.print(`Started HTTP server on port ${port}`);
    const udpPort = values['udp-port'];
    const datagrams = udpPort === -1 ? [] : [await serveDatagrams(call, udpPort, log)];
    server.isReady = datagrams.length > 0;
    void call.askedToEnd().then(() => (server.isEnding = true));
    const seconds = values['delay-shutdown'];
    const later = endingLater(call, seconds, () => log.print(`Sleeping ${seconds} seconds before terminating...`));
    return serveUntilEnd(later, [http, ...datagrams], exited);
  },
});

function handlerOf(server: Server, override: string): Handler {
  const handler = route(routesOf(server));
  if (override === '') return handler;
  const url = new URL(override, 'http://pod');
  return (request, _url, response) => handler(request, url, response);
}

function routesOf(server: Server): Readonly<Record<string, Handler>> {
  const { call, log } = server;
  const { container } = call;
  const logged =
    (line: (url: URL) => string, handler: Handler): Handler =>
    (request, url, response) => {
      log.print(line(url));
      return handler(request, url, response);
    };
  const plain = (path: string, body: (request: IncomingMessage) => string): Handler =>
    logged(
      () => `GET ${path}`,
      (request, _url, response) => respond(response, 200, body(request)),
    );
  return {
    '/': plain('/', () => `NOW: ${formatTime(new Date())}`),
    '/clientip': plain('/clientip', ({ socket }) => addressOf(socket)),
    '/serverport': plain('/serverport', ({ socket }) => String(socket.localPort ?? '')),
    '/hostname': plain('/hostname', () => container.hostname),
    '/hostName': plain('/hostName', () => container.hostname),
    '/healthz': logged(
      () => 'GET /healthz',
      (_request, _url, response) => void response.writeHead(server.isReady ? 200 : 412).end(),
    ),
    '/readyz': logged(
      () => 'GET /readyz',
      (_request, _url, response) =>
        server.isEnding
          ? respond(response, 503, 'shutting down')
          : respond(response, server.isReady ? 200 : 412, server.isReady ? 'ok' : ''),
    ),
    '/echo': logged(
      ({ searchParams }) => `GET /echo?msg=${searchParams.get('msg') ?? ''}&code=${searchParams.get('code') ?? ''}`,
      echo,
    ),
    '/header': logged(
      ({ searchParams }) => `GET /header${searchParams.has('key') ? `?key=${searchParams.get('key')}` : ''}`,
      header,
    ),
    '/envvar': logged(
      ({ searchParams }) => `GET /envvar?var=${searchParams.get('var') ?? ''}`,
      (_request, url, response) => variable(call, url, response),
    ),
    '/redirect': logged(({ search }) => `GET /redirect${search}`, redirect),
    '/dial': logged(
      ({ search }) => `GET /dial${search}`,
      (_request, url, response) => dial(container, url, response),
    ),
    '/shell': logged(
      ({ search }) => `GET /shell${search}`,
      (_request, url, response) => runShell(call, url, response),
    ),
    '/upload': logged(
      () => 'GET /upload',
      (request, _url, response) => upload(call, request, response),
    ),
    '/shutdown': logged(
      () => 'GET /shutdown',
      () => server.exit(0),
    ),
    '/exit': logged(
      ({ search }) => `GET /exit${search}`,
      (_request, url, response) => exitLater(server, url, response),
    ),
  };
}

function echo(_request: IncomingMessage, { searchParams }: URL, response: ServerResponse): void {
  const given = searchParams.get('code') ?? '';
  const code = given === '' ? 200 : parseInteger(given);
  if (code === null)
    return respond(response, 200, `argument 'code' must be an integer or empty, got ${quoted(given)}\n`);
  if (code < 200 || code > 999) return refuse(response, 500, `invalid WriteHeader code ${code}`);
  return respond(response, code, searchParams.get('msg') ?? '');
}

/** Responds with one header or with all headers. */
function header({ headersDistinct }: IncomingMessage, { searchParams }: URL, response: ServerResponse): void {
  const key = searchParams.get('key') ?? '';
  if (key !== '') return respond(response, 200, headersDistinct[key.toLowerCase()]?.[0] ?? '');
  return respond(response, 200, goJson(canonicalHeaders(headersDistinct)));
}

/** Returns the headers with names in the format of Go, such as `User-Agent`, without the host. */
export function canonicalHeaders(headers: NodeJS.Dict<string[]>): Record<string, readonly string[]> {
  const named = Object.entries(headers)
    .filter(([name]) => name !== 'host')
    .map(([name, values]) => [name.replaceAll(/(^|-)([a-z])/g, (found) => found.toUpperCase()), values ?? []] as const);
  return Object.fromEntries(named);
}

function variable({ env }: AsyncCall, { searchParams }: URL, response: ServerResponse): void {
  const name = searchParams.get('var') ?? '';
  if (name === '') return refuse(response, 400, 'var parameter is required');
  const value = Object.hasOwn(env, name) ? env[name] : undefined;
  return value === undefined ? refuse(response, 500, `${name} is not set`) : respond(response, 200, value);
}

function redirect(request: IncomingMessage, { searchParams }: URL, response: ServerResponse): void {
  const given = searchParams.get('code') ?? '';
  const code = given === '' ? 302 : parseInteger(given);
  if (code === null)
    return respond(response, 200, `argument 'code' must be an integer or empty, got ${quoted(given)}\n`);
  const location = searchParams.get('location') ?? '';
  const isWhole = /^([a-z][a-z0-9+.-]*:|\/)/i.test(location);
  return redirectTo(request, response, isWhole ? location : `/${location}`, code);
}

async function exitLater({ log, exit }: Server, { searchParams }: URL, response: ServerResponse): Promise<void> {
  const given = (name: string): string => searchParams.get(name) ?? '';
  const [timeoutMs, waitMs] = [given('timeout'), given('wait')].map((each) =>
    each === '' ? 0 : parseGoDuration(each),
  );
  const code = given('code') === '' ? 0 : parseInteger(given('code'));
  const rejectParameter = (name: string, wanted: string): void =>
    respond(response, 200, `argument '${name}' must be ${wanted} or empty, got ${quoted(given(name))}\n`);
  if (typeof timeoutMs !== 'number') return rejectParameter('timeout', 'a valid golang duration');
  if (typeof waitMs !== 'number') return rejectParameter('wait', 'a valid golang duration');
  if (code === null) return rejectParameter('code', 'an integer [0-127]');
  const wait = goDuration(waitMs);
  const timeout = goDuration(timeoutMs);
  log.print(
    `Will begin shutdown in ${wait}, allowing ${timeout} for connections to close, then will exit with ${code}`,
  );
  await delay(waitMs);
  // If there is a timeout for connections, the client gets a response before the program ends.
  if (timeoutMs > 0) await new Promise((resolve) => response.end(resolve));
  exit(code & 0xff);
}
