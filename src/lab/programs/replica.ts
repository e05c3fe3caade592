/**
 * One replica of a program in one run: its proxy, its starts, the crashes that the run plans, and its own exits. Each
 * start is a process group of its own. It ends with this process, even if this process is killed.
 */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../base/assert.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { makeTemporaryFolder, removeTemporaryFolder } from '../../platform/data-directory/temporary-folders.ts';
import { Guard, markVariable } from '../../platform/io/programs/guard.ts';
import { removeTree } from '../../platform/system/files.ts';
import { signalTree, startTree } from '../../platform/system/processes.ts';
import { openProxy, type ProgramProxy } from './program-proxy.ts';
import type { ProxiedExchange } from './proxied-exchange.ts';
import type { RunContext } from './run-context.ts';

/** A program that ends by itself is started again after a pause, as in a cluster, but not for ever. */
const pauseMs = 1_000;
const exitsMax = 5;
const outputLinesMax = 20;

export class Replica {
  /** From 1. */
  readonly number: number;
  /** `starting` until the program has asked its cluster for something. */
  state: 'down' | 'starting' | 'working' = 'starting';
  /** While true, its requests and watch events wait, and it stays down if it ends by itself. */
  isCutOff = false;
  /** How the program has ended by itself, unless it had lost its Lease. */
  readonly exits: string[] = [];
  /** The leases that it has asked for, as `namespace/name`, and whether it has written them. */
  readonly leases = new Map<string, boolean>();
  /** How often it has made each request since the last rest or start. */
  readonly repetitions = new Map<string, number>();
  readonly #context: RunContext;
  readonly #proxy: ProgramProxy;
  readonly #folder: string;
  readonly #guard: Guard;
  #child: ChildProcess | null = null;
  /** What is under way: a crash, or a start. */
  #change: Promise<void> = Promise.resolve();
  #output = '';
  #exitCount = 0;

  /** `take` answers its requests. If the program cannot be run, the run gets an error. */
  static async start(
    context: RunContext,
    number: number,
    take: (exchange: ProxiedExchange, replica: Replica) => Promise<void>,
  ): Promise<Replica> {
    const { cluster, setup } = context;
    const proxy = await openProxy(cluster.access, setup.certificates, (exchange) => take(exchange, replica));
    // The guard removes this folder, and the one around it.
    const folder = join(await makeTemporaryFolder('program'), 'program');
    await mkdir(folder);
    await writeFile(join(folder, 'kubeconfig'), proxy.kubeconfig, { mode: 0o600 });
    const replica: Replica = new Replica(context, number, proxy, folder);
    return replica;
  }

  private constructor(context: RunContext, number: number, proxy: ProgramProxy, folder: string) {
    this.number = number;
    this.#context = context;
    this.#proxy = proxy;
    this.#folder = folder;
    this.#guard = new Guard(folder);
    this.#then(() => this.#spawn());
  }

  /** The last lines that the program has written, of all its lives. */
  get output(): readonly string[] {
    return this.#output === '' ? [] : this.#output.trimEnd().split('\n').slice(-outputLinesMax);
  }

  /** Pauses or resumes the program with all its processes. Needs a POSIX system. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    if (this.#child?.pid !== undefined) process.kill(-this.#child.pid, name);
  }

  /** Kills the program. It stays down until `restart`. */
  crash(): void {
    this.#noteEnd();
    this.#then(() => this.#kill());
  }

  /** Starts the program if it is down. */
  restart(delayMs = 0): void {
    if (this.state !== 'down') return;
    this.state = 'starting';
    this.#then(async () => {
      const { setup, election, trace } = this.#context;
      await sleep(delayMs);
      if (this.#context.error !== null) return;
      if (setup.replicas === 1) await this.#deleteLeases();
      this.repetitions.clear();
      // A last renewal of the former process can have arrived after its end.
      election.ended(this.number);
      trace.note(setup.replicas === 1 ? 'started again' : `replica ${this.number} started again`);
      await this.#spawn();
    });
  }

  async close(): Promise<void> {
    this.#context.error ??= new Error('the run is over');
    await this.#change;
    await this.#kill();
    this.#proxy.close();
    this.#guard.close();
    await removeTree(this.#folder);
    await removeTemporaryFolder(dirname(this.#folder));
  }

  /** Resolves when the program runs. No shell reads its arguments. */
  async #spawn(): Promise<void> {
    const { program, replicas } = this.#context.setup;
    const words = replicas === 1 ? program : program.map((word) => word.replaceAll('{replica}', String(this.number)));
    const names = replicas === 1 ? {} : { POD_NAME: `replica-${this.number}`, HOSTNAME: `replica-${this.number}` };
    const own = { KUBECONFIG: join(this.#folder, 'kubeconfig'), [markVariable]: `${this.#folder}/1` };
    const child = startTree(words, { env: { ...process.env, ...names, ...own }, stdio: ['ignore', 'pipe', 'pipe'] });
    const collect = (text: string): void => {
      this.#output = `${this.#output}${text}`.slice(-20_000);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', collect);
    await once(child, 'spawn').catch(({ message }: Error) => {
      throw new ClusterOptionsError(`the program cannot be run: ${message}`);
    });
    const group = must(child.pid, 'a program that runs has an id');
    this.#child = child;
    this.#guard.add(group);
    child.once('exit', (code) => {
      signalTree(child, 'SIGKILL');
      this.#guard.remove(group);
      if (this.#child === child) this.#exited(code === null ? 'by a signal' : `with exit code ${code}`);
    });
  }

  /** Resolves when the program has ended with all its processes. */
  async #kill(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    this.#child = null;
    signalTree(child, 'SIGKILL');
    await once(child, 'exit');
    this.#proxy.disconnect();
  }

  #exited(how: string): void {
    const { setup, election, trace } = this.#context;
    const reason = `${how}: ${this.output.at(-1) ?? ''}`;
    trace.note(`${setup.replicas === 1 ? 'the program' : `replica ${this.number}`} ended ${reason}`);
    if (!this.isCutOff && election.deadlineMs(this.number) === null) this.exits.push(reason);
    this.#child = null;
    this.#noteEnd();
    this.#exitCount += 1;
    if (this.#exitCount === exitsMax)
      this.#context.error ??= new Error(`the program ended ${exitsMax} times, the last time ${reason}`);
    if (!this.isCutOff) this.restart(pauseMs);
  }

  #noteEnd(): void {
    this.state = 'down';
    // Requests that it has left behind must not pass for those of the next process.
    this.#proxy.disconnect();
    this.#context.election.ended(this.number);
  }

  /** The next process of a single replica would wait until they expire, and change nothing else. */
  async #deleteLeases(): Promise<void> {
    for (const [lease, isOwn] of this.leases) {
      const [namespace = '', name = ''] = lease.split('/');
      if (isOwn) await this.#context.cluster.api.delete(`lease/${name}`, { namespace }).catch(() => {});
    }
  }

  #then(run: () => Promise<void>): void {
    this.#change = this.#change.then(run).catch((error: unknown) => {
      this.#context.error ??= error;
    });
  }
}
