/**
 * The DNS client behind the built-in `dig`, `nslookup`, `host` and `getent`. It queries the name server in the
 * container's /etc/resolv.conf, optionally with its search domains, and returns the records as text.
 */
import dns from 'node:dns';
import { type ResolverSettings } from '../../../kubernetes/ports/resolver-settings.ts';
import { namesToTry, parseResolverFile } from '../../../node/names/resolver-file.ts';
import type { Container } from '../../node-pods/container/container.ts';

export interface FoundNames {
  readonly type: 'found';
  /** The fully qualified name. */
  readonly name: string;
  /** The names to which the CNAME records lead, in order. */
  readonly aliases: readonly string[];
  /** In text form. Names end with a dot. */
  readonly records: readonly string[];
  /** The time to live, if the resolver returns it. */
  readonly ttlSeconds: number | null;
}

/** `NXDOMAIN`, `SERVFAIL`; `TIMEOUT` if no server responds; `NODATA` if the name has no such records. */
export interface NoNames {
  readonly type: 'missing';
  readonly code: string;
}

type Lookup = (resolver: dns.promises.Resolver, name: string) => Promise<readonly (string | dns.RecordWithTtl)[]>;

const lookups: Readonly<Record<string, Lookup>> = {
  A: (resolver, name) => resolver.resolve4(name, { ttl: true }),
  AAAA: (resolver, name) => resolver.resolve6(name, { ttl: true }),
  CNAME: async (resolver, name) => (await resolver.resolveCname(name)).map(dotted),
  NS: async (resolver, name) => (await resolver.resolveNs(name)).map(dotted),
  PTR: async (resolver, name) => (await resolver.resolvePtr(name)).map(dotted),
  TXT: async (resolver, name) =>
    (await resolver.resolveTxt(name)).map((parts) => parts.map((part) => JSON.stringify(part)).join(' ')),
  MX: async (resolver, name) =>
    (await resolver.resolveMx(name)).map(({ priority, exchange }) => `${priority} ${dotted(exchange)}`),
  SRV: async (resolver, name) =>
    (await resolver.resolveSrv(name)).map(
      ({ priority, weight, port, name: target }) => `${priority} ${weight} ${port} ${dotted(target)}`,
    ),
  SOA: async (resolver, name) => {
    const { nsname, hostmaster, serial, refresh, retry, expire, minttl } = await resolver.resolveSoa(name);
    return [[dotted(nsname), dotted(hostmaster), serial, refresh, retry, expire, minttl].join(' ')];
  },
};

const codeOfError: Readonly<Record<string, string>> = {
  ENOTFOUND: 'NXDOMAIN',
  ENODATA: 'NODATA',
  ESERVFAIL: 'SERVFAIL',
  EREFUSED: 'REFUSED',
  ENOTIMP: 'NOTIMP',
  EFORMERR: 'FORMERR',
};

const aliasesMax = 10;

export function knowsType(type: string): boolean {
  return Object.hasOwn(lookups, type);
}

export class NameQuestions {
  readonly settings: ResolverSettings;
  /** The name server, as the user has named it. */
  readonly server: string;
  readonly #resolver: dns.promises.Resolver;

  /** `server` is the address of a name server. Default: those of the container. */
  constructor(settings: ResolverSettings, server?: string) {
    const [own = '127.0.0.1'] = settings.servers;
    this.settings = settings;
    this.server = server ?? own;
    this.#resolver = new dns.promises.Resolver({ timeout: 5_000, tries: 2 });
    if (this.server !== own) this.#resolver.setServers([this.server]);
  }

  /**
   * Resolves a name. With `isSearching`, tries the search domains of the container and returns the first name that
   * exists.
   */
  async find(name: string, type: string, isSearching: boolean): Promise<FoundNames | NoNames> {
    const names = isSearching ? namesToTry(name, this.settings) : [name.replace(/\.$/, '')];
    let code = 'NXDOMAIN';
    for (const whole of names) {
      const outcome = await this.#ask(whole, type);
      if (outcome.type === 'found') return outcome;
      // Other codes take precedence over NXDOMAIN, because the name exists or may exist.
      if (outcome.code !== 'NXDOMAIN') code = outcome.code;
    }
    return { type: 'missing', code };
  }

  async #ask(name: string, type: string): Promise<FoundNames | NoNames> {
    try {
      const found = (await lookups[type]?.(this.#resolver, name)) ?? [];
      const records = found.map((record) => (typeof record === 'string' ? record : record.address));
      const [first] = found;
      const ttlSeconds = typeof first === 'object' ? first.ttl : null;
      const isAddress = type === 'A' || type === 'AAAA';
      return { type: 'found', name, aliases: isAddress ? await this.#aliasesOf(name) : [], records, ttlSeconds };
    } catch (error) {
      return { type: 'missing', code: codeOfError[(error as NodeJS.ErrnoException).code ?? ''] ?? 'TIMEOUT' };
    }
  }

  async #aliasesOf(name: string): Promise<readonly string[]> {
    const aliases: string[] = [];
    for (let at: string | undefined = name; at !== undefined && aliases.length < aliasesMax; at = aliases.at(-1)) {
      const [next] = await this.#resolver.resolveCname(at).catch((): readonly string[] => []);
      if (next === undefined) break;
      aliases.push(next);
    }
    return aliases;
  }
}

/** Creates a DNS client with this container's resolver settings. `server` is an IP address that overrides them. */
export async function questionsOf(container: Container, server?: string): Promise<NameQuestions> {
  const text = await container.fs.readText('/etc/resolv.conf').catch(() => '');
  return new NameQuestions(parseResolverFile(text), server);
}

function dotted(name: string): string {
  return `${name}.`;
}
