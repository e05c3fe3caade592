/**
 * Tracks the child processes and threads that the module of a `worker` container (one that runs on a worker thread) has
 * started.
 */
import type { ContainerStartup, FromContainer } from '../../../kubernetes/ports/container-thread.ts';
import type { PartialMisses } from '../../../kubernetes/ports/pod-faults.ts';
import { signalGroup } from '../../../platform/system/processes.ts';
import { system } from '../../../platform/system/system.ts';
import type { Guard } from '../../containers/programs/guard.ts';
import { signalMarked } from '../../containers/programs/process-table.ts';

export class WorkerChildren {
  readonly #mark: string;
  readonly #guard: Guard;
  readonly #groups = new Set<number>();
  #threads = 0;
  #isPaused = false;

  constructor({ name, value }: ContainerStartup['mark'], guard: Guard) {
    this.#mark = `${name}=${value}`;
    this.#guard = guard;
  }

  note(change: Extract<FromContainer, { type: 'child' | 'thread' }>): void {
    if (change.type === 'thread') this.#threads += change.isRunning ? 1 : -1;
    else if (change.isRunning) this.#add(change.pid);
    else this.#remove(change.pid);
  }

  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused || !system.hasSignals) return;
    this.#isPaused = isPaused;
    this.#signal(isPaused ? 'SIGSTOP' : 'SIGCONT');
  }

  /** Kills the processes. Threads end with their parent. */
  kill(): void {
    this.#signal('SIGKILL');
    for (const group of this.#groups) this.#remove(group);
  }

  misses(): PartialMisses {
    if (this.#threads + this.#groups.size === 0) return {};
    const children = this.#threads > 0 ? 'threads' : 'child processes';
    const links = `the ${children} that its program has started stay connected: use the runtime containers`;
    if (this.#threads === 0 && system.hasSignals) return { links };
    return { links, pause: `the ${children} that its program has started keep running: use the runtime containers` };
  }

  #add(group: number): void {
    this.#groups.add(group);
    this.#guard.add(group);
    if (this.#isPaused) signalGroup(group, 'SIGSTOP');
  }

  #remove(group: number): void {
    this.#groups.delete(group);
    this.#guard.remove(group);
  }

  #signal(signal: NodeJS.Signals): void {
    for (const group of this.#groups) signalGroup(group, signal);
    signalMarked(this.#mark, signal);
  }
}
