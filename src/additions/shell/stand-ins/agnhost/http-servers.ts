/**
 * Small HTTP servers of agnhost. Models test/images/agnhost: test-webserver, liveness, http-echo, fake-gitserver,
 * h2c-server.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { goDuration } from '../../../../base/go-duration.ts';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { type Handler, respond, serve, serveUntilEnd } from '../http-serving.ts';
import { selfSigned } from '../self-signed.ts';
import { escaped, findFile, listFolder, pathOf, sendFile } from '../static-files.ts';
import { addressOf, command, redirectTo, refuse, route } from './command.ts';
import { int } from './flags.ts';
import { goJson, parseInteger, quoted } from './go.ts';
import { canonicalHeaders } from './netexec.ts';

const aliveMs = 10_000;
const blockBytes = 1_024;

export const fakeGitServer = command({
  summary: 'Answers as if it were a server of git',
  flags: {},
  async run(call) {
    const server = await serve(call.container, 8_000, (_request, _url, response) =>
      respond(response, 200, 'I am a fake git server'),
    );
    return serveUntilEnd(call, [server]);
  },
});

export const testWebserver = command({
  summary: 'Serves the files of its container',
  flags: { port: int(80, 'Port') },
  async run(call, { port }) {
    await writeIdentity(call);
    const server = await serve(call.container, port, (request, url, response) => sendAny(call, request, url, response));
    return serveUntilEnd(call, [server]);
  },
});

/** Writes the certificate and the key that the image has in its root. Probes request them. */
async function writeIdentity({ container }: AsyncCall): Promise<void> {
  const { cert, key } = selfSigned(container);
  // The root can be read-only.
  await container.fs.writeFile('/localhost.crt', cert).catch(() => {});
  await container.fs.writeFile('/localhost.key', key).catch(() => {});
}

async function sendAny(
  { container }: AsyncCall,
  request: IncomingMessage,
  url: URL,
  response: ServerResponse,
): Promise<void> {
  response.setHeader('Cache-Control', 'private');
  response.setHeader('Access-Control-Allow-Origin', '*');
  response.setHeader('Access-Control-Allow-Credentials', 'true');
  response.setHeader('Access-Control-Allow-Methods', 'GET, POST, OPTIONS');
  const { fs } = container;
  const found = await findFile(fs, '/', pathOf(url), ['index.html']);
  if (found.type === 'missing') return refuse(response, 404, '404 page not found');
  if (found.type === 'unfinished') return void response.writeHead(301, { Location: `${url.pathname}/` }).end();
  if (found.type === 'folder') {
    const lines = (await listFolder(fs, found.path)).map(
      (name) => `<a href="${encodeURI(name)}">${escaped(name)}</a>\n`,
    );
    return respond(
      response,
      200,
      `<!doctype html>\n<meta name="viewport" content="width=device-width">\n<pre>\n${lines.join('')}</pre>\n`,
      'text/html; charset=utf-8',
    );
  }
  await sendFile(fs, found, request, response);
}

export const httpEcho = command({
  summary: 'Answers each request with what it was, as JSON',
  flags: { port: int(8_080, 'Port') },
  async run(call, { port }, log) {
    const namespace = call.env['NAMESPACE'] ?? '';
    const pod = call.env['POD_NAME'] ?? '';
    const server = await serve(call.container, port, (request, _url, response) => {
      const { url: path = '', method = '', httpVersion, headers, headersDistinct, socket } = request;
      log.print(`Echoing back request made to ${path} to client (${addressOf(socket)})`);
      const seen = {
        path,
        host: headers.host ?? '',
        method,
        proto: `HTTP/${httpVersion}`,
        headers: canonicalHeaders(headersDistinct),
        httpPort: String(port),
        namespace,
        pod,
      };
      response.setHeader('X-Content-Type-Options', 'nosniff');
      respond(response, 200, goJson(seen, ' '), 'application/json');
    });
    log.print(`Serving on port ${port}.`);
    return serveUntilEnd(call, [server]);
  },
});

export const h2cServer = command({
  summary: 'Speaks HTTP/2 without encryption',
  flags: { port: int(80, 'Port') },
  async run(call, { port }, log) {
    const server = createHttp2Server((_request, response) => {
      response.writeHead(200, { 'Content-Type': 'text/plain' });
      response.end('ok');
    });
    await call.container.listen(server, port);
    log.print(`Serving h2c on port ${port}.`);
    return serveUntilEnd(call, [server]);
  },
});

export const liveness = command({
  summary: 'Is well for ten seconds, then no longer',
  flags: {},
  async run(call) {
    const startedMs = performance.now();
    const age = (): number => performance.now() - startedMs;
    const server = await serve(
      call.container,
      8_080,
      route({
        '/started': (_request, _url, response) => respond(response, 200, goDuration(age())),
        '/healthz': (_request, _url, response) =>
          age() > aliveMs ? respond(response, 500, `error: ${age() / 1_000}`) : respond(response, 200, 'ok'),
        '/redirect': (request, { searchParams }, response) =>
          redirectTo(request, response, encodeURI(decodeURI(searchParams.get('loc') ?? '/'))),
        '/disconnect-headers': ({ socket }) => void socket.destroy(),
        '/sleep-headers': withParameters(async ({ code, time, size }, response) => {
          await delay(time * 1_000);
          response.writeHead(code).write(`Slept for ${time} secs\n`);
          await writeBlocks(response, size, 0);
          response.end();
        }),
        '/sleep-body': withParameters(async ({ code, time, size, interval }, response) => {
          response.writeHead(code);
          await writeBlocks(response, size, interval);
          response.write(`Sleeping for ${time} secs\n`);
          await delay(time * 1_000);
          response.end(`Slept for ${time} secs\n`);
        }),
        '/disconnect-body': withParameters(async ({ code, size }, response) => {
          response.writeHead(code);
          await writeBlocks(response, size, 0);
          response.write('Disconnecting\n', () => response.destroy());
        }),
        '/slow-response': withParameters(async ({ code, size, interval }, response) => {
          response.writeHead(code);
          await writeBlocks(response, size, interval);
          response.end();
        }),
      }),
    );
    return serveUntilEnd(call, [server]);
  },
});

interface Parameters {
  readonly code: number;
  readonly time: number;
  readonly size: number;
  readonly interval: number;
}

const parameterNames = ['code', 'time', 'size', 'interval'] as const;

/** Returns a handler that reads the numeric parameters for a simulated failure. */
function withParameters(work: (parameters: Parameters, response: ServerResponse) => Promise<void>): Handler {
  return (_request, { searchParams }, response) => {
    const values: Record<keyof Parameters, number> = { code: 500, time: 0, size: 0, interval: 0 };
    for (const name of parameterNames) {
      const given = searchParams.get(name) ?? '';
      const value = given === '' ? values[name] : parseInteger(given);
      if (typeof value !== 'number')
        return refuse(
          response,
          400,
          `parameter '${name}' is invalid: strconv.Atoi: parsing ${quoted(given)}: invalid syntax`,
        );
      values[name] = value;
    }
    return work(values, response);
  };
}

/** Writes blocks of random data, with a pause in seconds before each. */
async function writeBlocks(response: ServerResponse, blocks: number, pause: number): Promise<void> {
  for (let count = 0; count < blocks && !response.destroyed; count += 1) {
    if (pause > 0) await delay(pause * 1_000);
    const hasRoom = response.write(randomBytes(blockBytes / 2).toString('hex'));
    if (!hasRoom) await Promise.race([once(response, 'drain'), once(response, 'close')]);
  }
}
