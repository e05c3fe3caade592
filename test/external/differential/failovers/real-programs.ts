/**
 * Masters of real programs with their default timings, connected as kubeadm does it: a kube-apiserver uses the etcd of
 * its master, or all if it has none, and kube-controller-manager and kube-scheduler use this kube-apiserver.
 */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../../../src/base/assert.ts';
import { removeTreeSync } from '../../../../src/platform/system/files.ts';
import { accessFlags, adminToken, writeKubeconfig } from '../access.ts';
import type { Tree } from '../request.ts';
import {
  type ControlPlane,
  type Fault,
  isWithin,
  type Layout,
  mastersWith,
  type Part,
  type Role,
  until,
  withMaster,
} from './control-plane.ts';
import { httpsClient } from './https-client.ts';
import { Network, reservePort } from './network.ts';
import { send } from './probe.ts';
import { Program, versionOf } from './program.ts';

const files: Readonly<Record<Part, string>> = {
  store: 'etcd',
  api: 'kube-apiserver',
  controllers: 'kube-controller-manager',
  scheduler: 'kube-scheduler',
};

/** Returns the versions that go into the records. Throws if a program is missing. */
export function realVersions(assets: string): string {
  const remedy = 'Put it into the folder of --assets.';
  const [etcd, kubernetes] = Object.values(files).map((file) => versionOf(join(assets, file), '--version', remedy));
  versionOf('strace', '-V', 'Install the package strace.');
  const haproxy = versionOf('haproxy', '-v', 'Install the package haproxy.');
  return `Kubernetes ${kubernetes}, etcd ${etcd}, HAProxy ${haproxy}`;
}

export class RealPrograms implements ControlPlane {
  layout: Layout;
  readonly #assets: string;
  readonly #folder = mkdtempSync(join(tmpdir(), 'threemaster-compared-'));
  readonly #access = accessFlags(this.#folder);
  readonly #peerUrls = new Map<string, string>();
  readonly #ports = new Map<string, number>();
  readonly #programs = new Map<string, Program>();
  readonly #network = new Network();
  readonly #repairs = new Set<() => Promise<void>>();
  readonly #client = httpsClient((to) => this.#port(to === 'balancer' ? to : `${to}/api`), adminToken);
  readonly open$ = this.#client.open$;
  readonly nowMs = this.#client.nowMs;
  readonly sleep = this.#client.sleep;

  /** `assets` is the folder of the programs. They start with the first `repair`. */
  static async prepare(assets: string, layout: Layout): Promise<RealPrograms> {
    const plane = new RealPrograms(assets, layout);
    for (const master of mastersWith(layout, 'store')) await plane.#linkPeer(master);
    for (const master of mastersWith(layout, 'store')) await plane.#defineStore(master, 'new');
    for (const master of mastersWith(layout, 'api')) await plane.#defineServers(master);
    if (layout.hasBalancer) await plane.#defineBalancer();
    return plane;
  }

  private constructor(assets: string, layout: Layout) {
    this.#assets = assets;
    this.layout = layout;
  }

  leaderOf(role: Role): Promise<string> {
    const masters = mastersWith(this.layout, role);
    return until(this, `one leader of the ${role}`, async () => {
      const claims = await Promise.all(masters.map((master) => this.#leads(master, role)));
      return claims.filter(Boolean).length === 1 && masters[claims.indexOf(true)];
    });
  }

  async moveStoreLeader(to: string): Promise<void> {
    await until(this, `${to} to lead the store`, async () => {
      const leader = await this.leaderOf('store');
      const targetID = await this.#memberId(to);
      if (leader !== to) await this.#askEtcd(leader, 'maintenance/transfer-leadership', { targetID });
      return leader === to;
    });
  }

  async addMaster(parts: readonly Part[], { isLearner = false } = {}): Promise<string> {
    const master = `master-${this.layout.masters.length}`;
    await this.#changeMembers(master, 'add', { peerURLs: [await this.#linkPeer(master)], isLearner: true });
    this.layout = withMaster(this.layout, master, parts);
    await this.#defineStore(master, 'existing');
    this.#program(`${master}/store`).run();
    await (isLearner ? this.#memberId(master) : this.promoteMaster(master));
    if (parts.includes('api')) await this.#defineServers(master);
    for (const program of this.#programsIn(master)) program.run();
    return master;
  }

  async promoteMaster(master: string): Promise<void> {
    await this.#changeMembers(master, 'promote', { ID: await this.#memberId(master) });
  }

  async removeMaster(master: string): Promise<void> {
    const replica = this.#program(`${master}/store`);
    const others = this.#programsIn(master).filter((program) => program !== replica);
    await Promise.all(others.map((program) => program.end('SIGKILL')));
    const body = { ID: await this.#memberId(master) };
    await Promise.all([replica.end(), this.#changeMembers(master, 'remove', body)]);
    this.layout = withMaster(this.layout, master, []);
  }

  async inject(fault: Fault): Promise<() => Promise<void>> {
    const undo = await this.#begin(fault);
    const end = async (): Promise<void> => void (this.#repairs.delete(end) && (await undo()));
    this.#repairs.add(end);
    return end;
  }

  async repair(): Promise<void> {
    for (const end of this.#repairs) await end();
    this.#run('store');
    await this.leaderOf('store');
    this.#run('api');
    for (const master of mastersWith(this.layout, 'api')) {
      const isReady = async () => (await send(this, master, { method: 'GET', target: '/readyz' })).code === 200;
      await until(this, `the API server of ${master}`, isReady);
    }
    this.#programs.get('balancer')?.run();
    const roles = (['controllers', 'scheduler'] as const).filter((role) => mastersWith(this.layout, role).length > 0);
    for (const role of roles) this.#run(role);
    for (const role of roles) {
      await this.leaderOf(role);
      await until(this, `the ${role}`, async () => this.#run(role).every(({ log }) => /to acquire leader/i.test(log)));
    }
    if (this.layout.hasBalancer) await until(this, 'HAProxy', () => this.#areAllUp());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const end of this.#repairs) await end();
    await Promise.all([...this.#programs.values()].map((program) => program.end('SIGKILL')));
    this.#network.close();
    removeTreeSync(this.#folder);
  }

  async #begin(fault: Fault): Promise<() => unknown> {
    const { target } = fault;
    const programs = this.#programsIn(target);
    const run = () => programs.map((program) => program.run());
    switch (fault.type) {
      case 'kill':
        await Promise.all(programs.map((program) => program.end('SIGKILL')));
        return run;
      case 'pause':
        for (const program of programs) program.pause();
        return run;
      case 'restart':
        await Promise.all(programs.map((program) => program.end('SIGTERM').then(() => program.run())));
        return run;
      case 'slow': {
        const ends = programs.map((program) => program.slow());
        return () => ends.map((end) => end());
      }
      case 'slowDisk':
        return this.#slowDisk(target, fault.byMs);
      case 'cut':
        return this.#network.add({ target, peers: fault.peers, delayMs: Number.POSITIVE_INFINITY });
      case 'delay':
        return this.#network.add({ target, peers: fault.peers, delayMs: fault.byMs });
    }
  }

  async #slowDisk(master: string, byMs: number): Promise<() => unknown> {
    const tracer = new Program('strace', [
      '--follow-forks',
      '--trace=fsync,fdatasync',
      `--inject=fsync,fdatasync:delay_enter=${byMs}ms`,
      `--attach=${this.#program(`${master}/store`).process?.pid}`,
    ]);
    tracer.run();
    await until(this, 'strace to attach to etcd', async () => tracer.log.includes('attached'));
    return () => tracer.end('SIGTERM');
  }

  /** Creates the relay at which the other members reach the replica of a master. Resolves with its URL. */
  async #linkPeer(master: string): Promise<string> {
    const callerOf = (bytes: Buffer): string | undefined => {
      const url = /^x-peerurls: (\S+)/im.exec(bytes.toString('latin1'))?.[1];
      return [...this.#peerUrls].flatMap(([each, own]) => (own === url ? [`${each}/store`] : []))[0];
    };
    const url = urlOf(await this.#network.link(callerOf, `${master}/store`, await this.#newPort(`${master}/peer`)));
    this.#peerUrls.set(master, url);
    return url;
  }

  async #defineStore(master: string, state: 'new' | 'existing'): Promise<void> {
    const url = urlOf(await this.#newPort(`${master}/store`));
    const members = mastersWith(this.layout, 'store').map((each) => `${each}=${this.#peerUrls.get(each)}`);
    this.#define(master, 'store', [
      `--name=${master}`,
      `--data-dir=${join(this.#folder, master, 'data')}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${urlOf(this.#port(`${master}/peer`))}`,
      `--initial-advertise-peer-urls=${this.#peerUrls.get(master)}`,
      `--initial-cluster=${members.join()}`,
      `--initial-cluster-state=${state}`,
      `--quota-backend-bytes=${this.layout.quotaBytes ?? 0}`,
      // The default since etcd 3.5.
      '--pre-vote=true',
    ]);
  }

  /** Retries a change of the members as kubeadm does. It asks a member other than the one that the change concerns. */
  async #changeMembers(master: string, call: 'add' | 'promote' | 'remove', body: Tree): Promise<void> {
    const other = mastersWith(this.layout, 'store').find((each) => each !== master);
    const asked = must(other, 'another member');
    const isDone = async () => (await this.#askEtcd(asked, `cluster/member/${call}`, body)).members !== undefined;
    await until(this, `etcd to ${call} ${master}`, isDone, 500);
  }

  #memberId(master: string): Promise<string> {
    return until(this, `the replica of ${master}`, async () => (await this.#status(master)).header?.member_id);
  }

  async #defineServers(master: string): Promise<void> {
    const link = (part: Part, to: string) => this.#network.link(`${master}/${part}`, to, this.#port(to));
    const stores = mastersWith(this.layout, 'store');
    const used = this.layout.usesAllReplicas || !stores.includes(master) ? stores : [master];
    const storePorts = await Promise.all(used.map((each) => link('api', `${each}/store`)));
    this.#define(master, 'api', [
      ...this.#access,
      `--etcd-servers=${storePorts.map(urlOf).join()}`,
      `--secure-port=${await this.#newPort(`${master}/api`)}`,
      `--cert-dir=${join(this.#folder, master)}`,
    ]);
    for (const role of ['controllers', 'scheduler'] as const) {
      if (!mastersWith(this.layout, role).includes(master)) continue;
      const kubeconfig = writeKubeconfig(this.#folder, await link(role, `${master}/api`));
      const controllers = role === 'controllers' ? ['--controllers=deployment-controller,replicaset-controller'] : [];
      this.#define(master, role, [`--kubeconfig=${kubeconfig}`, '--secure-port=0', ...controllers]);
    }
  }

  async #defineBalancer(): Promise<void> {
    const server = (master: string) => `server ${master} 127.0.0.1:${this.#port(`${master}/api`)}`;
    const config = `
      global
        maxconn 500
      defaults
        timeout connect 5s
        timeout client 1h
        timeout server 1h
      listen api
        bind 127.0.0.1:${await this.#newPort('balancer')}
        mode tcp
        balance roundrobin
        option httpchk GET /readyz
        default-server check check-ssl verify none inter 2s fall 3 rise 2
        ${mastersWith(this.layout, 'api').map(server).join('\n')}
      listen statistics
        bind 127.0.0.1:${await this.#newPort('statistics')}
        mode http
        stats uri /\n`;
    const path = join(this.#folder, 'haproxy.cfg');
    writeFileSync(path, config);
    this.#programs.set('balancer', new Program('haproxy', ['-db', '-f', path]));
  }

  async #areAllUp(): Promise<boolean> {
    const asked = fetch(`${urlOf(this.#port('statistics'))}/;csv`);
    const table = await asked.then((response) => response.text()).catch(() => '');
    return table.match(/^api,master-.*,UP,/gm)?.length === mastersWith(this.layout, 'api').length;
  }

  #define(master: string, part: Part, flags: readonly string[]): void {
    this.#programs.set(`${master}/${part}`, new Program(join(this.#assets, files[part]), flags));
  }

  async #leads(master: string, role: Role): Promise<boolean> {
    const { isRunning, log } = this.#program(`${master}/${role}`);
    if (role !== 'store') return isRunning && /successfully acquired lease/i.test(log);
    const status = await this.#status(master);
    return status.leader !== undefined && status.leader === status.header.member_id;
  }

  #status(master: string): Promise<Tree> {
    return this.#askEtcd(master, 'maintenance/status');
  }

  #askEtcd(master: string, call: string, body: Tree = {}): Promise<Tree> {
    const url = `${urlOf(this.#port(`${master}/store`))}/v3/${call}`;
    const asked = fetch(url, { method: 'POST', body: JSON.stringify(body) });
    return asked.then((response) => response.json()).catch(() => ({}));
  }

  #run(part: Part): readonly Program[] {
    const programs = mastersWith(this.layout, part).map((master) => this.#program(`${master}/${part}`));
    for (const program of programs) program.run();
    return programs;
  }

  #programsIn(target: string): readonly Program[] {
    return [...this.#programs].flatMap(([part, program]) => (isWithin(part, target) ? [program] : []));
  }

  #program(part: string): Program {
    return must(this.#programs.get(part), `a program for ${part}`);
  }

  async #newPort(name: string): Promise<number> {
    this.#ports.set(name, await reservePort());
    return this.#port(name);
  }

  #port(name: string): number {
    return must(this.#ports.get(name), `the port of ${name}`);
  }
}

function urlOf(port: number): string {
  return `http://127.0.0.1:${port}`;
}
