/**
 * Ends the process of a cluster for `threemaster stop` and `delete`: gracefully if it responds, or else with SIGKILL. A
 * pid can have been reused, so a signal is sent only if the process is proven to be that of the cluster.
 */
import {
  isProcessRunning,
  isProcessSuspended,
  type ProcessIdentity,
  signalProcess,
  waitForEnd,
} from '../platform/data-directory/process-identity.ts';
import { CommandError } from './command-error.ts';
import { ControlClient, type ControlLimits, controlLimits, FrozenError } from './control-client.ts';
import type { Running } from './home.ts';

/** `unproven`: a process with this id still runs, but it may be another program, so it was left alone. */
export type ProcessEnd = 'exited' | 'killed' | 'unproven';

export class ProcessEnder {
  readonly #name: string;
  readonly #warn: (line: string) => void;
  readonly #limits: ControlLimits;

  constructor(name: string, warn: (line: string) => void, limits = controlLimits) {
    this.#name = name;
    this.#warn = warn;
    this.#limits = limits;
  }

  /** Stops a cluster that runs. */
  async stop(running: Running): Promise<ProcessEnd> {
    const { process: owner } = running;
    this.#resume(owner);
    try {
      await new ControlClient(this.#name, running, this.#warn, this.#limits).send({ type: 'stop' });
    } catch (error) {
      if (error instanceof FrozenError)
        return this.#kill(owner, `did not respond within ${this.#limits.frozenMs / 1_000} s`);
      // A cluster that is already stopping has closed its control address.
    }
    return this.#awaitExit(owner);
  }

  /** Cancels a start. */
  async cancel(starting: ProcessIdentity): Promise<ProcessEnd> {
    this.#resume(starting);
    return signalProcess(starting, 'SIGTERM') ? this.#awaitExit(starting) : this.#withoutSignal(starting);
  }

  #resume(owner: ProcessIdentity): void {
    if (!isProcessSuspended(owner) || !signalProcess(owner, 'SIGCONT')) return;
    this.#warn(`process ${owner.pid} of cluster ${this.#name} was suspended; resuming it and waiting for it to stop`);
  }

  async #awaitExit(owner: ProcessIdentity): Promise<ProcessEnd> {
    const { noticeMs, exitMs } = this.#limits;
    // A normal shutdown gives its actors three seconds.
    const quietMs = 2 * noticeMs;
    if (await waitForEnd(owner, quietMs)) return 'exited';
    this.#warn(`waiting for cluster ${this.#name}: its process ${owner.pid} has not exited yet`);
    if (await waitForEnd(owner, exitMs - quietMs)) return 'exited';
    return this.#kill(owner, `did not stop within ${exitMs / 1_000} s`);
  }

  async #kill(owner: ProcessIdentity, problem: string): Promise<ProcessEnd> {
    if (!signalProcess(owner, 'SIGKILL')) return this.#withoutSignal(owner);
    this.#warn(`cluster ${this.#name} ${problem}; killing process ${owner.pid}`);
    if (await waitForEnd(owner, this.#limits.exitMs)) return 'killed';
    throw new CommandError(
      `process ${owner.pid} still exists after SIGKILL; it may be waiting for a disk, so try again later`,
    );
  }

  #withoutSignal(owner: ProcessIdentity): ProcessEnd {
    if (!isProcessRunning(owner)) return 'exited';
    this.#warn(
      `process ${owner.pid} was not killed, because its PID may have been reused; if it is cluster ${this.#name}, kill it yourself`,
    );
    return 'unproven';
  }
}
