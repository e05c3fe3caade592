/**
 * `nc`: connects to a port or listens at one. Models busybox nc, and also supports options of other versions: `nc -l
 * 8080`, `-N`, `-q`, `-c SCRIPT`.
 */

import { createSocket, type Socket as Datagrams, type RemoteInfo } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { timerDelayMs } from '../../../base/timer-limit.ts';
import { type Options, optionTable, readOptions } from '../interpreter/options.ts';
import { UsageError } from '../interpreter/tool.ts';
import type { AsyncCall, AsyncTool } from './async-tool.ts';
import { bindDatagrams, connectDatagrams } from './datagrams.ts';
import { ownEnd } from './http-asking.ts';
import { reasonOf } from './network-tools.ts';

const options = optionTable('l k p= u z v n w= q= i= s= c= N t 4 6');

interface Plan {
  readonly options: Options;
  /** The command that is connected to the socket instead of the standard streams. */
  readonly command: readonly string[] | null;
  /** -1 means no timeout. */
  readonly timeoutMs: number;
}

export const nc: AsyncTool = async (call) => {
  const plan = planOf(call.args);
  // BusyBox also takes `HOST:PORT`.
  const operands = /^([^:]+):(\d+)$/.exec(plan.options.operands.join(' '))?.slice(1) ?? plan.options.operands;
  const isListening = plan.options.has('l');
  const port = portOf(isListening ? (plan.options.value('p') ?? operands.at(-1)) : operands[1]);
  const host = call.container.resolve(operands[0] ?? '');
  try {
    if (plan.options.has('u'))
      return await (isListening ? listenDatagrams(call, plan, port) : sendDatagrams(call, plan, host, port));
    return await (isListening ? listen(call, plan, port) : dial(call, plan, host, port));
  } catch (error) {
    if (call.over.aborted) return 1;
    const { code } = error as NodeJS.ErrnoException;
    await call.stderr.write(`nc: ${code === 'EADDRINUSE' ? 'bind: Address already in use' : reasonOf(error)}\n`);
    return 1;
  }
};

/** Reads the arguments. All arguments after `-e` belong to the other command. */
function planOf(args: readonly string[]): Plan {
  const at = args.findIndex((arg) => /^-[a-z]*e$/.test(arg));
  const own = at < 0 ? args : [...args.slice(0, at), ...(args[at] === '-e' ? [] : [(args[at] ?? '').slice(0, -1)])];
  const read = readOptions(own, options);
  const script = read.value('c');
  const command = at < 0 ? (script === undefined ? null : ['sh', '-c', script]) : args.slice(at + 1);
  if (command?.length === 0) throw new UsageError('option requires an argument -- e');
  return { options: read, command, timeoutMs: Number(read.value('w') ?? -1) * 1_000 };
}

function portOf(text: string | undefined): number {
  const port = Number(text ?? 'none');
  if (!Number.isInteger(port) || port < 0 || port > 65_535) throw new UsageError(`bad port '${text ?? ''}'`);
  return port;
}

async function dial(call: AsyncCall, plan: Plan, host: string, port: number): Promise<number> {
  const socket = connect({ host, port, ...ownEnd(call.container, host), allowHalfOpen: true });
  const limit =
    plan.timeoutMs > 0
      ? setTimeout(() => socket.destroy(new Error('timed out')), timerDelayMs(plan.timeoutMs))
      : undefined;
  try {
    await once(socket, 'connect', { signal: call.over });
  } finally {
    clearTimeout(limit);
  }
  const { options: given } = plan;
  if (given.has('v')) await call.stderr.write(`${host} (${socket.remoteAddress ?? host}:${port}) open\n`);
  if (given.has('z')) socket.destroy();
  else await converse(call, plan, socket);
  return 0;
}

/**
 * Accepts one connection, or with `-k` several. They are served one after another, but in parallel if a command is
 * connected to them.
 */
async function listen(call: AsyncCall, plan: Plan, port: number): Promise<number> {
  const keeps = plan.options.has('k');
  const waiting: Socket[] = [];
  const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
    // A client that disconnects is not an error of the server.
    socket.on('error', () => {});
    waiting.push(socket);
    server.emit('came');
  });
  await call.container.listen(server, port);
  const underWay = new Set<Promise<void>>();
  try {
    for (;;) {
      if (waiting.length === 0) await once(server, 'came', { signal: call.over });
      if (!keeps) server.close();
      const socket = waiting.shift();
      if (socket === undefined) continue;
      const served = converse(call, plan, socket).catch(() => {});
      underWay.add(served);
      void served.then(() => underWay.delete(served));
      if (!keeps || plan.command === null) await served;
      if (!keeps) return 0;
    }
  } finally {
    server.close();
    for (const socket of waiting) socket.destroy();
  }
}

/**
 * Sends the input and prints the received data until the other side has ended. When the input ends, its side of the
 * connection is closed.
 */
async function converse(call: AsyncCall, { command, timeoutMs }: Plan, socket: Socket): Promise<void> {
  const end = (): void => void socket.destroy();
  call.over.addEventListener('abort', end);
  if (timeoutMs > 0) socket.setTimeout(timerDelayMs(timeoutMs), end);
  const send = async (bytes: Uint8Array): Promise<void> => {
    if (!socket.writable || socket.write(bytes)) return;
    await Promise.race([once(socket, 'drain'), once(socket, 'close')]);
  };
  try {
    if (command !== null) {
      await call.run(command, { input: socket, stdout: send, stderr: send });
      await finished(socket);
      return;
    }
    const sending = sendInput(call, socket, send);
    for await (const chunk of socket) await call.stdout.write(chunk as Uint8Array);
    if (socket.writable) socket.end();
    void sending;
  } finally {
    call.over.removeEventListener('abort', end);
    socket.destroy();
  }
}

async function sendInput(call: AsyncCall, socket: Socket, send: (bytes: Uint8Array) => Promise<void>): Promise<void> {
  try {
    for (let bytes = await call.read(); bytes !== null && socket.writable; bytes = await call.read()) await send(bytes);
    socket.end();
  } catch (error) {
    socket.destroy(error as Error);
  }
}

/** Resolves when all data is sent. */
function finished(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.once('close', () => resolve());
    socket.end(() => resolve());
  });
}

async function sendDatagrams(call: AsyncCall, plan: Plan, host: string, port: number): Promise<number> {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
  try {
    await connectDatagrams(call.container, socket, host, port);
    if (plan.options.has('z')) return 0;
    return await exchange(call, plan, socket, (bytes) => socket.send(bytes));
  } finally {
    socket.close();
  }
}

/** Prints the first datagram and sends the input to its sender. */
async function listenDatagrams(call: AsyncCall, plan: Plan, port: number): Promise<number> {
  const socket = await bindDatagrams(call.container, port);
  try {
    const [first, from] = (await once(socket, 'message', { signal: call.over })) as [Uint8Array, RemoteInfo];
    await call.stdout.write(first);
    return await exchange(call, plan, socket, (bytes) => socket.send(bytes, from.port, from.address));
  } finally {
    socket.close();
  }
}

/**
 * Sends each piece of the input as a datagram and prints the received ones. Ends if nothing has arrived for the time of
 * `-w`. Without `-w`, it never ends.
 */
async function exchange(
  call: AsyncCall,
  { timeoutMs }: Plan,
  socket: Datagrams,
  send: (bytes: Uint8Array) => void,
): Promise<number> {
  let touch = (): void => {};
  const silence = new Promise<void>((resolve) => {
    if (timeoutMs <= 0) return;
    const timer = setTimeout(resolve, timerDelayMs(timeoutMs));
    touch = () => void timer.refresh();
  });
  const failure = once(socket, 'error').then(([error]) => Promise.reject(error as Error));
  socket.on('message', (message) => {
    touch();
    void call.stdout.write(message);
  });
  void (async () => {
    for (let bytes = await call.read(); bytes !== null; bytes = await call.read()) send(bytes);
  })();
  await Promise.race([silence, failure, new Promise((resolve) => call.over.addEventListener('abort', resolve))]);
  return 0;
}
