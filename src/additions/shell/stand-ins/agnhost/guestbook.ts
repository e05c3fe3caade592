/**
 * `agnhost guestbook`: an application with a primary and replicas that copy its data. Models
 * test/images/agnhost/guestbook.
 */

import { joinHostPort } from '../../../../base/host-port.ts';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { ask } from '../http-asking.ts';
import { type Handler, respond, serve, serveUntilEnd } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { command, refuse, route } from './command.ts';
import { text } from './flags.ts';
import { goJson } from './go.ts';

const responseMs = 5_000;
const registerMs = 15_000;
const pauseMs = 1_000;

interface Book {
  readonly call: AsyncCall;
  readonly log: Log;
  readonly backendPort: string;
  readonly replicas: string[];
  entries: Map<string, string>;
}

export const guestbook = command({
  summary: 'Serves an application that keeps entries in a primary and its replicas',
  flags: {
    'http-port': text('80', 'Port'),
    'backend-port': text('6379', 'Port at which primary and replicas are asked'),
    replicaof: text('', 'The host of the primary: this one is its replica'),
  },
  async run(call, { 'http-port': port, 'backend-port': backendPort, replicaof }, log) {
    const book: Book = { call, log, backendPort, replicas: [], entries: new Map() };
    const server = await serve(call.container, Number(port), handlerOf(book));
    const failed = replicaof === '' ? new Promise<number>(() => {}) : register(book, replicaof);
    return serveUntilEnd(call, [server], failed);
  },
});

/** Registers a replica. Resolves with an exit code only if no primary can be found. */
async function register(book: Book, primary: string): Promise<number> {
  const { call, log, backendPort } = book;
  const endMs = performance.now() + registerMs;
  while (performance.now() < endMs) {
    try {
      log.print(`Registering to primary: ${primary}:${backendPort}`);
      const said = await tell(book, primary, `register?host=${call.container.address}`);
      const { data } = JSON.parse(said) as { readonly data: Readonly<Record<string, string>> };
      book.entries = new Map(Object.entries(data));
      log.print(`Registered to node: ${primary}`);
      return await new Promise(() => {});
    } catch (error) {
      log.print(`encountered error while registering to primary: ${(error as Error).message}. Retrying in 1s.`);
      await delay(pauseMs, { signal: call.over });
    }
  }
  log.print('Timed out while registering to primary.');
  return 1;
}

async function tell({ call, backendPort }: Book, host: string, request: string): Promise<string> {
  const url = new URL(`http://${joinHostPort(host, backendPort)}/${request}`);
  return (await ask(call.container, url, { timeoutMs: responseMs })).body.toString('utf8');
}

function handlerOf(book: Book): Handler {
  const { log, replicas } = book;
  return route({
    '/register': (_request, { searchParams }, response) => {
      const host = searchParams.get('host') ?? '';
      respond(response, 200, goJson({ data: Object.fromEntries(book.entries) }));
      replicas.push(host);
      log.print(`Node '${host}' registered.`);
    },
    '/get': (_request, { searchParams }, response) => {
      const key = searchParams.get('key') ?? '';
      log.print(`GET /get?key=${key}`);
      respond(
        response,
        200,
        goJson({ data: key === '' ? Object.fromEntries(book.entries) : (book.entries.get(key) ?? '') }),
      );
    },
    '/set': async (_request, { searchParams }, response) => {
      const key = searchParams.get('key') ?? '';
      const value = searchParams.get('value') ?? '';
      log.print(`GET /set?key=${key}&value=${value}`);
      if (key === '') return refuse(response, 400, 'cannot set with empty key.');
      book.entries.set(key, value);
      for (const replica of replicas) {
        try {
          await tell(book, replica, `set?${new URLSearchParams({ key, value })}`);
        } catch (error) {
          return refuse(
            response,
            417,
            `encountered error while propagating to replica '${replica}': ${(error as Error).message}`,
          );
        }
      }
      return respond(response, 200, goJson({ message: 'Updated' }));
    },
    '/guestbook': async (_request, { searchParams }, response) => {
      const given = searchParams.get('cmd') ?? '';
      const cmd = given.toLowerCase();
      const key = searchParams.get('key') ?? '';
      log.print(`GET /guestbook?cmd=${cmd}&key=${key}&value=${searchParams.get('value') ?? ''}`);
      if (cmd !== 'get' && cmd !== 'set') return refuse(response, 400, `unsupported cmd: '${cmd}'`);
      if (cmd === 'set' && key === '') return refuse(response, 400, 'cannot set with empty key.');
      const host = cmd === 'get' ? 'agnhost-replica' : 'agnhost-primary';
      const query = new URLSearchParams({ key, value: searchParams.get('value') ?? '' });
      try {
        return respond(response, 200, await tell(book, host, `${cmd}?${query}`));
      } catch (error) {
        return refuse(response, 417, `encountered error: ${(error as Error).message}`);
      }
    },
  });
}
