/**
 * Machines for tests: network namespaces that are connected by virtual links. They cannot reach anything else. Making
 * them needs the permissions of root on Linux.
 */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasEtcd } from './etcd-servers.ts';

const prefix = `tm${process.pid}`;

function ip(line: string): void {
  execFileSync('ip', line.split(' '), { stdio: 'pipe' });
}

function canConnectMachines(): boolean {
  try {
    ip(`netns add ${prefix}-try`);
    ip(`netns del ${prefix}-try`);
    return true;
  } catch {
    process.stderr.write('skipped: tests with several machines need network namespaces, which only root can make\n');
    return false;
  }
}

export const hasMachines = hasEtcd && canConnectMachines();

export class MachineNetwork implements Disposable {
  readonly #count: number;
  readonly #folder = mkdtempSync(join(tmpdir(), 'threemaster-machines-'));
  readonly #etcd: readonly ChildProcess[];
  /** The URLs of the members of an etcd, separated by commas. */
  readonly etcd: string;

  /** Each of the first `members` machines runs a member of one etcd. */
  constructor(count: number, members = 1) {
    this.#count = count;
    ip(`netns add ${prefix}-hub`);
    ip(`-n ${prefix}-hub link add bridge type bridge`);
    ip(`-n ${prefix}-hub link set bridge up`);
    for (let index = 0; index < count; index += 1) {
      const name = this.#name(index);
      ip(`netns add ${name}`);
      ip(`-n ${name} link set lo up`);
      ip(`link add eth0 netns ${name} type veth peer name port${index} netns ${prefix}-hub`);
      ip(`-n ${prefix}-hub link set port${index} master bridge`);
      ip(`-n ${name} addr add ${this.address(index)}/24 dev eth0`);
      ip(`-n ${name} link set eth0 up`);
      this.connect(index);
    }
    const indexes = Array.from({ length: members }, (_, index) => index);
    const all = indexes.map((index) => `m${index}=${this.#url(index, 2380)}`).join(',');
    this.etcd = indexes.map((index) => this.#url(index, 2379)).join(',');
    this.#etcd = indexes.map((index) => this.#startMember(index, all));
  }

  #url(index: number, port: number): string {
    return `http://${this.address(index)}:${port}`;
  }

  #startMember(index: number, all: string): ChildProcess {
    const [client, peer] = [this.#url(index, 2379), this.#url(index, 2380)];
    const urls = `--listen-client-urls ${client} --advertise-client-urls ${client} --listen-peer-urls ${peer}`;
    const peers = `--initial-advertise-peer-urls ${peer} --initial-cluster ${all}`;
    const folder = join(this.#folder, `m${index}`);
    const line = `etcd --name m${index} --data-dir ${folder} ${urls} ${peers} --log-level error`;
    const [program = '', ...words] = [...this.within(index), ...line.split(' ')];
    return spawn(program, words, { stdio: 'ignore' });
  }

  address(index: number): string {
    return `10.77.0.${index + 1}`;
  }

  /** Returns the command that runs another one on a machine. */
  within(index: number): readonly string[] {
    return ['ip', 'netns', 'exec', this.#name(index)];
  }

  connect(index: number): void {
    ip(`-n ${prefix}-hub link set port${index} up`);
  }

  cutOff(index: number): void {
    ip(`-n ${prefix}-hub link set port${index} down`);
  }

  /**
   * Resolves with what a server answers to a program of a machine; rejects if it refuses. With `body`, the program
   * sends it as JSON.
   */
  async fetch(
    index: number,
    url: string,
    { token = '', body = null as object | null, method = body === null ? 'GET' : 'POST' } = {},
  ): Promise<string> {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const options = { method, headers, ...(body === null ? {} : { body: JSON.stringify(body) }) };
    const script = `fetch(${JSON.stringify(url)}, ${JSON.stringify(options)})
      .then(async (answer) => (answer.ok ? answer.text() : Promise.reject(new Error(await answer.text()))))
      .then(console.log)`;
    const env = { ...process.env, NODE_TLS_REJECT_UNAUTHORIZED: '0', NODE_NO_WARNINGS: '1' };
    const [program = '', ...words] = [...this.within(index), process.execPath, '-e', script];
    const { stdout } = await promisify(execFile)(program, words, { env, timeout: 20_000 });
    return stdout.trim();
  }

  [Symbol.dispose](): void {
    for (const member of this.#etcd) member.kill('SIGKILL');
    for (let index = 0; index < this.#count; index += 1) ip(`netns del ${this.#name(index)}`);
    ip(`netns del ${prefix}-hub`);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #name(index: number): string {
    return `${prefix}-${index}`;
  }
}
