/**
 * `redis-cli`: sends a single command, or each line of its input, and prints the replies in the format for
 * non-interactive use.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { optionTable, readOptions } from '../../interpreter/options.ts';
import type { AsyncTool } from '../async-tool.ts';
import { ownEnd } from '../http-asking.ts';
import { Decoder, encode, Failure, type Reply, Status } from './resp.ts';

const options = optionTable('h= p= a= n= r= i= x u= user= pass= raw no-raw no-auth-warning csv 2 3');

export const redisCli: AsyncTool = async (call) => {
  const read = readOptions(call.args, options, true);
  const url = new URL(read.value('u') ?? 'redis://');
  const given = read.value('h') ?? (url.hostname || '127.0.0.1');
  const host = call.container.resolve(given);
  const port = Number(read.value('p') ?? (url.port || 6_379));
  const socket = connect({ host, port, ...ownEnd(call.container, host) });
  call.over.addEventListener('abort', () => socket.destroy());
  try {
    await once(socket, 'connect');
  } catch (error) {
    const reason =
      (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? 'Connection refused' : (error as Error).message;
    await call.stderr.write(`Could not connect to Redis at ${given}:${port}: ${reason}\n`);
    return 1;
  }
  const conversation = new Conversation(socket);
  const password =
    read.value('a') ?? read.value('pass') ?? call.env['REDISCLI_AUTH'] ?? decodeURIComponent(url.password);
  if (password !== '') await conversation.ask(['AUTH', password]);
  const database = read.value('n');
  if (database !== undefined) await conversation.ask(['SELECT', database]);
  const input = read.operands.length === 0 || read.has('x') ? Buffer.from(await call.input()).toString('latin1') : '';
  const last = read.has('x') ? [input] : [];
  const commands =
    read.operands.length > 0
      ? [[...read.operands.map(asBytes), ...last]]
      : input
          .split('\n')
          .map(wordsOf)
          .filter((words) => words.length > 0);
  let code = 0;
  for (const words of commands) {
    for (
      let reply: Reply | undefined = await conversation.ask(words);
      reply !== undefined;
      reply = await conversation.more(words)
    ) {
      if (reply instanceof Failure) code = 1;
      await call.stdout.write(Buffer.from(`${shown(reply)}\n`, 'latin1'));
    }
  }
  socket.destroy();
  return code;
};

class Conversation {
  readonly #socket: Socket;
  readonly #decoder = new Decoder();
  readonly #chunks: AsyncIterator<Uint8Array>;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  }

  async ask(words: readonly string[]): Promise<Reply> {
    this.#socket.write(encode(words, 2), 'latin1');
    const reply = await this.#next();
    return reply === undefined ? new Failure('Error: Server closed the connection') : reply;
  }

  /** Returns the next message after a subscription, which continues as long as the server runs. */
  more([name = '']: readonly string[]): Promise<Reply | undefined> {
    return /^(p?subscribe|monitor)$/i.test(name) ? this.#next() : Promise.resolve(undefined);
  }

  async #next(): Promise<Reply | undefined> {
    for (;;) {
      const message = this.#decoder.next();
      if (message !== undefined) return message;
      const { done, value } = await this.#chunks.next();
      if (done === true) return undefined;
      this.#decoder.push(value);
    }
  }
}

const asBytes = (text: string): string => Buffer.from(text).toString('latin1');

function wordsOf(line: string): readonly string[] {
  return [...line.matchAll(/"((?:\\.|[^"\\])*)"|'([^']*)'|(\S+)/g)].map(
    ([, double, single, word]) => double?.replaceAll(/\\(.)/g, '$1') ?? single ?? word ?? '',
  );
}

function shown(reply: Reply): string {
  if (reply === null) return '';
  if (reply instanceof Status) return reply.text;
  if (reply instanceof Failure) return `${reply.message}\n`;
  return Array.isArray(reply) ? reply.map(shown).join('\n') : String(reply);
}
