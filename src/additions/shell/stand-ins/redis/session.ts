/**
 * One client connection of the Redis stand-in. It executes the client's commands, and holds its authentication,
 * protocol version, selected database, subscriptions and open MULTI transaction.
 */
import { matchesPattern } from '../../interpreter/pattern.ts';
import { collectionCommands } from './collection-commands.ts';
import type { Command } from './command.ts';
import type { Database } from './database.ts';
import { integerOf, keyCommands } from './key-commands.ts';
import { encode, Failure, ok, type Reply, Status } from './resp.ts';
import type { Settings } from './settings.ts';

const dataCommands: Readonly<Record<string, Command>> = { ...keyCommands, ...collectionCommands };
/** The commands that are allowed after a subscription in protocol version 2. */
const ofListeners = /^(P?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/;

/** The state that all clients of a server share. */
export interface Shared {
  readonly databases: readonly Database[];
  readonly settings: Settings;
  readonly sessions: Set<Session>;
  readonly startedMs: number;
  readonly port: number;
  shutDown(): void;
  /** Is told each command that has changed a database. Absent if the data is not kept. */
  keep?: (index: number, database: Database, words: readonly string[]) => void;
}

type OwnCommand = readonly [argumentsMin: number, run: (args: readonly string[]) => Reply | undefined];

export class Session {
  readonly #shared: Shared;
  readonly #send: (text: string) => void;
  readonly #end: () => void;
  readonly #channels = new Set<string>();
  readonly #patterns = new Set<string>();
  #version: 2 | 3 = 2;
  #database: Database;
  #isKnown: boolean;
  /** Commands that were queued after MULTI. Null outside of a transaction. */
  #waiting: (readonly [name: string, args: readonly string[]])[] | null = null;
  #isSpoilt = false;
  #watched: (() => boolean)[] = [];
  readonly #own: Readonly<Record<string, OwnCommand>>;

  /** `send` sends text to the client. `end` closes the connection. */
  constructor(shared: Shared, send: (text: string) => void, end: () => void) {
    this.#shared = shared;
    this.#send = send;
    this.#end = end;
    this.#database = this.#databaseAt('0');
    this.#isKnown = shared.settings.get('requirepass') === '';
    this.#own = this.#ownCommands();
  }

  /** Executes a command and replies. */
  handle(words: readonly string[]): void {
    const [name = '', ...args] = words;
    if (name === '') return;
    try {
      const reply = this.#perform(name.toUpperCase(), args);
      if (reply !== undefined) this.#send(encode(reply, this.#version));
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      if (this.#waiting !== null) this.#isSpoilt = true;
      this.#send(encode(error, this.#version));
    }
  }

  /** Sends a published message to the client, once for each matching subscription. Returns how often. */
  hear(channel: string, message: string): number {
    const isHeard = this.#channels.has(channel);
    if (isHeard) this.#push(['message', channel, message]);
    const patterns = [...this.#patterns].filter((pattern) => matchesPattern(channel, pattern));
    for (const pattern of patterns) this.#push(['pmessage', pattern, channel, message]);
    return patterns.length + (isHeard ? 1 : 0);
  }

  #push(message: readonly Reply[]): void {
    this.#send(encode(message, this.#version, true));
  }

  #perform(name: string, args: readonly string[]): Reply | undefined {
    if (!this.#isKnown && !['AUTH', 'HELLO', 'QUIT'].includes(name))
      throw new Failure('NOAUTH Authentication required.');
    const listens = this.#channels.size + this.#patterns.size > 0;
    if (listens && this.#version === 2 && !ofListeners.test(name))
      throw new Failure(
        `ERR Can't execute '${name.toLowerCase()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
      );
    const own = Object.hasOwn(this.#own, name) ? this.#own[name] : undefined;
    const command = Object.hasOwn(dataCommands, name) ? dataCommands[name] : undefined;
    const [min, max] = own === undefined ? [command?.[0] ?? 0, command?.[1] ?? null] : [own[0], null];
    if (own === undefined && command === undefined) {
      const shown = args.map((each) => `'${each}' `).join('');
      throw new Failure(`ERR unknown command '${name.toLowerCase()}', with args beginning with: ${shown}`);
    }
    if (args.length < min || args.length > (max ?? args.length))
      throw new Failure(`ERR wrong number of arguments for '${name.toLowerCase()}' command`);
    if (this.#waiting !== null && !['EXEC', 'DISCARD', 'MULTI', 'WATCH', 'QUIT'].includes(name)) {
      this.#waiting.push([name, args]);
      return new Status('QUEUED');
    }
    if (own !== undefined && !name.startsWith('FLUSH')) return own[1](args);
    const database = this.#database;
    const before = database.changes;
    const reply = own === undefined ? command?.[2]({ database }, args) : own[1](args);
    const { keep, databases } = this.#shared;
    if (database.changes !== before) keep?.(databases.indexOf(database), database, [name, ...args]);
    return reply;
  }

  #databaseAt(text: string | undefined): Database {
    const database = this.#shared.databases[integerOf(text)];
    if (database === undefined) throw new Failure('ERR DB index is out of range');
    return database;
  }

  #authenticate(password: string): void {
    const wanted = this.#shared.settings.get('requirepass');
    if (wanted === '')
      throw new Failure(
        'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
      );
    if (password !== wanted) throw new Failure('WRONGPASS invalid username-password pair or user is disabled.');
    this.#isKnown = true;
  }

  #execute(): Reply {
    const waiting = this.#waiting;
    if (waiting === null) throw new Failure('ERR EXEC without MULTI');
    const isSpoilt = this.#isSpoilt;
    const watched = this.#watched;
    this.#forget();
    if (isSpoilt) throw new Failure('EXECABORT Transaction discarded because of previous errors.');
    if (watched.some((hasChanged) => hasChanged())) return null;
    return waiting.map(([name, args]) => {
      try {
        return this.#perform(name, args) ?? null;
      } catch (error) {
        if (error instanceof Failure) return error;
        throw error;
      }
    });
  }

  #forget(): void {
    [this.#waiting, this.#isSpoilt, this.#watched] = [null, false, []];
  }

  /** Changes subscriptions. There is one reply for each name. */
  #listen(kind: string, names: readonly string[], all: Set<string>, isWanted: boolean): undefined {
    const each: readonly (string | null)[] = names.length > 0 ? names : all.size > 0 ? [...all] : [null];
    for (const name of each) {
      if (name !== null && isWanted) all.add(name);
      else if (name !== null) all.delete(name);
      this.#push([kind, name, this.#channels.size + this.#patterns.size]);
    }
  }

  #hello([version, ...options]: readonly string[]): Reply {
    if (version !== undefined && version !== '2' && version !== '3')
      throw new Failure('NOPROTO unsupported protocol version');
    const at = options.findIndex((each) => each.toUpperCase() === 'AUTH');
    if (at >= 0) this.#authenticate(options[at + 2] ?? '');
    if (!this.#isKnown)
      throw new Failure(
        'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time',
      );
    if (version !== undefined) this.#version = version === '3' ? 3 : 2;
    const reported: readonly (readonly [string, Reply])[] = [
      ['server', 'redis'],
      ['version', redisVersion],
      ['proto', this.#version],
      ['id', 1],
      ['mode', 'standalone'],
      ['role', 'master'],
      ['modules', []],
    ];
    return new Map(reported);
  }

  #ownCommands(): Readonly<Record<string, OwnCommand>> {
    const { databases, sessions, shutDown } = this.#shared;
    const isListening = (): boolean => this.#version === 2 && this.#channels.size + this.#patterns.size > 0;
    return {
      PING: [0, ([text]) => (isListening() ? ['pong', text ?? ''] : (text ?? new Status('PONG')))],
      ECHO: [1, ([text = '']) => text],
      HELLO: [0, (args) => this.#hello(args)],
      AUTH: [1, (args) => (this.#authenticate(args.at(-1) ?? ''), ok)],
      SELECT: [1, ([index]) => ((this.#database = this.#databaseAt(index)), ok)],
      FLUSHDB: [0, () => (this.#database.clear(), ok)],
      FLUSHALL: [0, () => (databases.forEach((database) => database.clear()), ok)],
      MULTI: [
        0,
        () => {
          if (this.#waiting !== null) throw new Failure('ERR MULTI calls can not be nested');
          this.#waiting = [];
          return ok;
        },
      ],
      EXEC: [0, () => this.#execute()],
      DISCARD: [0, () => (this.#forget(), ok)],
      WATCH: [
        1,
        (keys) => {
          const database = this.#database;
          for (const key of keys) {
            const before = database.version(key);
            this.#watched.push(() => database.version(key) !== before);
          }
          return ok;
        },
      ],
      UNWATCH: [0, () => ((this.#watched = []), ok)],
      SUBSCRIBE: [1, (names) => this.#listen('subscribe', names, this.#channels, true)],
      UNSUBSCRIBE: [0, (names) => this.#listen('unsubscribe', names, this.#channels, false)],
      PSUBSCRIBE: [1, (names) => this.#listen('psubscribe', names, this.#patterns, true)],
      PUNSUBSCRIBE: [0, (names) => this.#listen('punsubscribe', names, this.#patterns, false)],
      PUBLISH: [
        2,
        ([channel = '', message = '']) => [...sessions].reduce((sum, each) => sum + each.hear(channel, message), 0),
      ],
      INFO: [0, () => this.#info()],
      // Client libraries send these commands after they connect. The replies have no effect.
      CLIENT: [1, ([what = '']) => (/^(id|no-)/i.test(what) ? 1 : /^getname$/i.test(what) ? null : ok)],
      COMMAND: [0, () => []],
      CONFIG: [1, ([what = '', ...words]) => this.#configure(what.toUpperCase(), words)],
      TIME: [0, () => [String(Math.floor(Date.now() / 1_000)), String((Date.now() % 1_000) * 1_000)]],
      QUIT: [0, () => (this.#send(encode(ok, this.#version)), this.#end(), undefined)],
      SHUTDOWN: [0, () => void shutDown()],
    };
  }

  #configure(what: string, words: readonly string[]): Reply {
    const { settings } = this.#shared;
    if (what === 'GET') return settings.matching(words);
    if (what === 'SET') settings.set(words);
    else if (what !== 'RESETSTAT' && what !== 'REWRITE')
      throw new Failure(`ERR unknown subcommand '${what.toLowerCase()}'. Try CONFIG HELP.`);
    return ok;
  }

  #info(): string {
    const { databases, sessions, startedMs, port, settings } = this.#shared;
    const lines = databases.flatMap((database, index) => {
      const keys = database.keys();
      return keys.length === 0
        ? []
        : [
            `db${index}:keys=${keys.length},expires=${keys.filter((key) => database.leftMs(key) !== null).length},avg_ttl=0`,
          ];
    });
    const uptime = Math.floor((Date.now() - startedMs) / 1_000);
    const server = [
      '# Server',
      `redis_version:${redisVersion}`,
      'redis_mode:standalone',
      `tcp_port:${port}`,
      `uptime_in_seconds:${uptime}`,
    ];
    const rest = [
      '',
      '# Clients',
      `connected_clients:${sessions.size}`,
      '',
      '# Memory',
      `maxmemory:${settings.get('maxmemory')}`,
      `maxmemory_policy:${settings.get('maxmemory-policy')}`,
      '',
      '# Replication',
      'role:master',
      'connected_slaves:0',
      '',
      '# Keyspace',
      ...lines,
      '',
    ];
    return [...server, ...rest].join('\r\n');
  }
}

/** The version of Redis whose commands are supported. */
const redisVersion = '7.4.0';
