/** One failover fault of a program with two replicas, from its beginning until the former leader must have stopped. */

import { type Election, type FailoverTimes } from '../../../src/tools/lab/programs/election.ts';
import type { FailoverFault } from '../../../src/tools/lab/programs/program-fault.ts';
import type { Trace } from '../../../src/tools/lab/programs/trace.ts';
import { secondsText } from '../../../src/tools/lab/texts.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ProgramGate } from './program-gate.ts';
import type { Replica } from './replica.ts';

export interface FailoverOptions {
  readonly cluster: Cluster;
  readonly gate: ProgramGate;
  readonly election: Election;
  readonly trace: Trace;
  readonly fault: FailoverFault;
  /** The replica that leads when the fault begins, and its number. */
  readonly replica: Replica;
  readonly number: number;
  /** How long a replica may take to react. */
  readonly settleMs: number;
  /** Resolves with true as soon as the condition holds, or with false after the time. */
  readonly until: (condition: () => boolean, timeoutMs: number) => Promise<boolean>;
  readonly rest: () => Promise<void>;
}

export class Failover {
  /** Resolves when the fault has begun. */
  readonly begun: Promise<void>;
  readonly #options: FailoverOptions;
  readonly #begunMs: number;
  #firstWriteMs: number | null = null;
  #master: string | null = null;

  constructor(options: FailoverOptions) {
    this.#options = options;
    this.#begunMs = options.cluster.nowMs();
    this.begun = options.fault.action === 'fail over masters' ? this.#killMaster() : this.#stopLeader();
  }

  /** Takes note that the cluster has accepted a write of a replica. */
  written(replica: number): void {
    const { cluster, gate, election } = this.#options;
    if (replica === election.leader && replica !== gate.disruptions.cutOff)
      this.#firstWriteMs ??= Math.round(cluster.nowMs() - this.#begunMs);
  }

  /** Ends the fault when the program has got over it. Rejects if the other replica does not take over. */
  async finish(): Promise<FailoverTimes> {
    const { cluster, election, trace, fault, number, settleMs, until, rest } = this.#options;
    await this.begun;
    const hasMoved = (): boolean => election.leader !== null && election.leader !== number;
    // An elector can see the last renewal one period late, and the expiry one more.
    const timeoutMs = 3 * election.durationMs + settleMs;
    if (this.#master !== null) await cluster.waitForNewLeader(this.#master);
    else if (!(await until(hasMoved, timeoutMs)))
      throw new Error(`the other replica has not taken the Lease ${election.lease} in ${secondsText(timeoutMs)}`);
    // The write at which the fault began is still to be done.
    if ('point' in fault) await until(() => this.#firstWriteMs !== null, settleMs);
    await rest();
    const takeoverMs = hasMoved() ? Math.round(election.acquiredMs - this.#begunMs) : null;
    const times = { takeoverMs, firstWriteMs: this.#firstWriteMs };
    if (this.#master === null) this.#releaseLeader();
    else await cluster.restart(this.#master);
    await until(() => cluster.nowMs() > (election.deadlineMs(number) ?? 0), timeoutMs);
    if (election.deadlineMs(number) !== null) trace.note(`replica ${number} must have noticed its loss by now`);
    return times;
  }

  async #killMaster(): Promise<void> {
    const { cluster, trace } = this.#options;
    this.#master = (await cluster.leader()).name;
    trace.note(`${this.#master}, which leads the masters, was killed`);
    await cluster.kill(this.#master);
  }

  async #stopLeader(): Promise<void> {
    const { gate, trace, fault, replica, number } = this.#options;
    const states = { 'pause leader': 'paused', 'cut off leader': 'cut off', 'kill leader': 'killed' };
    trace.note(`replica ${number} was ${states[fault.action as keyof typeof states]}`);
    gate.disrupt({ cutOff: number });
    replica.staysDown = true;
    if (fault.action === 'pause leader') replica.signal('SIGSTOP');
    if (fault.action === 'kill leader') replica.crash();
  }

  #releaseLeader(): void {
    const { cluster, gate, election, trace, fault, replica, number } = this.#options;
    if (fault.action === 'pause leader') {
      replica.signal('SIGCONT');
      election.resumed(number, cluster.nowMs());
    }
    if (!replica.isDown)
      trace.note(`replica ${number} ${fault.action === 'pause leader' ? 'runs' : 'is connected'} again`);
    gate.disrupt({ cutOff: null });
    replica.staysDown = false;
    replica.restart();
  }
}
