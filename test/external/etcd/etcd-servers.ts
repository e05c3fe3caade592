/** A real etcd of one or more members on this machine, for tests of clusters that have their data there. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { makeCertificates, makeClientCertificate } from '../../../src/platform/data-directory/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { findPackaged } from '../../support/installed.ts';

const environment = { ...process.env, ETCDCTL_API: '3' };
const healthChecksMax = 10;

/** The members get an empty environment, in which a name would not be looked up in the user's PATH. */
const etcd = findPackaged('etcd', 'etcd-server');
const etcdctl = findPackaged('etcdctl', 'etcd-client');

/** Whether this machine has the programs `etcd` and `etcdctl`. */
export const hasEtcd = etcd !== null && etcdctl !== null;

if (!hasEtcd) process.stderr.write('skipped: tests with a real etcd need the programs etcd and etcdctl\n');

interface Tls {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

interface StartOptions {
  readonly hasTls?: boolean;
  readonly flags?: readonly string[];
  readonly snapshot?: string;
  /** The folder for the data. Default: the one for temporary files. */
  readonly parent?: string;
}

export class EtcdServers implements AsyncDisposable {
  readonly endpoints: string[];
  /** PEM strings for clients; null without TLS. */
  readonly tls: Tls | null;
  /** Makes the certificate of another user. */
  readonly clientOf: (user: string) => Promise<Tls>;
  readonly #folder: string;
  readonly #flags: string[][];
  readonly #members: (ChildProcess | undefined)[] = [];

  private constructor(folder: string, endpoints: string[], flags: string[][], { tls, clientOf }: Authority) {
    this.#folder = folder;
    this.endpoints = endpoints;
    this.#flags = flags;
    this.tls = tls;
    this.clientOf = clientOf;
  }

  /** `flags` are given to each member. The members can start with the data of a snapshot. */
  static async start(count: number, options: StartOptions = {}): Promise<EtcdServers> {
    const { hasTls = false, flags = [], snapshot, parent = tmpdir() } = options;
    const folder = await mkdtemp(join(parent, 'threemaster-etcd-'));
    const authority = hasTls ? await writeCertificates(folder) : noAuthority;
    const members: { client: string; peer: string }[] = [];
    for (let index = 0; index < count; index += 1) {
      const scheme = hasTls ? 'https' : 'http';
      members.push({
        client: `${scheme}://127.0.0.1:${await freePort()}`,
        peer: `http://127.0.0.1:${await freePort()}`,
      });
    }
    const initial = members.map(({ peer }, index) => `m${index}=${peer}`).join(',');
    const all = members.map((urls, index) => [
      ...memberFlags(folder, index, urls, initial),
      ...(hasTls ? tlsFlags(folder) : []),
      ...flags,
    ]);
    const servers = new EtcdServers(
      folder,
      members.map(({ client }) => client),
      all,
      authority,
    );
    if (snapshot !== undefined) {
      for (const [index, { peer }] of members.entries()) {
        await servers.ctl('snapshot', 'restore', snapshot, ...identityFlags(folder, index, peer, initial));
      }
    }
    for (let index = 0; index < count; index += 1) servers.run(index);
    await servers.#untilHealthy();
    return servers;
  }

  /** On a busy machine, the members can need longer to start than one check waits. */
  async #untilHealthy(): Promise<void> {
    for (let checksLeft = healthChecksMax - 1; ; checksLeft -= 1) {
      try {
        await this.ctl('endpoint', 'health', '--command-timeout=5s');
        return;
      } catch (error) {
        if (checksLeft === 0) throw error;
      }
    }
  }

  /** Starts a member without TLS after `member add`, which prints `initial`. Its name is `m` and its index. */
  async join(peer: string, initial: string): Promise<void> {
    const client = `http://127.0.0.1:${await freePort()}`;
    const index = this.endpoints.push(client) - 1;
    this.#flags.push([
      ...memberFlags(this.#folder, index, { client, peer }, initial),
      '--initial-cluster-state=existing',
    ]);
    this.run(index);
  }

  /** Starts a member, or starts it again with its data. */
  run(index: number): void {
    this.#members[index] = spawn(etcd ?? 'etcd', this.#flags[index] ?? [], { stdio: 'ignore', env: {} });
  }

  async kill(index: number): Promise<void> {
    const member = this.#members[index];
    if (member === undefined || member.exitCode !== null || member.signalCode !== null) return;
    const exited = once(member, 'exit');
    member.kill('SIGKILL');
    await exited;
  }

  get pids(): number[] {
    return this.#members.flatMap((member) => member?.pid ?? []);
  }

  pause(index: number): void {
    this.#members[index]?.kill('SIGSTOP');
  }

  resume(index: number): void {
    this.#members[index]?.kill('SIGCONT');
  }

  /** Returns the index of the leader. */
  async leader(): Promise<number> {
    const text = await this.ctl('endpoint', 'status', '--write-out=json');
    const statuses = (JSON.parse(text.replace(/(_id|leader)":(\d+)/g, '$1":"$2"')) as StatusOfMember[]).map(
      ({ Endpoint: endpoint, Status: status }) => ({ endpoint, isLeader: status.header.member_id === status.leader }),
    );
    return this.endpoints.indexOf(statuses.find(({ isLeader }) => isLeader)?.endpoint ?? '');
  }

  /** Resolves with what `etcdctl` prints; rejects if it fails. */
  async ctl(...words: string[]): Promise<string> {
    const secure = this.tls === null ? [] : clientFlags(this.#folder);
    const flags = ['--endpoints', this.endpoints.join(','), '--command-timeout', '20s', ...secure];
    const { stdout } = await promisify(execFile)(etcdctl ?? 'etcdctl', [...flags, ...words], { env: environment });
    return stdout.trim();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.endpoints.map((_endpoint, index) => this.kill(index)));
    await rm(this.#folder, { recursive: true });
  }
}

interface StatusOfMember {
  readonly Endpoint: string;
  readonly Status: { readonly header: { readonly member_id: string }; readonly leader: string };
}

interface Authority {
  readonly tls: Tls | null;
  readonly clientOf: (user: string) => Promise<Tls>;
}

const noAuthority: Authority = { tls: null, clientOf: () => Promise.reject(new Error('this etcd has no TLS')) };

async function writeCertificates(folder: string): Promise<Authority> {
  const certificates = await makeCertificates();
  const clientOf = async (user: string): Promise<Tls> => {
    const { certificate: cert, key } = await makeClientCertificate(certificates, user, []);
    return { ca: certificates.authority, cert, key };
  };
  const tls = await clientOf('root');
  const files = {
    'ca.crt': certificates.authority,
    'server.crt': certificates.server,
    'server.key': certificates.serverKey,
    'client.crt': tls.cert,
    'client.key': tls.key,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text, { mode: 0o600 });
  return { tls, clientOf };
}

function identityFlags(folder: string, index: number, peer: string, initial: string): string[] {
  const name = `m${index}`;
  return [
    `--name=${name}`,
    `--data-dir=${join(folder, name)}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=${initial}`,
  ];
}

function memberFlags(
  folder: string,
  index: number,
  { client, peer }: { client: string; peer: string },
  initial: string,
): string[] {
  const urls = [`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-peer-urls=${peer}`];
  return [...identityFlags(folder, index, peer, initial), ...urls, '--logger=zap', '--log-level=error'];
}

function tlsFlags(folder: string): readonly string[] {
  const [ca, cert, key] = ['ca.crt', 'server.crt', 'server.key'].map((name) => join(folder, name)) as [
    string,
    string,
    string,
  ];
  return ['--client-cert-auth', '--trusted-ca-file', ca, '--cert-file', cert, '--key-file', key];
}

function clientFlags(folder: string): readonly string[] {
  return [
    '--cacert',
    join(folder, 'ca.crt'),
    '--cert',
    join(folder, 'client.crt'),
    '--key',
    join(folder, 'client.key'),
  ];
}
