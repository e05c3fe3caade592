/**
 * Simulates the system calls with which one process changes and syncs files: the time that they take, and how they
 * fail. The files are on a `Volume`, which is a simulated file system.
 */
import type { Random } from '../../../base/random.ts';
import type { Caller, Change, DataChange, Entry, FileOperation } from './change.ts';
import { type Attributes, type FileInode, type Inode, pageBytes, unitsOf } from './inode.ts';
import { type SystemCall, Thread, type ThreadHost } from './thread.ts';
import type { SyncOptions, Volume } from './volume.ts';

/** The sum of the faults of a disk. */
export interface DiskCondition {
  /** The additional time for each sync. The other calls only reach the page cache. */
  readonly slowerByMs: number;
  readonly isFull: boolean;
  /** The probability that a sync fails, from 0 to 1. */
  readonly failure: number;
}

/** For each inode, the last call that has changed it, until that is final. All processes share this. */
export type CallsInProgress = WeakMap<Inode, { readonly thread: Thread; readonly call: SystemCall }>;

export interface MachineAccess extends ThreadHost, Pick<Caller, 'machine' | 'owner'> {
  readonly random: Random;
  readonly inProgress: CallsInProgress;
  readonly wallMs: () => number;
  readonly condition: () => DiskCondition;
  /** Is told of the call that a kill has prevented or cut short. */
  readonly interrupted: (operation: FileOperation) => void;
}

/** The event loop of the process. */
export interface ProcessClock {
  readonly wallMs: () => number;
  /** Moves the clock of the process ahead, as its code will see it after a blocking call. */
  readonly spend: (durationMs: number) => void;
  /** Is called when the main thread is no longer blocked. */
  readonly resume: () => void;
}

/** An inode with the path by which a process has reached it. */
export interface Target<Node extends Inode = Inode> {
  readonly volume: Volume;
  readonly path: string;
  readonly node: Node;
}

const healthy: DiskCondition = { slowerByMs: 0, isFull: false, failure: 0 };
const pageCacheMs = 0.02;
const syncMs = { min: 1, max: 5 };

export class SystemCalls {
  /** False if triggers and traces must not see its calls. */
  isTraced = true;
  readonly mainThread: Thread;
  readonly #machine: MachineAccess;
  /** The threads of libuv's pool that are in a call. */
  readonly #pool = new Set<Thread>();
  #thread: Thread;
  /** Null until the process has started. */
  #process: ProcessClock | null = null;

  constructor(machine: MachineAccess) {
    this.#machine = { ...machine, traceCall: (operation) => (this.isTraced ? machine.traceCall(operation) : 0) };
    this.mainThread = new Thread(this.#machine, () => this.#process?.resume());
    this.#thread = this.mainThread;
  }

  attach(process: ProcessClock): void {
    this.#process = process;
  }

  setPaused(isPaused: boolean): void {
    for (const thread of [...this.#pool, this.mainThread]) thread.setPaused(isPaused);
  }

  wallMs(): number {
    return (this.#process ?? this.#machine).wallMs();
  }

  /** Returns a thread for one asynchronous call. Its calls are made within `runOn`. */
  newThread(): Thread {
    const thread: Thread = new Thread(this.#machine, () => this.#pool.delete(thread));
    return thread;
  }

  runOn<Result>(thread: Thread, run: () => Result): Result {
    const former = this.#thread;
    this.#thread = thread;
    try {
      return run();
    } finally {
      this.#thread = former;
      if (thread.isBlocked) this.#pool.add(thread);
    }
  }

  /** Ends the calls of all threads, because the process has died. */
  kill(): void {
    for (const thread of [...this.#pool, this.mainThread]) {
      const operation = thread.kill();
      if (operation !== undefined) this.#machine.interrupted(operation);
    }
    this.#pool.clear();
  }

  /** Must be called before each use of an inode. A change that another thread has seen can no longer be revoked. */
  observe(volume: Volume, inode: Inode): void {
    if (volume.medium === 'layer') return;
    const latest = this.#machine.inProgress.get(inode);
    if (latest !== undefined && latest.thread !== this.#thread) latest.thread.completeThrough(latest.call);
    volume.share(inode, this.#machine.machine);
  }

  isFull(volume: Volume): boolean {
    return this.#conditionOf(volume).isFull;
  }

  link(volume: Volume, operation: FileOperation, entries: readonly Entry[]): void {
    this.#enter(volume, volume.link(this.#caller(), operation, entries));
  }

  setAttributes({ volume, path, node }: Target, attributes: Partial<Attributes>): void {
    this.#enter(volume, volume.setAttributes(this.#caller(), path, node, attributes));
  }

  truncate({ volume, path, node }: Target<FileInode>, size: number): void {
    this.#enter(volume, volume.truncate(this.#caller(), path, node, size));
  }

  /** Returns null if the disk has no space for any of the bytes. The change has those that were written. */
  write({ volume, path, node }: Target<FileInode>, at: number, given: Uint8Array): DataChange | null {
    const bytes = this.isFull(volume) ? given.subarray(0, fittingBytes(node, at, given.length)) : given;
    if (bytes.length === 0) return null;
    const change = volume.write(this.#caller(), path, node, at, bytes);
    // Linux copies a write page by page, and looks for a fatal signal before each.
    this.#enter(volume, change, () => {
      const pages = unitsOf(at, bytes.length, pageBytes);
      const copied = change.bytes?.subarray(0, Math.max(0, this.#machine.random.pick(pages) * pageBytes - at));
      if (copied?.length) volume.complete(volume.write(change.caller, path, node, at, copied));
    });
    return change;
  }

  /** A failure shows in `Volume.failedSyncsOf`. */
  sync({ volume, path, node }: Target, options: Omit<SyncOptions, 'fails'>): void {
    const { random } = this.#machine;
    const { slowerByMs, failure } = this.#conditionOf(volume);
    const { end } = volume.beginSync(node, { fails: failure > 0 && random.chance(failure), ...options });
    const durationMs = volume.medium === 'memory' ? pageCacheMs : random.integer(syncMs.min, syncMs.max) + slowerByMs;
    this.#block({ operation: { type: 'sync', path }, durationMs, complete: end, revoke: () => {} });
  }

  #enter(volume: Volume, change: Change, cutShort?: () => void): void {
    // A container's writable layer is discarded when its process dies, so it does not matter in which call that
    // happens.
    if (volume.medium === 'layer') return volume.complete(change);
    const { inProgress } = this.#machine;
    const forget = (): void => {
      for (const inode of change.inodes) if (inProgress.get(inode)?.call === call) inProgress.delete(inode);
    };
    const call: SystemCall = {
      operation: change.operation,
      durationMs: pageCacheMs,
      complete() {
        forget();
        volume.complete(change);
      },
      revoke(hasBegun) {
        forget();
        volume.revoke(change);
        if (hasBegun) cutShort?.();
      },
    };
    for (const inode of change.inodes) inProgress.set(inode, { thread: this.#thread, call });
    this.#block(call);
  }

  #block(call: SystemCall): void {
    this.#thread.enter(call);
    if (this.#thread === this.mainThread) this.#process?.spend(call.durationMs);
  }

  #caller(): Caller {
    const { machine, owner } = this.#machine;
    return { machine, owner, wallMs: this.wallMs() };
  }

  #conditionOf({ medium }: Volume): DiskCondition {
    return medium === 'disk' ? this.#machine.condition() : healthy;
  }
}

/** On a full disk, a file cannot grow. But a write that goes beyond its last page first fills that, and so is short. */
function fittingBytes({ size }: FileInode, at: number, length: number): number {
  const pageEnd = Math.ceil(size / pageBytes) * pageBytes;
  return Math.max(0, Math.min(length, (at + length > pageEnd ? pageEnd : size) - at));
}
