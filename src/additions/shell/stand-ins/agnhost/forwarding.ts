/**
 * The commands of agnhost for tests of connections: port-forward-tester and net. Models test/images/agnhost:
 * port-forward-tester, net/nat.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { ownEnd } from '../http-asking.ts';
import { bodyOf, respond, serve, serveUntilEnd } from '../http-serving.ts';
import { command, refuse } from './command.ts';
import { text } from './flags.ts';
import { parseInteger, quoted } from './go.ts';

const lastMs = 500;

/** Accepts a single connection at a port of the pod. */
async function accept({ container, over }: AsyncCall, port: number): Promise<Socket> {
  const server = createServer({ allowHalfOpen: true, pauseOnConnect: true });
  await container.listen(server, port);
  try {
    const [socket] = (await once(server, 'connection', { signal: over })) as [Socket];
    return socket.on('error', () => {});
  } finally {
    server.close();
  }
}

export const portForwardTester = command({
  summary: 'Sends pieces of data to the one who connects, as its variables say',
  flags: {},
  async run(call) {
    const { env, stdout } = call;
    const say = (line: string): Promise<void> => stdout.write(`${line}\n`);
    const numbers: Record<string, number> = {};
    for (const name of ['BIND_PORT', 'CHUNKS', 'CHUNK_SIZE', 'CHUNK_INTERVAL']) {
      const given = env[name] ?? '';
      const value = parseInteger(given);
      if (value === null) {
        await say(`Error parsing ${name} ${quoted(given)}: strconv.Atoi: parsing ${quoted(given)}: invalid syntax`);
        return 1;
      }
      numbers[name] = value;
    }
    const socket = await accept(call, numbers['BIND_PORT'] ?? 0);
    await say('Accepted client connection');
    const expected = env['EXPECTED_CLIENT_DATA'] ?? '';
    const code = expected === '' ? 0 : await expectData(socket, expected, say);
    if (code !== 0) return code;
    const piece = 'x'.repeat(numbers['CHUNK_SIZE'] ?? 0);
    const pieces = numbers['CHUNKS'] ?? 0;
    for (let count = 1; count <= pieces; count += 1) {
      socket.write(piece);
      if (count < pieces) await delay(numbers['CHUNK_INTERVAL'] ?? 0);
    }
    await say('Shutting down connection');
    socket.resume().end();
    // If a socket is closed while data is unread, the connection is reset, and the sent data is lost.
    await Promise.race([once(socket, 'close'), delay(lastMs)]);
    socket.destroy();
    await say('Done');
    return 0;
  },
});

async function expectData(socket: Socket, expected: string, say: (line: string) => Promise<void>): Promise<number> {
  const parts: Buffer[] = [];
  const wanted = Buffer.from(expected);
  for await (const part of socket.iterator({ destroyOnReturn: false })) {
    parts.push(part as Buffer);
    if (Buffer.concat(parts).length >= wanted.length) break;
  }
  const got = Buffer.concat(parts).subarray(0, wanted.length);
  if (got.length < wanted.length) {
    await say(`Expected to read ${wanted.length} bytes from client, but got ${got.length} instead. err=EOF`);
    return 2;
  }
  if (!got.equals(wanted)) {
    await say(`Expect to read ${quoted(expected)}, but got ${quoted(got.toString('utf8'))}. err=<nil>`);
    return 3;
  }
  await say('Received expected client data');
  return 0;
}

/** Runs a test and writes its progress. Rejects if the test fails. */
type Runner = (
  call: AsyncCall,
  options: Readonly<Record<string, unknown>>,
  note: (line: string) => void,
) => Promise<void>;

function addressIn(value: unknown): readonly [host: string, port: number] {
  const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(String(value ?? '')) ?? [];
  if (port === '') throw new Error(`address ${String(value ?? '')}: missing port in address`);
  return [host, Number(port)];
}

const runners: Readonly<Record<string, Runner>> = {
  /** Ends its side of a connection and checks whether the other side stays open. */
  'nat-closewait-server': async (call, { LocalAddr: address, PostFinTimeoutSeconds: seconds = 0 }, note) => {
    const [, port] = addressIn(address);
    note(`Server listening on ${String(address)}`);
    const socket = await accept(call, port);
    note('Client connected');
    socket.end();
    note(`Server sent FIN, waiting ${Number(seconds)} seconds`);
    await delay(Number(seconds) * 1_000, { signal: call.over });
    socket.destroy();
    note('Done');
  },
  'nat-closewait-client': async (
    call,
    {
      RemoteAddr: address,
      TimeoutSeconds: limit = 0,
      PostFinTimeoutSeconds: seconds = 0,
      LeakConnection: leaks = false,
    },
    note,
  ) => {
    const [host, port] = addressIn(address);
    const resolved = call.container.resolve(host);
    const socket = connect({ host: resolved, port, ...ownEnd(call.container, resolved), allowHalfOpen: true });
    await once(socket, 'connect');
    note('Connected to server');
    if (Number(limit) > 0) socket.setTimeout(Number(limit) * 1_000, () => socket.destroy(new Error('i/o timeout')));
    const [data] = (await Promise.race([once(socket, 'data'), once(socket, 'end')])) as [Buffer | undefined];
    if (data !== undefined) throw new Error('Got data but expected EOF');
    note(`Server has half-closed the connection, waiting ${Number(seconds)} seconds`);
    await delay(Number(seconds) * 1_000, { signal: call.over });
    if (leaks !== true) socket.destroy();
    note('Done');
  },
};

/** Returns the output of a runner, and the reason if it failed. */
async function perform(
  call: AsyncCall,
  name: string,
  options: string,
): Promise<{ readonly output: string; readonly failure: string | null }> {
  const lines: string[] = [];
  try {
    const runner = Object.hasOwn(runners, name) ? runners[name] : undefined;
    if (runner === undefined) throw new Error(`Invalid runner: '${name}', see --help`);
    const read = JSON.parse(options) as Readonly<Record<string, unknown>>;
    await runner(call, read, (line) => lines.push(`# ${line}\n`));
    return { output: lines.join(''), failure: null };
  } catch (error) {
    return { output: lines.join(''), failure: (error as Error).message };
  }
}

export const net = command({
  summary: 'Tries how a network treats connections',
  flags: {
    serve: text('', 'Address and port at which it takes such wishes over HTTP'),
    runner: text('', `What it tries: ${Object.keys(runners).join(', ')}`),
    options: text('', 'JSON that says how'),
  },
  async run(call, { serve: address, runner, options }, log) {
    if (runner === '' && address === '') throw new Error('Must set either --runner or --serve, see --help');
    if (address === '') {
      const { output, failure } = await perform(call, runner, options);
      if (failure !== null) log.print(`Error: ${failure}`);
      await call.stdout.write(`output:\n\n${output}`);
      return failure === null ? 0 : 1;
    }
    const server = await serve(call.container, addressIn(address)[1], async (request, { pathname }, response) => {
      const [, name] = /^\/run\/([^/]*)$/.exec(pathname) ?? [];
      if (name === undefined) return refuse(response, 404, '404 page not found');
      const { output, failure } = await perform(call, name, (await bodyOf(request)).toString('utf8'));
      if (failure === null) return respond(response, 200, `ok\noutput:\n\n${output}`);
      return refuse(response, 500, `Error from runner: ${failure}\noutput:\n\n${output}`);
    });
    log.print(`Running server on ${address}`);
    return serveUntilEnd(call, [server]);
  },
});
