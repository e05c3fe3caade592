/**
 * Masters of real programs with their default timings, connected as kubeadm does it: each has an etcd, a kube-apiserver
 * that uses this etcd, and a kube-controller-manager and a kube-scheduler that use this kube-apiserver.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../../src/base/assert.ts';
import { removeTreeSync } from '../../../src/platform/system/files.ts';
import { freePort } from '../../free-port.ts';
import { accessFlags, adminToken, writeKubeconfig } from '../access.ts';
import type { Tree } from '../request.ts';
import { type ControlPlane, type Layout, type Role, until } from './control-plane.ts';
import { httpsClient } from './https-client.ts';
import { PeerNetwork } from './peer-network.ts';
import { send } from './probe.ts';

interface Addresses {
  readonly apiPort: number;
  readonly etcdUrl: string;
  readonly peerPort: number;
  readonly peerUrl: string;
}

class Program {
  process: ChildProcess | undefined;
  /** What the current process has logged. */
  log = '';
  readonly #file: string;
  readonly #flags: readonly string[];

  constructor(file: string, flags: readonly string[]) {
    this.#file = file;
    this.#flags = flags;
  }

  get isRunning(): boolean {
    return this.process?.exitCode === null && this.process.signalCode === null;
  }

  /** Starts the program, or lets it continue. */
  run(): void {
    if (this.isRunning) return void this.process?.kill('SIGCONT');
    this.log = '';
    const env = { ...process.env, GOGC: '400' };
    this.process = spawn(this.#file, this.#flags, { env, stdio: ['ignore', 'ignore', 'pipe'] });
    this.process.stderr?.on('data', (text) => {
      this.log += text;
    });
  }

  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    if (this.process === undefined || !this.isRunning) return;
    this.process.kill(signal);
    await once(this.process, 'exit');
  }
}

export class RealPrograms implements ControlPlane {
  readonly masters: readonly string[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'threemaster-compared-'));
  readonly #addresses = new Map<string, Addresses>();
  readonly #programs = new Map<string, Program>();
  readonly #network = new PeerNetwork();
  readonly #client = httpsClient((master) => this.#at(master).apiPort, adminToken);
  readonly open$ = this.#client.open$;
  readonly nowMs = this.#client.nowMs;
  readonly sleep = this.#client.sleep;
  #tracer: Program | undefined;

  /** `assets` is the folder of the programs. They start with the first `repair`. */
  static async prepare(assets: string, layout: Layout): Promise<RealPrograms> {
    const plane = new RealPrograms(layout);
    for (const master of plane.masters) {
      const peerPort = await freePort();
      const peerUrl = await plane.#network.add(peerPort);
      const etcdUrl = `http://127.0.0.1:${await freePort()}`;
      plane.#addresses.set(master, { apiPort: await freePort(), etcdUrl, peerPort, peerUrl });
    }
    const access = accessFlags(plane.#folder);
    for (const master of plane.masters) plane.#define(master, assets, layout, access);
    return plane;
  }

  private constructor({ masters }: Layout) {
    this.masters = Array.from({ length: masters }, (_, index) => `master-${index}`);
  }

  leaderOf(role: Role): Promise<string> {
    return until(this, `one leader of the ${role}`, async () => {
      const claims = await Promise.all(this.masters.map((master) => this.#leads(master, role)));
      return claims.filter(Boolean).length === 1 && this.masters[claims.indexOf(true)];
    });
  }

  kill(part: string): Promise<void> {
    return this.#program(part).end('SIGKILL');
  }

  async pause(part: string): Promise<void> {
    this.#program(part).process?.kill('SIGSTOP');
  }

  async restartGracefully(part: string): Promise<void> {
    await this.#program(part).end('SIGTERM');
    this.#program(part).run();
  }

  async cutOff(master: string): Promise<void> {
    this.#network.cut(this.#at(master).peerUrl);
  }

  async slowDisk(master: string, byMs: number): Promise<void> {
    const tracer = new Program('strace', [
      '--follow-forks',
      '--trace=fsync,fdatasync',
      `--inject=fsync,fdatasync:delay_enter=${byMs}ms`,
      `--attach=${this.#program(`${master}/store`).process?.pid}`,
    ]);
    this.#tracer = tracer;
    tracer.run();
    await until(this, 'strace', async () => tracer.log.includes('attached'));
  }

  async repair(): Promise<void> {
    await this.#tracer?.end('SIGTERM');
    this.#network.heal();
    this.#run('store');
    await this.leaderOf('store');
    this.#run('api');
    for (const master of this.masters) {
      const isReady = async () => (await send(this, master, { method: 'GET', target: '/readyz' })).code === 200;
      await until(this, `the API server of ${master}`, isReady);
    }
    const roles = ['controllers', 'scheduler'] as const;
    for (const role of roles) this.#run(role);
    for (const role of roles) {
      // A leader that has lost its lease exits.
      await this.leaderOf(role);
      await until(this, `the ${role}`, async () => this.#run(role).every(({ log }) => /to acquire leader/i.test(log)));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#tracer, ...this.#programs.values()].map(async (program) => program?.end('SIGKILL')));
    this.#network.close();
    removeTreeSync(this.#folder);
  }

  #define(master: string, assets: string, layout: Layout, access: readonly string[]): void {
    const { apiPort, etcdUrl, peerPort, peerUrl } = this.#at(master);
    const define = (part: string, name: string, flags: readonly string[]): void =>
      void this.#programs.set(`${master}/${part}`, new Program(join(assets, name), flags));
    define('store', 'etcd', [
      `--name=${master}`,
      `--data-dir=${join(this.#folder, master, 'data')}`,
      `--listen-client-urls=${etcdUrl}`,
      `--advertise-client-urls=${etcdUrl}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${this.masters.map((each) => `${each}=${this.#at(each).peerUrl}`).join()}`,
      `--quota-backend-bytes=${layout.quotaBytes ?? 0}`,
      // The default since etcd 3.5.
      '--pre-vote=true',
    ]);
    define('api', 'kube-apiserver', [
      ...access,
      `--etcd-servers=${layout.usesAllReplicas ? this.masters.map((each) => this.#at(each).etcdUrl).join() : etcdUrl}`,
      `--secure-port=${apiPort}`,
      `--cert-dir=${join(this.#folder, master)}`,
    ]);
    const client = [`--kubeconfig=${writeKubeconfig(this.#folder, apiPort)}`, '--secure-port=0'];
    const controllers = '--controllers=deployment-controller,replicaset-controller';
    define('controllers', 'kube-controller-manager', [...client, controllers]);
    define('scheduler', 'kube-scheduler', client);
  }

  async #leads(master: string, role: Role): Promise<boolean> {
    const { isRunning, log } = this.#program(`${master}/${role}`);
    if (role !== 'store') return isRunning && /successfully acquired lease/i.test(log);
    const asked = fetch(`${this.#at(master).etcdUrl}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    const status: Tree = await asked.then((response) => response.json()).catch(() => ({}));
    return status.leader !== undefined && status.leader === status.header.member_id;
  }

  #run(part: string): readonly Program[] {
    const programs = this.masters.map((master) => this.#program(`${master}/${part}`));
    for (const program of programs) program.run();
    return programs;
  }

  #program(part: string): Program {
    return must(this.#programs.get(part), `a program for ${part}`);
  }

  #at(master: string): Addresses {
    return must(this.#addresses.get(master), `the addresses of ${master}`);
  }
}
