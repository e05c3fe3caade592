/**
 * Simulates the Disk port (ports/disk-port.ts), through which an actor uses files, on a simulated file system. Bytes
 * are in the page cache when their command begins, and durable when it completes, so a crash in between tears them.
 * Deletions since the last sync can be undone. A sync takes time and can fail. The disk belongs to a path, and remains
 * when the actor there is restarted.
 */

import { assert, must, unreachable } from '../../base/assert.ts';
import { lengthOfParts } from '../../base/bytes.ts';
import type { Random } from '../../base/random.ts';
import type { Port } from '../actor/port.ts';
import type { DiskCommand, DiskEvent } from '../ports/disk-port.ts';
import type { Caller } from './disk/change.ts';
import { type FileInode, writeAt } from './disk/inode.ts';
import { drawTornAppends } from './disk/torn-append.ts';
import { Volume } from './disk/volume.ts';

export interface DiskFaults {
  readonly latencyMinMs: number;
  readonly latencyMaxMs: number;
  /** The probability that a sync fails, from 0 to 1. */
  readonly syncFailure: number;
  /** The probability that a crash leaves zeros in place of lost sectors, from 0 to 1. */
  readonly tornZeros: number;
  /** True if the disk is full. Writes wait, except for optional ones, which fail. */
  readonly isFull: boolean;
}
/** How often a write to a full disk is tried again. */
const fullRetryMs = 20;

const caller: Caller = { machine: '', owner: '', wallMs: 0 };

/** Calls `effect` after `delayMs` of virtual time. */
export type Schedule = (delayMs: number, effect: () => void) => void;

export class SimulatedDisk {
  #faults: DiskFaults = { latencyMinMs: 0.05, latencyMaxMs: 1, syncFailure: 0, tornZeros: 0.3, isFull: false };
  /** Informs the actor with the open disk whether there is enough space. */
  #tellSpace: () => void = () => {};
  #volume = emptyVolume();
  /** The parts of a file whose last part has not come yet. */
  #draft: Uint8Array[] = [];
  readonly #random: Random;
  readonly #schedule: Schedule;
  /** Changes when the actor ends, so that its running command does not complete any more. */
  #epoch = 0;

  constructor(random: Random, schedule: Schedule) {
    this.#random = random;
    this.#schedule = schedule;
  }

  get faults(): DiskFaults {
    return this.#faults;
  }

  set faults(faults: DiskFaults) {
    const { isFull } = this.#faults;
    this.#faults = faults;
    if (faults.isFull !== isFull) this.#tellSpace();
  }

  /** Returns the current content of all files, by name. */
  contents(): ReadonlyMap<string, Uint8Array> {
    return new Map(
      [...this.#volume.root.children.keys()].map((name) => [name, must(this.#read(name), 'a listed file')]),
    );
  }

  /** Writes a whole file durably, for a program. */
  put(name: string, chunks: readonly Uint8Array[]): void {
    const file = this.#volume.root.device.newFile(0);
    for (const chunk of chunks) writeAt(file, file.size, chunk);
    this.#link(name, file);
  }

  /** See Random.reseed. */
  reseed(seed: number): void {
    this.#random.reseed(seed);
  }

  /** Opens the disk for an actor. Commands run one after another, each with its latency. */
  open(emit: (event: DiskEvent) => void): Port<DiskCommand> {
    const queue: DiskCommand[] = [];
    let isOpen = true;
    let isBroken = false;
    const epoch = this.#epoch;
    const isOver = (): boolean => !isOpen || epoch !== this.#epoch;
    const tellSpace = (): void => {
      if (!isOver()) emit({ type: 'space', freeBytes: this.#faults.isFull ? 0 : Number.POSITIVE_INFINITY });
    };
    this.#tellSpace = () => this.#schedule(0, tellSpace);
    if (this.#faults.isFull) this.#tellSpace();
    const runFirst = (): void => {
      const command = must(queue[0], 'a command to run');
      if (!isBroken && this.#faults.isFull && takesSpace(command)) {
        this.#schedule(fullRetryMs, () => isOver() || runFirst());
        return;
      }
      if (!isBroken) this.#begin(command);
      this.#schedule(this.#latencyMs(), () => {
        if (isOver()) return;
        assert(queue.shift() === command, 'commands complete in order', { id: command.id });
        const event = isBroken ? failed(command.id) : this.#complete(command);
        isBroken ||= event.type === 'failed' && !(command.type === 'replace' && command.isOptional);
        // `emit` can give a new command. If the queue is empty, that one starts by itself.
        const hasNext = queue.length > 0;
        emit(event);
        if (hasNext) runFirst();
      });
    };
    return {
      handle: (command) => {
        queue.push(command);
        if (queue.length === 1) runFirst();
      },
      close: () => {
        isOpen = false;
      },
    };
  }

  /**
   * Ends the commands of the actor while the machine continues. Data in the page cache can be read, but a later crash
   * may lose it.
   */
  abandon(): void {
    this.#epoch += 1;
  }

  /** Crashes the machine. Unsynced bytes are kept up to a random point of each file. */
  crash(): void {
    this.#epoch += 1;
    const { root } = this.#volume;
    const { tornZeros } = this.#faults;
    this.#volume.losePower(caller.machine, (unsynced) => drawTornAppends(unsynced, root, tornZeros, this.#random));
  }

  /** Deletes everything, as when the machine is replaced. */
  wipe(): void {
    this.#epoch += 1;
    this.#volume = emptyVolume();
  }

  #latencyMs(): number {
    const { latencyMinMs, latencyMaxMs } = this.faults;
    return latencyMinMs + (latencyMaxMs - latencyMinMs) * this.#random.fraction();
  }

  /**
   * Does the part of a command that takes effect at once. Appended bytes go to the page cache, from which a crash can
   * lose them.
   */
  #begin(command: DiskCommand): void {
    if (command.type !== 'append' && command.type !== 'create') return;
    const known = command.type === 'append' ? this.#fileOf(command.file) : undefined;
    const file = known ?? this.#volume.root.device.newFile(0);
    if (known === undefined) this.#link(command.file, file);
    this.#volume.complete(this.#volume.write(caller, command.file, file, file.size, command.bytes));
  }

  #complete(command: DiskCommand): DiskEvent {
    const { id } = command;
    switch (command.type) {
      case 'list':
        return { type: 'listed', id, files: [...this.#volume.root.children.keys()].sort() };
      case 'read':
        return { type: 'read', id, bytes: this.#read(command.file) };
      case 'append':
      case 'create':
        return command.sync ? this.#sync(command.file, id) : { type: 'done', id };
      case 'replace':
        if (this.#faults.isFull || this.#random.chance(this.#faults.syncFailure)) return failed(id);
        this.#replace(command);
        return { type: 'done', id };
      case 'renew':
        // Rewriting from `from` on cannot make earlier unsynced bytes durable, so nothing is synced if there are any.
        return this.#durableBytes(command.file) < command.from ? { type: 'done', id } : this.#sync(command.file, id);
      case 'truncate': {
        const file = must(this.#fileOf(command.file), 'a file to cut');
        this.#volume.complete(this.#volume.truncate(caller, command.file, file, Math.min(file.size, command.bytes)));
        this.#volume.beginSync(file).end();
        return { type: 'done', id };
      }
      case 'delete':
        if (this.#fileOf(command.file) !== undefined) this.#link(command.file, undefined);
        return { type: 'done', id };
      default:
        return unreachable(command);
    }
  }

  #replace({ file, chunks, part }: Extract<DiskCommand, { type: 'replace' }>): void {
    if (part !== undefined) {
      if (part.offset === 0) this.#draft = [];
      assert(lengthOfParts(this.#draft) === part.offset, 'the parts of a file have no gaps', { file });
      this.#draft.push(...chunks);
      if (!part.isLast) return;
    }
    this.put(file, part === undefined ? chunks : this.#draft.splice(0));
    this.#volume.beginSync(this.#volume.root).end();
  }

  #sync(name: string, id: number): DiskEvent {
    const file = must(this.#fileOf(name), 'a file to sync');
    if (this.#random.chance(this.faults.syncFailure)) return failed(id);
    for (const inode of [file, this.#volume.root]) this.#volume.beginSync(inode).end();
    return { type: 'done', id };
  }

  #link(name: string, file: FileInode | undefined): void {
    const operation = { type: file === undefined ? 'delete' : 'create', path: name } as const;
    this.#volume.complete(this.#volume.link(caller, operation, [[this.#volume.root, name, file]]));
  }

  #durableBytes(name: string): number {
    const file = this.#fileOf(name);
    return file === undefined ? 0 : this.#volume.syncedSizeOf(file);
  }

  #read(name: string): Uint8Array | null {
    const file = this.#fileOf(name);
    return file === undefined ? null : file.bytes.slice(0, file.size);
  }

  #fileOf(name: string): FileInode | undefined {
    return this.#volume.root.children.get(name) as FileInode | undefined;
  }
}

/** The volume's clock stands still, so the kernel's periodic writeback never happens and actors cannot rely on it. */
function emptyVolume(): Volume {
  return new Volume({ device: 1, medium: 'disk', nowMs: () => 0, createdAtMs: 0 });
}

/** Optional replacements do not wait for space. They fail at once. */
function takesSpace(command: DiskCommand): boolean {
  return ['append', 'create'].includes(command.type) || (command.type === 'replace' && !command.isOptional);
}

function failed(id: number): DiskEvent {
  return { type: 'failed', id, message: 'simulated disk failure' };
}
