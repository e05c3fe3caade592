/**
 * Resolves the DNS names that do not belong to the cluster, with the hosts file and the name servers of this machine.
 */
import type { SoaRecord } from 'node:dns';
import { Resolver } from 'node:dns/promises';
import { readFileSync, statSync } from 'node:fs';
import type { AnswerCode, NameAnswer, NameRecord, Question } from '../../../kubernetes/ports/name-server-port.ts';
import { HostsFile } from '../../../node/names/hosts-file.ts';
import { forwardAttempts, forwardedMax, forwardTimeoutMs } from './limits.ts';

export interface MachineNamesOptions {
  readonly hostsFile: string;
  /** Name servers as `address` or `address:port`. Default: those of the machine. */
  readonly servers?: readonly string[];
}

type Found = { readonly ttl?: number } & Pick<NameRecord, 'type' | 'data'>;

/** For records without a TTL. Node.js only returns the TTL of addresses. */
const ttlDefault = 30;

/** The functions of Node.js for each type of record. */
const lookups: Readonly<Record<string, (resolver: Resolver, name: string) => Promise<readonly Found[]>>> = {
  A: async (resolver, name) =>
    (await resolver.resolve4(name, { ttl: true })).map(({ address: data, ttl }) => ({ type: 'A', data, ttl })),
  AAAA: async (resolver, name) =>
    (await resolver.resolve6(name, { ttl: true })).map(({ address: data, ttl }) => ({ type: 'AAAA', data, ttl })),
  CNAME: async (resolver, name) => (await resolver.resolveCname(name)).map((data) => ({ type: 'CNAME', data })),
  NS: async (resolver, name) => (await resolver.resolveNs(name)).map((data) => ({ type: 'NS', data })),
  PTR: async (resolver, name) => (await resolver.resolvePtr(name)).map((data) => ({ type: 'PTR', data })),
  TXT: async (resolver, name) => (await resolver.resolveTxt(name)).map((data) => ({ type: 'TXT', data })),
  MX: async (resolver, name) =>
    (await resolver.resolveMx(name)).map(({ priority, exchange }) => ({
      type: 'MX',
      data: { preference: priority, exchange },
    })),
  SRV: async (resolver, name) =>
    (await resolver.resolveSrv(name)).map(({ priority, weight, port, name: target }) => ({
      type: 'SRV',
      data: { priority, weight, port, target },
    })),
  SOA: async (resolver, name) => [{ type: 'SOA', data: authorityOf(await resolver.resolveSoa(name)) }],
};

const codeOfError: Readonly<Record<string, AnswerCode>> = {
  ENOTFOUND: 'NXDOMAIN',
  ENODATA: 'NOERROR',
  EREFUSED: 'REFUSED',
  ENOTIMP: 'NOTIMP',
};

export class MachineNames {
  readonly #options: MachineNamesOptions;
  readonly #asking = new Set<Resolver>();
  /**
   * The addresses at which this process itself answers. It must not send questions to them, because that would be an
   * endless loop.
   */
  readonly #own = new Set<string>();
  #hosts = { file: new HostsFile(''), modifiedMs: 0 };

  constructor(options: MachineNamesOptions) {
    this.#options = options;
  }

  /** Excludes an address and port from the name servers. */
  avoid(host: string, port: number): void {
    this.#own.add(port === 53 ? host : `${host}:${port}`);
  }

  /** Resolves with the records of a name. With `isLocal`, only the hosts file is used. Never rejects. */
  async find({ name, type }: Question, isLocal: boolean): Promise<NameAnswer> {
    const listed = this.#listed(name, type);
    if (listed !== null) return answerOf(name, 'NOERROR', listed);
    if (isLocal) return answerOf(name, 'NXDOMAIN');
    const lookup = lookups[type];
    if (lookup === undefined) return answerOf(name, 'NOTIMP');
    if (this.#asking.size >= forwardedMax) return answerOf(name, 'REFUSED');
    return this.#ask(name, lookup);
  }

  close(): void {
    for (const resolver of this.#asking) resolver.cancel();
  }

  async #ask(
    name: string,
    lookup: (resolver: Resolver, name: string) => Promise<readonly Found[]>,
  ): Promise<NameAnswer> {
    // A new resolver for each question uses the current settings of the machine.
    const resolver = new Resolver({ timeout: forwardTimeoutMs, tries: forwardAttempts });
    const servers = (this.#options.servers ?? resolver.getServers()).filter((server) => !this.#own.has(server));
    if (servers.length === 0) return answerOf(name, 'SERVFAIL');
    this.#asking.add(resolver);
    try {
      resolver.setServers(servers);
      return answerOf(name, 'NOERROR', await lookup(resolver, name));
    } catch (error) {
      return answerOf(name, codeOfError[(error as NodeJS.ErrnoException).code ?? ''] ?? 'SERVFAIL');
    } finally {
      this.#asking.delete(resolver);
    }
  }

  /**
   * Returns the records of a name in the hosts file. Returns null if the name is not there, and an empty list if it has
   * no records of that type.
   */
  #listed(name: string, type: string): readonly Found[] | null {
    const hosts = this.#hostsFile();
    const reversed = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\.in-addr\.arpa$/i.exec(name);
    if (reversed !== null) {
      const names = hosts.namesOf(reversed.slice(1).reverse().join('.'));
      return names.length === 0 ? null : type === 'PTR' ? names.map((data) => ({ type, data })) : [];
    }
    const isMachine = /(^|\.)localhost$/i.test(name);
    const addresses = isMachine ? ['127.0.0.1', '::1'] : hosts.addressesOf(name);
    if (addresses.length === 0) return null;
    return addresses
      .map((data): Found => ({ type: data.includes(':') ? 'AAAA' : 'A', data }))
      .filter((found) => found.type === type);
  }

  #hostsFile(): HostsFile {
    const { hostsFile } = this.#options;
    const modifiedMs = statSync(hostsFile, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (modifiedMs !== this.#hosts.modifiedMs) {
      this.#hosts = { file: new HostsFile(textOf(hostsFile)), modifiedMs };
    }
    return this.#hosts.file;
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // The file was deleted, or cannot be read.
    return '';
  }
}

function answerOf(name: string, code: AnswerCode, found: readonly Found[] = []): NameAnswer {
  const answers = found.map((record) => ({ name, ttl: ttlDefault, ...record }) as NameRecord);
  return { code, isAuthoritative: false, answers, authorities: [], additionals: [] };
}

function authorityOf({ nsname, hostmaster, minttl, serial, refresh, retry, expire }: SoaRecord) {
  return { mname: nsname, rname: hostmaster, serial, refresh, retry, expire, minimum: minttl };
}
