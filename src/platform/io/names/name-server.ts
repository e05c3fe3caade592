/**
 * Implements the NameServer port, through which the DNS actor serves queries, on real UDP and TCP sockets. The actor
 * answers the names of the cluster, and tells the port to forward the others to the machine's own resolver.
 */

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import {
  type NameAnswer,
  type NameServerCommand,
  type NameServerEvent,
  serverFailure,
} from '../../../kubernetes/ports/name-server-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { system } from '../../system/system.ts';
import { messageBytesMax, questionsMax } from './limits.ts';
import { MachineNames, type MachineNamesOptions } from './machine-names.ts';
import { type Query, readQuery, writeAnswer } from './packets.ts';
import { QuestionConnections, type Reply } from './question-connections.ts';

type Emit = (event: NameServerEvent) => void;

export function openNameServer(emit: Emit): Port<NameServerCommand> {
  return nameServerWith({ hostsFile: system.hostsFile }, emit);
}

/** Opens the port with a given hosts file and upstream name servers. */
export function nameServerWith(machine: MachineNamesOptions, emit: Emit): Port<NameServerCommand> {
  const server = new NameServer(new MachineNames(machine), emit);
  return { handle: (command) => server.handle(command), close: () => server.close() };
}

interface Asked {
  readonly query: Query;
  readonly bytesMax: number;
  readonly reply: Reply;
}

const nothing = new Uint8Array(0);

class NameServer {
  readonly #machine: MachineNames;
  readonly #emit: Emit;
  readonly #connections = new QuestionConnections((message, reply) => this.#ask(message, messageBytesMax, reply));
  /** The functions that close the listeners. */
  readonly #closers = new Set<() => void>();
  readonly #asked = new Map<number, Asked>();
  #lastQuery = 0;
  #isClosed = false;

  constructor(machine: MachineNames, emit: Emit) {
    this.#machine = machine;
    this.#emit = emit;
  }

  handle(command: NameServerCommand): void {
    switch (command.type) {
      case 'listen':
        return void this.#listen(command.host, command.port);
      case 'answer':
        return this.#answer(command.query, command.answer);
      case 'forward':
        return void this.#forward(command);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const close of this.#closers) close();
    this.#connections.close();
    this.#machine.close();
  }

  async #listen(host: string, port: number): Promise<void> {
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    this.#connections.serve(server);
    socket.on('message', (message, from) =>
      this.#ask(message, null, (bytes) => {
        if (bytes.length > 0 && this.#closers.has(close)) socket.send(bytes, from.port, from.address, () => {});
      }),
    );
    const fail = ({ message }: Error, at = port): void => {
      if (this.#isClosed || !this.#closers.has(close)) return;
      close();
      this.#emit({ type: 'failed', host, port: at, message });
    };
    const close = (): void => {
      this.#closers.delete(close);
      server.close();
      socket.close();
    };
    this.#closers.add(close);
    try {
      server.listen(port, host);
      await once(server, 'listening');
      const bound = (server.address() as { readonly port: number }).port;
      socket.bind(bound, host);
      await once(socket, 'listening');
      this.#machine.avoid(host, bound);
      for (const listener of [server, socket]) listener.on('error', (error: Error) => fail(error, bound));
      this.#emit({ type: 'listening', host, port: bound });
    } catch (error) {
      fail(error as Error);
    }
  }

  /** `bytesMax` is the maximum size of the response. Null means the size that the client accepts. */
  #ask(message: Buffer, bytesMax: number | null, reply: Reply): void {
    const reading = readQuery(message);
    if (reading.type !== 'query') return reply(reading.type === 'refused' ? reading.reply : nothing);
    if (this.#asked.size >= questionsMax) return reply(nothing);
    this.#lastQuery += 1;
    const { query } = reading;
    this.#asked.set(this.#lastQuery, { query, bytesMax: bytesMax ?? query.datagramBytes, reply });
    return this.#emit({ type: 'asked', query: this.#lastQuery, question: query.question });
  }

  #answer(id: number, answer: NameAnswer): void {
    const asked = this.#asked.get(id);
    this.#asked.delete(id);
    if (asked === undefined) return;
    const { query, bytesMax, reply } = asked;
    try {
      reply(writeAnswer(query, answer, bytesMax));
    } catch {
      // Names from users and external servers can be invalid, so that they cannot be encoded.
      reply(writeAnswer(query, serverFailure, bytesMax));
    }
  }

  async #forward({ query, question, before, isLocal }: Extract<NameServerCommand, { type: 'forward' }>): Promise<void> {
    const found = await this.#machine.find(question, isLocal);
    if (!this.#isClosed) this.#answer(query, { ...found, answers: [...before, ...found.answers] });
  }
}
