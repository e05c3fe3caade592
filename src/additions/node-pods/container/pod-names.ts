/**
 * Resolves names with the pod's files, as a program in the pod's own namespace would: first with /etc/hosts, then with
 * the name servers and search domains in /etc/resolv.conf. Answers are cached only for their TTL.
 * Models getaddrinfo of glibc.
 */
import type { LookupAddress } from 'node:dns';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { NameServerAddress } from '../../../kubernetes/ports/programs-port.ts';
import { type ResolverSettings } from '../../../kubernetes/ports/resolver-settings.ts';
import { HostsFile } from '../../../node/names/hosts-file.ts';
import { namesToTry, parseResolverFile } from '../../../node/names/resolver-file.ts';

export type Family = 0 | 4 | 6;

/** Sends a question to one name server after another, like Resolver of Node.js. Rejects with its error. */
export type AskServers = (name: string, family: 4 | 6, settings: ServerSettings) => Promise<readonly Answer[]>;

interface Answer {
  readonly address: string;
  /** The time to live in seconds. */
  readonly ttl: number;
}

export interface ServerSettings {
  /** Each is `address` or `address:port`. */
  readonly servers: readonly string[];
  readonly timeoutMs: number;
  readonly attempts: number;
}

interface CachedAnswer {
  readonly addresses: readonly LookupAddress[];
  readonly untilMs: number;
}

const cachedMax = 1_000;
/** How much of /etc/hosts and /etc/resolv.conf counts. */
const fileBytesMax = 1024 * 1024;
/** The defaults of resolv.conf(5). */
const timeoutSecondsDefault = 5;
const attemptsDefault = 2;

export class PodNames {
  readonly #textOf: (path: string) => string;
  readonly #nameServer: NameServerAddress | undefined;
  readonly #ask: AskServers;
  readonly #cache = new Map<string, CachedAnswer>();
  readonly #hosts: FileView<HostsFile>;
  readonly #resolver: FileView<ResolverSettings>;

  /** `textOf` returns the content of a file of the container. */
  constructor(textOf: (path: string) => string, nameServer: NameServerAddress | undefined, ask: AskServers) {
    this.#textOf = textOf;
    this.#nameServer = nameServer;
    this.#ask = ask;
    this.#hosts = new FileView((text) => new HostsFile(text));
    this.#resolver = new FileView(parseResolverFile);
  }

  /**
   * Returns the name servers and their options. The address of the cluster's name server is replaced, because the
   * server cannot listen at its Service address on every machine.
   */
  get servers(): ServerSettings {
    const { servers, options } = this.#settings();
    const address = this.#nameServer;
    const numberOf = (name: string, value: number): number =>
      Number(options.find((option) => option.startsWith(`${name}:`))?.slice(name.length + 1)) || value;
    return {
      servers: servers.map((server) =>
        server === address?.serviceAddress ? `${address.address}:${address.port}` : server,
      ),
      timeoutMs: numberOf('timeout', timeoutSecondsDefault) * 1_000,
      attempts: numberOf('attempts', attemptsDefault),
    };
  }

  /** Returns the addresses in the hosts file. That of a node can lack `localhost`, as on Windows. */
  listed(name: string): readonly LookupAddress[] {
    const addresses = this.#hosts.read(this.#textOf('/etc/hosts')).addressesOf(name);
    return (addresses.length === 0 && name === 'localhost' ? ['127.0.0.1', '::1'] : addresses).map(withFamily);
  }

  /**
   * Resolves with all addresses. Rejects with the errors of getaddrinfo: ENOTFOUND, or EAI_AGAIN if no server has
   * replied.
   */
  async find(name: string, family: Family): Promise<readonly LookupAddress[]> {
    const own = this.listed(name).filter((found) => family === 0 || found.family === family);
    if (own.length > 0) return own;
    const key = `${family} ${name}`;
    const cached = this.#cache.get(key);
    if (cached !== undefined && cached.untilMs > Date.now()) return cached.addresses;
    const { addresses, ttl } = await this.#askForAny(name, family);
    this.#cache.delete(key);
    const [oldest] = this.#cache.keys();
    if (oldest !== undefined && this.#cache.size >= cachedMax) this.#cache.delete(oldest);
    this.#cache.set(key, { addresses, untilMs: Date.now() + ttl * 1_000 });
    return addresses;
  }

  async #askForAny(name: string, family: Family): Promise<{ addresses: readonly LookupAddress[]; ttl: number }> {
    const families = family === 0 ? ([4, 6] as const) : [family];
    let isIndeterminate = false;
    for (const whole of namesToTry(name, this.#settings())) {
      const { servers } = this;
      const outcomes = await Promise.allSettled(families.map((each) => this.#ask(whole, each, servers)));
      const answers = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
      if (answers.length > 0) {
        return {
          addresses: answers.map(({ address }) => withFamily(address)),
          ttl: Math.min(...answers.map(({ ttl }) => ttl)),
        };
      }
      isIndeterminate ||= outcomes.some(
        (outcome) => outcome.status === 'rejected' && !isNegativeAnswer(outcome.reason),
      );
    }
    throw lookupError(isIndeterminate ? 'EAI_AGAIN' : 'ENOTFOUND', name);
  }

  #settings(): ResolverSettings {
    return this.#resolver.read(this.#textOf('/etc/resolv.conf'));
  }
}

/** The parsed content of a file. It is parsed again when the file has changed. */
class FileView<Content> {
  readonly #parse: (text: string) => Content;
  #text = '';
  #content: Content;

  constructor(parse: (text: string) => Content) {
    this.#parse = parse;
    this.#content = parse('');
  }

  read(text: string): Content {
    if (text !== this.#text) this.#content = this.#parse(text);
    this.#text = text;
    return this.#content;
  }
}

/** Reads the beginning of a file that programs of the pod can make as large as they like. */
export function readNameFile(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() !== true) return '';
  const bytes = Buffer.alloc(Math.min(stats.size, fileBytesMax));
  const file = openSync(path, 'r');
  try {
    return bytes.toString('utf8', 0, readSync(file, bytes, 0, bytes.length, 0));
  } finally {
    closeSync(file);
  }
}

function withFamily(address: string): LookupAddress {
  return { address, family: address.includes(':') ? 6 : 4 };
}

/** Returns whether the server has replied that the name, or the requested type of address, does not exist. */
function isNegativeAnswer(error: unknown): boolean {
  return ['ENOTFOUND', 'ENODATA'].includes((error as NodeJS.ErrnoException).code ?? '');
}

const errorNumbers = { ENOTFOUND: -3008, EAI_AGAIN: -3001 } as const;

function lookupError(code: keyof typeof errorNumbers, hostname: string): Error {
  const error = new Error(`getaddrinfo ${code} ${hostname}`);
  return Object.assign(error, { errno: errorNumbers[code], code, syscall: 'getaddrinfo', hostname });
}

/** Returns the address for a name of the pod itself. Other names stay as they are. */
export function resolveInPod(host: string, pod: { readonly hostname: string; readonly address: string }): string {
  if (host === 'localhost' || host === '::1') return '127.0.0.1';
  return host === pod.hostname ? pod.address : host;
}
