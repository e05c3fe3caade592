/** One replica of a program in one run: its proxy, its starts, the crashes that the run plans, and its own exits. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ProcessOptions, ProgramProcess } from './program-process.ts';
import { ProgramProxy, type ProxyOptions } from './program-proxy.ts';

export interface ReplicaOptions extends ProxyOptions, Pick<ProcessOptions, 'program' | 'variables'> {
  /** Is called when the process has ended: with null if the run has killed it, else with the reason. */
  readonly onEnd: (reason: string | null) => void;
  /** Is called before each start but the first. */
  readonly onRestart: () => Promise<void>;
}

/** A program that ends by itself is started again after a pause, as in a cluster, but not for ever. */
const pauseMs = 1_000;
const exitsMax = 5;

export class Replica {
  /** While true, the replica stays down if it ends by itself. */
  staysDown = false;
  readonly #options: ReplicaOptions;
  readonly #proxy: ProgramProxy;
  readonly #process: ProgramProcess;
  #state: 'down' | 'starting' | 'working' = 'starting';
  /** What is under way: a crash, or a start. */
  #change: Promise<void> = Promise.resolve();
  #exits = 0;
  #error: unknown = null;

  /** Starts a replica. If the program cannot be run, it gets an `error`. */
  static async start(options: ReplicaOptions): Promise<Replica> {
    const proxy = await ProgramProxy.open(options);
    const onExit = (code: number | null): void => replica.#exited(code);
    const process = await ProgramProcess.prepare({ ...options, kubeconfig: proxy.kubeconfig, onExit });
    const replica = new Replica(options, proxy, process);
    replica.#then(() => process.start());
    return replica;
  }

  private constructor(options: ReplicaOptions, proxy: ProgramProxy, process: ProgramProcess) {
    this.#options = options;
    this.#proxy = proxy;
    this.#process = process;
  }

  /** Why the program cannot be started any more, or null. */
  get error(): unknown {
    return this.#error;
  }

  /** Whether the program has asked the cluster for nothing since its start. */
  get isStarting(): boolean {
    return this.#state === 'starting';
  }

  /** Whether the program is down on purpose. */
  get isDown(): boolean {
    return this.#state === 'down';
  }

  /** The last lines that the program has written. */
  get output(): readonly string[] {
    return this.#process.output;
  }

  /** Takes note of a request. */
  worked(): void {
    if (this.#state === 'starting') this.#state = 'working';
  }

  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process.signal(name);
  }

  /** Kills the program. It stays down until `restart`. */
  crash(): void {
    this.#state = 'down';
    this.#proxy.disconnect();
    this.#options.onEnd(null);
    this.#then(async () => {
      await this.#process.kill();
      this.#proxy.disconnect();
    });
  }

  /** Starts the program if it is down. */
  restart(delayMs = 0): void {
    if (!this.isDown) return;
    this.#state = 'starting';
    this.#then(async () => {
      await sleep(delayMs);
      if (this.#error !== null) return;
      await this.#options.onRestart();
      await this.#process.start();
    });
  }

  async close(): Promise<void> {
    this.#error ??= new Error('the run is over');
    await this.#change;
    await this.#process.close();
    this.#proxy.close();
  }

  #exited(code: number | null): void {
    const reason = `${code === null ? 'by a signal' : `with exit code ${code}`}: ${this.output.at(-1) ?? ''}`;
    this.#state = 'down';
    this.#exits += 1;
    // Requests that it has left behind must not pass for those of the next process.
    this.#proxy.disconnect();
    this.#options.onEnd(reason);
    if (this.#exits === exitsMax)
      this.#error ??= new Error(`the program ended ${exitsMax} times, the last time ${reason}`);
    if (!this.staysDown) this.restart(pauseMs);
  }

  #then(run: () => Promise<void>): void {
    this.#change = this.#change.then(run).catch((error: unknown) => {
      this.#error ??= error;
    });
  }
}
