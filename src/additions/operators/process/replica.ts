/**
 * Manages one local process in a run of an operator test, which is a replica of the operator or a companion such as its
 * webhook server. It owns the process's proxy, starts it, kills it for injected crashes, and restarts it if it exits by
 * itself.
 */

import type { ChildProcess } from 'node:child_process';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import { shortened } from '../../../lab/reports/core/format.ts';
import { gracePeriodMsOf } from '../../../node/kubelet/container/grace-period.ts';
import { signalTree } from '../../../platform/system/processes.ts';
import { isRunnable } from '../../../platform/system/runnable.ts';
import { sleep } from '../../../waiting/real-timers.ts';
import { type ContainerProbe, probesOf } from '../core/container-probes.ts';
import type { Member } from './install.ts';
import { OperatorPod } from './pod/operator-pod.ts';
import { attemptProbe } from './pod/probe-attempt.ts';
import { Prober } from './pod/prober.ts';
import type { ProxiedExchange } from './proxied-exchange.ts';
import { type OperatorProxy, openProxy } from './proxy.ts';
import type { RunContext } from './run-context.ts';
import { Workspace } from './workspace.ts';

/** An operator that ends by itself is restarted after a pause, as in a cluster, but not for ever. */
const pauseMs = 1_000;
const exitsMax = 5;

export class Replica {
  readonly member: Member;
  /** As in `Member`. */
  readonly number: number;
  /** `starting` until the operator has asked its cluster for something. */
  state: 'down' | 'starting' | 'working' = 'starting';
  /** While true, its requests and watch events wait, and it stays down if it ends by itself. */
  isCutOff = false;
  /** How the operator has ended without a fault that killed it, unless it had lost its Lease. */
  readonly exits: string[] = [];
  /** The leases that it has asked for, as `namespace/name`, and whether it has written them. */
  readonly leases = new Map<string, boolean>();
  readonly pod: OperatorPod;
  readonly #context: RunContext;
  readonly #proxy: OperatorProxy;
  readonly #workspace: Workspace;
  #child: ChildProcess | null = null;
  /** What is under way: a crash, or a start. */
  #change: Promise<void> = Promise.resolve();
  #exitCount = 0;
  #prober: Prober | null = null;
  /** Says which probe has made the process end, or is null. */
  #probeFailure: string | null = null;
  #isPaused = false;
  /** The number of its requests that have no response yet. */
  #openCount = 0;

  /** `take` responds to its requests. If the operator cannot be run, the run gets an error. */
  static async start(
    context: RunContext,
    member: Member,
    take: (exchange: ProxiedExchange, replica: Replica) => Promise<void>,
  ): Promise<Replica> {
    const { cluster, setup } = context;
    // With a single master, the balancer would only cost time.
    const port = cluster.masters().length === 1 ? cluster.access.ports['master-0/gateway'] : undefined;
    const url = port === undefined ? cluster.access.url : `https://127.0.0.1:${port}`;
    const access = { ...cluster.access, url, token: member.token, namespace: member.namespace };
    const proxy = await openProxy(access, setup.certificates, (exchange) => {
      replica.#openCount += 1;
      return take(exchange, replica).finally(() => (replica.#openCount -= 1));
    });
    const workspace = await Workspace.open();
    const pod = new OperatorPod(setup, member, workspace.folder, proxy);
    const replica: Replica = new Replica(context, member, proxy, workspace, pod);
    return replica;
  }

  private constructor(
    context: RunContext,
    member: Member,
    proxy: OperatorProxy,
    workspace: Workspace,
    pod: OperatorPod,
  ) {
    this.member = member;
    this.number = member.number;
    this.pod = pod;
    this.#context = context;
    this.#proxy = proxy;
    this.#workspace = workspace;
    this.#then(() => pod.open().then(() => this.#spawn()));
  }

  /** The last lines that the operator has written, of all its incarnations. */
  get output(): readonly string[] {
    return this.#workspace.output;
  }

  /** Whether the operator computes or waits for a CPU, so that its silence means nothing. */
  get isComputing(): boolean {
    return this.#child?.pid !== undefined && isRunnable(this.#child.pid);
  }

  /** Whether a probe is failing or undecided, so that a restart may follow; see `Prober`. */
  mayRestart(): boolean {
    return this.#prober?.mayRestart() ?? false;
  }

  /** Pauses or resumes the operator with all its processes. Needs a POSIX system. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#isPaused = name === 'SIGSTOP';
    if (this.#child?.pid !== undefined) process.kill(-this.#child.pid, name);
  }

  /** Kills the operator. It stays down until `restart`. */
  crash(): void {
    this.#noteEnd();
    this.#then(() => this.#kill());
  }

  /** Starts the operator if it is down. */
  restart(delayMs = 0): void {
    if (this.state !== 'down') return;
    this.state = 'starting';
    // The silence of the former process says nothing about this one.
    this.#context.activity.activeMs = this.#context.clock.nowMs;
    this.#then(async () => {
      const { setup, election, trace } = this.#context;
      await sleep(delayMs);
      if (this.#context.error !== null) return;
      if (setup.replicas === 1) await this.#deleteLeases();
      // A last renewal of the former process can have arrived after its end.
      election.ended(this.number);
      trace.note(setup.replicas === 1 && this.number === 1 ? 'restarted' : `${this.member.title} restarted`);
      await this.#spawn();
    });
  }

  /** The context's `error` must be set before this call, because that prevents further starts. */
  async close(): Promise<void> {
    await this.#change;
    await this.#kill();
    this.#proxy.close();
    this.pod.close();
    await this.#workspace.close();
  }

  /** Resolves when the operator runs. */
  async #spawn(): Promise<void> {
    const { activity, clock } = this.#context;
    const child = await this.#workspace.start(await this.pod.command(), this.pod.variables());
    activity.begin(clock.nowMs);
    this.#child = child;
    this.#probeFailure = null;
    this.#prober = this.#startProbes(child);
    child.once('exit', (code) => {
      if (this.#child === child) this.#exited(code === null ? 'on a signal' : `with code ${code}`);
    });
  }

  #startProbes(child: ChildProcess): Prober | null {
    const { workload, container, title } = this.member;
    if (workload === null || container === null) return null;
    const { setup, clock, trace } = this.#context;
    const fail = ({ type, probe }: ContainerProbe, problem: string): void => {
      this.#probeFailure = `after its ${type} probe had failed: ${shortened(problem, 240)}`;
      trace.note(`${title} failed its ${type} probe, and is stopped`);
      signalTree(child, 'SIGTERM');
      const graceMs = gracePeriodMsOf(container.pod, probe.terminationGracePeriodSeconds);
      void clock.sleep(graceMs).then(() => this.#child === child && signalTree(child, 'SIGKILL'));
    };
    return new Prober(this.#context, probesOf(nameOf(workload), container.spec, setup.isolate), {
      attempt: (probe, timeoutMs) => attemptProbe(probe, this.pod, this.#workspace, timeoutMs),
      isBusy: () => this.#openCount > 0 || this.isComputing,
      isPaused: () => this.#isPaused,
      fail,
    });
  }

  /** Resolves when the operator has ended with all its processes. */
  async #kill(): Promise<void> {
    this.#prober?.stop();
    this.#child = null;
    await this.#workspace.kill();
    this.#proxy.disconnect();
  }

  #exited(how: string): void {
    const { election, trace } = this.#context;
    const { title } = this.member;
    const reason = this.#probeFailure ?? `${how}: ${shortened(this.output.at(-1) ?? '', 240)}`;
    trace.note(`${title} exited ${reason}`);
    if (!this.isCutOff && election.deadlineMs(this.number) === null)
      this.exits.push(this.number === 0 ? `${title}, ${reason}` : reason);
    this.#child = null;
    this.#noteEnd();
    this.#exitCount += 1;
    if (this.#exitCount === exitsMax)
      this.#context.error ??= new Error(`${title} exited ${exitsMax} times, the last time ${reason}`);
    if (!this.isCutOff) this.restart(pauseMs);
  }

  #noteEnd(): void {
    this.state = 'down';
    this.#prober?.stop();
    // Requests that it has left behind must not pass for those of the next process.
    this.#proxy.disconnect();
    this.#context.election.ended(this.number);
  }

  /** Deletes the Leases of a single replica, because its next process would only wait for them to expire. */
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
