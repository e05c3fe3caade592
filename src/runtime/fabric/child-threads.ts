/**
 * Starts and removes the threads on which actors spawn their children with the option `thread`. Such a thread starts
 * when a parent first needs it, and is removed a while after its last child has ended. The children themselves are
 * started and supervised by the hosts, which are the actor runtimes of the threads.
 */
import type { ThreadEvent } from '../host/thread-event.ts';
import type { Fabric } from './fabric.ts';
import type { Launcher } from './launcher.ts';
import type { ThreadSupervisor } from './thread-supervisor.ts';

/** The time between two sweeps. A thread is removed when two sweeps in a row find it unused. */
const sweepIntervalMs = 5_000;

export class ChildThreads {
  readonly #fabric: Fabric;
  readonly #launcher: Launcher;
  readonly #supervisor: ThreadSupervisor;
  /** For each thread, the threads of the parents that have asked for it. */
  readonly #requesters = new Map<string, readonly string[]>();
  #unused: readonly string[] = [];
  /** Threads start one after the other, because dozens at once would starve the rest of the cluster. */
  #starts = Promise.resolve();
  #isSweepDue = false;
  #cancelSweep = (): void => {};
  #isClosed = false;

  constructor({ fabric, launcher, supervisor }: { fabric: Fabric; launcher: Launcher; supervisor: ThreadSupervisor }) {
    this.#fabric = fabric;
    this.#launcher = launcher;
    this.#supervisor = supervisor;
  }

  /** Takes over the state of `former`, when this cluster is a fork of its cluster. */
  inherit(former: ChildThreads): void {
    for (const [name, askers] of former.#requesters) this.#requesters.set(name, askers);
    this.#unused = former.#unused;
    this.#isSweepDue = former.#isSweepDue;
  }

  take(thread: string, event: ThreadEvent): void {
    if (event.type === 'ended' && this.#launcher.topology.countOn(thread) === 0) this.#scheduleSweep();
    if (event.type !== 'threadNeeded') return;
    const { name } = event;
    // A simulation runs the cluster's own code only at its timers and at calls of the program.
    this.#fabric.after(0, () => void this.start(name, thread), { type: 'startChildThread', name, asker: thread });
  }

  /** A thread that exists is left alone: it is starting, it restarts after a crash, or it was killed on purpose. */
  start(name: string, asker: string): Promise<void> {
    this.#starts = this.#starts.then(() => this.#start(name, asker));
    return this.#starts;
  }

  async #start(name: string, asker: string): Promise<void> {
    const { entry, home } = this.#launcher.topology.threads.get(asker) ?? {};
    if (entry === undefined || this.#isClosed) return;
    this.#requesters.set(name, [...new Set([...(this.#requesters.get(name) ?? []), asker])]);
    this.#unused = this.#unused.filter((each) => each !== name);
    this.#scheduleSweep();
    const design = { name, entry, home: name.startsWith(`${home}.`) ? home : undefined };
    await this.#launcher.addEmpty(design).catch(() => this.#supervisor.onCrash(name));
  }

  /** Removes the threads that are not needed any more. */
  async sweep(): Promise<void> {
    const { topology } = this.#launcher;
    const names = [...topology.threads.keys()].filter((name) => topology.countOn(name) === 0);
    this.#isSweepDue = false;
    if (names.length > 0) this.#scheduleSweep();
    const unused = await Promise.all(names.map(async (name) => ((await this.#isUnused(name)) ? [name] : [])));
    const removed = unused.flat().filter((name) => this.#unused.includes(name) && topology.countOn(name) === 0);
    this.#unused = unused.flat().filter((name) => !removed.includes(name));
    for (const name of this.#requesters.keys())
      if (removed.includes(name) || !topology.threads.has(name)) this.#requesters.delete(name);
    for (const name of removed) this.#supervisor.forget(name);
    // A child can be on its way to a thread that was unused a moment ago.
    const isFree = (name: string): boolean => !this.#launcher.isUp(name) || this.#fabric.unlinkThread(name);
    if (!this.#isClosed) await Promise.all(removed.filter(isFree).map((name) => this.#launcher.remove([name])));
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelSweep();
  }

  /** A thread that does not respond is unused only if the threads of its parents have been removed. */
  async #isUnused(name: string): Promise<boolean> {
    const report = await this.#fabric.inspect(name);
    if (report !== null) return report.actors.length + report.absent.length === 0;
    return this.#requesters.get(name)?.every((asker) => !this.#launcher.topology.threads.has(asker)) ?? false;
  }

  #scheduleSweep(): void {
    if (this.#isSweepDue || this.#isClosed) return;
    this.#isSweepDue = true;
    this.#cancelSweep = this.#fabric.after(sweepIntervalMs, () => void this.sweep(), { type: 'lookAtChildThreads' });
  }
}
