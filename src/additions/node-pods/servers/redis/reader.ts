/**
 * Decodes one connection of a simulated pod to Redis, for traces and for the triggers of fault plans. A command is a
 * request, and its reply the response.
 */
import { isUtf8 } from 'node:buffer';
import type { Traffic } from '../../../../runtime/host/traffic.ts';
import type { ProtocolReader, StreamTraffic } from '../../protocols/protocol-reader.ts';
import { redacted, type Secrets } from '../../protocols/secrets.ts';
import { type Message, RespReader, type Value } from './resp.ts';

interface Awaited {
  /** A command that clients and servers send by themselves. Only its errors are shown. */
  readonly isRoutine: boolean;
  readonly isSecret: boolean;
}

const textLengthMax = 200;
const itemsMax = 20;
const routine =
  /^(?:HELLO|AUTH|PING|INFO|SELECT|READONLY|QUIT|REPLCONF|COMMAND|CLIENT (?:SET(?:INFO|NAME)|MAINT_\w+|CAPA)|CLUSTER (?:SLOTS|SHARDS|INFO)|\w+ __sentinel__:hello)(?: |$)/;
/** Clients try these, and ignore that an older server does not know them. */
const optional = /^(?:CLIENT|COMMAND|REPLCONF)\b/;
const withSubcommand =
  /^(?:ACL|CLIENT|CLUSTER|COMMAND|CONFIG|DEBUG|FUNCTION|LATENCY|MEMORY|MODULE|OBJECT|PUBSUB|SCRIPT|SENTINEL|SLOWLOG|XGROUP|XINFO)$/;
const withCredentials = /^(?:AUTH|HELLO|ACL|MIGRATE)\b/;
const credential = /passw(?:or)?d|requirepass|(?:master|primary)auth|-pass$/i;
/** Their replies are like the messages of a channel, and there is one for each channel. */
const subscription = /^[PS]?(?:UN)?SUBSCRIBE\b/;
/** What a master sends to keep its replicas informed. */
const routineReplication = /^(?:SELECT \d+ ?|ping ?|REPLCONF GETACK \* ?|PUBLISH __sentinel__:hello \S+ ?)*$/i;

const silent: ProtocolReader = { read: () => [] };

export function redisReaderFor(first: Buffer, secrets: Secrets): ProtocolReader | null {
  const start = first.toString('latin1', 0, 16);
  // The nodes of a cluster gossip on a port of their own.
  if (start.startsWith('RCmb')) return silent;
  return /^\*\d+\r\n\$\d/.test(start) ? new RedisReader(secrets) : null;
}

/** Redacts the value of a setting with a password, in a log that quotes it. */
export function withoutPasswords(text: string): string {
  return text.replace(/(?<=\b(?:requirepass|masterauth|primaryauth) )\S+/gi, redacted);
}

class RedisReader implements ProtocolReader {
  readonly hasSessions = true;
  readonly #secrets: Secrets;
  readonly #fromClient = new RespReader();
  readonly #fromServer = new RespReader();
  readonly #awaited: (Awaited & { readonly name: string })[] = [];
  #isSubscribed = false;
  /** Since the last MULTI. The reply to EXEC has the replies of those commands. */
  #hasQueuedSecret = false;
  #mode: 'commands' | 'replication' | 'bytes' = 'commands';

  constructor(secrets: Secrets) {
    this.#secrets = secrets;
  }

  read(bytes: Buffer, isFromClient: boolean): readonly StreamTraffic[] {
    return this.#read(bytes, isFromClient).map((traffic) => ({ stream: 0, traffic }));
  }

  #read(bytes: Buffer, isFromClient: boolean): readonly Traffic[] {
    if (this.#mode === 'replication') return isFromClient ? [] : this.#replicated(bytes);
    try {
      if (this.#mode === 'commands')
        return isFromClient
          ? this.#fromClient.take(bytes).flatMap((message) => this.#command(message))
          : this.#fromServer.take(bytes).flatMap((message) => this.#reply(message));
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#mode = 'bytes';
    }
    return [{ type: 'bytes', head: 'bytes' }];
  }

  #command({ value }: Message): readonly Traffic[] {
    const { command, key, rest } = partsOf(Array.isArray(value) ? value : [value]);
    const sent = key === undefined ? command : `${command} ${wordOf(key)}`;
    const isSecret =
      command === 'EXEC'
        ? this.#hasQueuedSecret
        : withCredentials.test(command) || [key ?? null, ...rest].some(namesCredential);
    this.#hasQueuedSecret = command !== 'MULTI' && (this.#hasQueuedSecret || isSecret);
    const isRoutine = routine.test(sent);
    const hasReply = !subscription.test(command) && !/^P?SYNC$/.test(command);
    if (/^P?SYNC$/.test(command)) this.#mode = 'replication';
    // After these, replies no longer follow commands one by one.
    if (command === 'MONITOR' || command === 'CLIENT REPLY') this.#mode = 'bytes';
    if (subscription.test(command)) this.#isSubscribed = true;
    if (hasReply) this.#awaited.push({ name: command, isRoutine, isSecret });
    if (isRoutine) return [];
    const head = key === undefined ? command : `${command} ${this.#shown(key)}`;
    const payload = (): unknown => (rest.length === 0 ? undefined : isSecret ? redacted : this.#shown(rest));
    return [{ type: hasReply ? 'request' : 'bytes', head: `Redis ${head}`, sentNames: [`Redis ${sent}`], payload }];
  }

  #reply({ type, value }: Message): readonly Traffic[] {
    const isError = type === '-' || type === '!';
    const pushed = Array.isArray(value) && (type === '>' || this.#isSubscribed) ? this.#pushed(type, value) : null;
    if (pushed !== null) return pushed;
    const awaited = this.#awaited.shift();
    // An unknown command is quoted with its arguments.
    const content = isError && awaited?.isSecret ? wordOf(value).replace(/'.*/s, redacted) : value;
    const payload = (): unknown => (awaited?.isSecret && !isError ? redacted : this.#shown(content));
    if (awaited === undefined || awaited.isRoutine) {
      const isShown = isError && !optional.test(awaited?.name ?? '');
      return isShown ? [{ type: 'body', head: `error of Redis ${awaited?.name ?? 'SUBSCRIBE'}`, payload }] : [];
    }
    if (value === null || (type === '+' && !awaited.isSecret) || value === 'OK')
      return [{ type: 'response', head: String(this.#shown(value ?? 'nil')) }];
    return [{ type: 'response', head: isError ? 'error' : 'value', payload }];
  }

  /** Returns null if the array is the reply to a command. */
  #pushed(type: string, [first = null, ...rest]: readonly Value[]): readonly Traffic[] | null {
    const kind = wordOf(first);
    if (subscription.test(kind.toUpperCase())) {
      this.#isSubscribed = rest[1] !== 0;
      return [];
    }
    if (type !== '>' && !/^[ps]?message$/.test(kind)) return null;
    if (wordOf(rest[0] ?? null) === '__sentinel__:hello') return [];
    return [{ type: 'body', head: `Redis ${kind}`, payload: () => this.#shown(rest) }];
  }

  /** The stream begins with a snapshot in a binary format, so this only picks out its words. */
  #replicated(bytes: Buffer): readonly Traffic[] {
    const text = bytes.toString('latin1');
    const wordsOf = (part: string): string => part.replace(/(?:[*$]\d+\r\n|[^!-~])+/g, ' ').trim();
    if (routineReplication.test(wordsOf(text))) return [];
    const payload = (): unknown => {
      const words = wordsOf(this.#secrets.redactBinary(text));
      return words.split(' ').some(namesCredential) ? redacted : cut(words);
    };
    return [{ type: 'bytes', head: 'Redis replication', payload }];
  }

  /** Redacts before it cuts, so that no part of a secret remains. */
  #shown(value: Value): unknown {
    if (typeof value === 'number' || value === null) return value;
    if (typeof value === 'string') return cut(this.#secrets.redact(value));
    if (Buffer.isBuffer(value)) return isUtf8(value) ? this.#shown(value.toString()) : `<${value.length} bytes>`;
    const items = value
      .slice(0, itemsMax)
      .map((item, index) => (namesCredential(value[index - 1] ?? null) ? redacted : this.#shown(item)));
    return value.length > itemsMax ? [...items, `… and ${value.length - itemsMax} more`] : items;
  }
}

/** Splits a command into its name, its first key and the other arguments. */
function partsOf([first = null, ...args]: readonly Value[]): {
  readonly command: string;
  readonly key: Value | undefined;
  readonly rest: readonly Value[];
} {
  const command = wordOf(first).toUpperCase();
  if (withSubcommand.test(command) && args[0] !== undefined)
    return { command: `${command} ${wordOf(args[0]).toUpperCase()}`, key: undefined, rest: args.slice(1) };
  const keyAt = keyIndexOf(command, args);
  return { command, key: args[keyAt], rest: args.filter((_, index) => index !== keyAt) };
}

/** Returns -1 if the command has no key. */
function keyIndexOf(command: string, args: readonly Value[]): number {
  const afterCount = (at: number): number => (Number(wordOf(args[at] ?? null)) > 0 ? at + 1 : -1);
  if (/^(?:EVAL|FCALL|B[LZ]MPOP)/.test(command)) return afterCount(1);
  if (/^(?:[LZ]MPOP|Z(?:DIFF|INTER|UNION)|[SZ]INTERCARD)$/.test(command)) return afterCount(0);
  if (command.startsWith('XREAD')) return args.findIndex((arg) => /^streams$/i.test(wordOf(arg))) + 1;
  if (command === 'BITOP') return 1;
  return withCredentials.test(command) || /^(?:WAIT|ECHO|SCAN|P?SYNC|REPLICAOF|SLAVEOF)/.test(command) ? -1 : 0;
}

function wordOf(value: Value): string {
  return Array.isArray(value) ? '' : String(value ?? '');
}

/** A long value, such as a script or a document, is no name. */
function namesCredential(value: Value): boolean {
  return (typeof value === 'string' || Buffer.isBuffer(value)) && value.length <= 64 && credential.test(String(value));
}

function cut(text: string): string {
  return text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text;
}
