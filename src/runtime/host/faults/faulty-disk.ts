/**
 * Makes the disks of a host's actors slow, full or failing, whether they are real or simulated. The guarantees of the
 * Disk port still hold: commands complete in order, writes to a full disk wait, and after a failed write all commands
 * fail until the disk is opened again.
 */
import type { Random } from '../../../base/random.ts';
import { isWithin, memberOf } from '../../actor/address.ts';
import type { OpenPort, Port } from '../../actor/port.ts';
import type { DiskCommand, DiskEvent } from '../../ports/disk-port.ts';

export interface DiskFault {
  /** The member or actor that uses the disk, or the result of `volumesOf`. */
  readonly of: string;
  /** The additional time for each command. */
  readonly slowerByMs: number;
  /** True if the disk is full. Writes wait until the fault ends. */
  readonly isFull: boolean;
  /** The probability that a write fails, from 0 to 1. */
  readonly failure: number;
}

/** Returns the path by which a fault names the simulated volumes of one owner on a member, or all of them. */
export function volumesOf(member: string, owner?: string): string {
  return owner === undefined ? `${member}/volumes` : `${member}/volumes/${owner}`;
}

/** Returns the members whose actors have disks that these faults fill. */
export function fullDisksOf(faults: readonly DiskFault[]): readonly string[] {
  const full = faults.filter(({ isFull, of }) => isFull && !isWithin(of, volumesOf(memberOf(of))));
  return [...new Set(full.map(({ of }) => memberOf(of)))].sort();
}

export interface FaultyDiskOptions {
  /** Runs a function after a delay in the time of the host. */
  readonly after: (delayMs: number, run: () => void) => void;
  readonly nowMs: () => number;
  readonly randomOf: (path: string) => Random;
}

interface Waiting {
  readonly command: DiskCommand;
  readonly atMs: number;
  failure: string | null;
  /** True if the command needs space. It waits while the disk is full. */
  readonly takesSpace: boolean;
}

const fullMessage = 'no space left on device (injected fault)';
const failureMessage = 'input/output error (injected fault)';
const brokenMessage = 'an earlier write failed';

export class FaultyDisks {
  readonly #options: FaultyDiskOptions;
  #faults: readonly DiskFault[] = [];
  readonly #open = new Set<FaultyDisk>();
  /** The random numbers of the disks that were opened last, by the path of their actor. */
  readonly #randoms = new Map<string, Random>();

  constructor(options: FaultyDiskOptions) {
    this.#options = options;
  }

  /** See Random.reseed. */
  reseed(seed: number): void {
    for (const random of this.#randoms.values()) random.reseed(seed);
  }

  setFaults(faults: readonly DiskFault[]): void {
    this.#faults = faults;
    for (const disk of this.#open) disk.release();
  }

  /** Returns the members whose disks are full, on any host. */
  full(): readonly string[] {
    return fullDisksOf(this.#faults);
  }

  /** Returns a function that opens a disk with these faults. */
  around(open: OpenPort): OpenPort {
    return (emit, self, args) => {
      const faults = (): readonly DiskFault[] => this.#faults.filter(({ of }) => isWithin(self.path, of));
      const random = this.#options.randomOf(self.path);
      this.#randoms.set(self.path, random);
      const onClose = (): void => void this.#open.delete(disk);
      const around = { ...this.#options, faults, random, onClose };
      const disk = new FaultyDisk(around, emit, (onEvent) => open(onEvent, self, args));
      this.#open.add(disk);
      return disk;
    };
  }
}

interface DiskContext extends Omit<FaultyDiskOptions, 'randomOf'> {
  readonly faults: () => readonly DiskFault[];
  readonly random: Random;
  readonly onClose: () => void;
}

class FaultyDisk implements Port {
  readonly #context: DiskContext;
  readonly #emit: (event: DiskEvent) => void;
  readonly #disk: Port;
  readonly #waiting: Waiting[] = [];
  /** The number of commands that the disk itself has not completed yet. */
  #inProgress = 0;
  #isBroken = false;

  constructor(around: DiskContext, emit: (event: unknown) => void, open: (onEvent: (event: unknown) => void) => Port) {
    this.#context = around;
    this.#emit = emit;
    this.#disk = open((event) => {
      if ((event as DiskEvent).type !== 'space') this.#inProgress -= 1;
      emit(event);
      if (this.#waiting.length > 0) this.release();
    });
  }

  handle(given: unknown): void {
    const command = given as DiskCommand;
    const faults = this.#context.faults();
    if (faults.length === 0 && this.#waiting.length === 0 && !this.#isBroken) return this.#pass(command);
    const slowerByMs = faults.reduce((total, fault) => total + fault.slowerByMs, 0);
    const atMs = Math.max(this.#waiting.at(-1)?.atMs ?? 0, this.#context.nowMs() + slowerByMs);
    this.#waiting.push({ command, atMs, failure: this.#failureOf(command, faults), takesSpace: takesSpace(command) });
    if (slowerByMs > 0) this.#context.after(slowerByMs, () => this.release());
    else this.release();
  }

  close(): void {
    this.#waiting.length = 0;
    this.#context.onClose();
    this.#disk.close();
  }

  #pass(command: DiskCommand): void {
    this.#inProgress += 1;
    this.#disk.handle(command);
  }

  #failureOf(command: DiskCommand, faults: readonly DiskFault[]): string | null {
    if (this.#isBroken) return brokenMessage;
    if (!takesSpace(command)) return null;
    const isOptional = command.type === 'replace' && command.isOptional;
    if (isOptional && faults.some(({ isFull }) => isFull)) return fullMessage;
    if (!faults.some(({ failure }) => failure > 0 && this.#context.random.chance(failure))) return null;
    this.#isBroken = !isOptional;
    return failureMessage;
  }

  /** Passes on the commands that are due. A command that must fail completes here, after all earlier ones. */
  release(): void {
    const faults = this.#context.faults();
    const isFull = faults.some((fault) => fault.isFull);
    // A failure that has waited until its fault is over does not happen. Nobody would restart the actor after it.
    if (faults.every(({ failure }) => failure === 0) && this.#waiting.some((each) => each.failure === failureMessage)) {
      this.#isBroken = false;
      for (const each of this.#waiting) each.failure = null;
    }
    for (let first = this.#waiting[0]; first !== undefined; first = this.#waiting[0]) {
      if (first.atMs > this.#context.nowMs() || (first.failure !== null && this.#inProgress > 0)) return;
      if (isFull && first.takesSpace && first.failure === null) return;
      this.#waiting.shift();
      if (first.failure === null) this.#pass(first.command);
      else this.#emit({ type: 'failed', id: first.command.id, message: first.failure });
    }
  }
}

function takesSpace({ type }: DiskCommand): boolean {
  return type === 'append' || type === 'create' || type === 'replace';
}
