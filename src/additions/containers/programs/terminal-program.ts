/** A worker or a process behind an emulated terminal. Its streams are pipes, so the line discipline runs here. */

import { emptyBytes } from '../../../base/bytes.ts';
import { LineDiscipline, type TerminalEvent, withCarriageReturns } from '../../../base/line-discipline.ts';
import type { PartialMisses, PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { ProgramLimits } from '../../../kubernetes/ports/programs-port.ts';
import type { RouteChanges } from '../../../kubernetes/ports/routes.ts';
import { typeaheadBytesMax } from './limits.ts';
import type { ProgramListener, ProgramUsage, RunningProgram } from './running-program.ts';

/** A program that can handle the control keys of a terminal. */
export interface ForegroundProgram extends RunningProgram {
  /** Ctrl-C. */
  interrupt(): void;
  /** Ctrl-D on an empty line. */
  endOfFile(): void;
}

type Start = (listener: ProgramListener) => ForegroundProgram;

/** Starts a program, behind a terminal if `tty` is set. */
export function startWithTerminal(tty: boolean, listener: ProgramListener, start: Start): RunningProgram {
  return tty ? new TerminalProgram(listener, start) : start(listener);
}

class TerminalProgram implements RunningProgram {
  readonly #discipline = new LineDiscipline();
  readonly #listener: ProgramListener;
  readonly #program: ForegroundProgram;
  /** The bytes of output in transit that the program has not written: echoes and carriage returns. */
  #addedBytes = 0;
  /** The bytes of input that the program has not read yet. */
  #typeaheadBytes = 0;
  /** The acknowledgements of writes that wait until the program has read more. */
  readonly #blocked: ((isTaken: boolean) => void)[] = [];

  constructor(listener: ProgramListener, start: Start) {
    this.#listener = listener;
    const output: ProgramListener['output'] = (_stream, bytes) => this.#show(withCarriageReturns(bytes), bytes.length);
    this.#program = start({ ...listener, output });
  }

  /** Acknowledges keys before the program reads them, because Ctrl-C must also reach a program that does not read. */
  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    const { echo, events } = this.#discipline.type(bytes, isEnd);
    if (echo.length > 0) this.#show(echo, 0);
    for (const event of events) this.#deliver(event);
    if (isEnd) this.#program.write(emptyBytes, true, () => {});
    this.#blocked.push(taken);
    this.#acknowledge();
  }

  taken(bytes: number): void {
    const added = Math.min(bytes, this.#addedBytes);
    this.#addedBytes -= added;
    this.#program.taken(bytes - added);
  }

  signal(signal: 'SIGTERM' | 'SIGKILL'): void {
    this.#program.signal(signal);
  }

  limit(limits: ProgramLimits): void {
    this.#program.limit?.(limits);
  }

  resize(columns: number, rows: number): void {
    this.#program.resize(columns, rows);
  }

  setRoutes(changes: RouteChanges): void {
    this.#program.setRoutes?.(changes);
  }

  async setFaults(faults: PodFaults, isPaused: boolean): Promise<string | null> {
    return (await this.#program.setFaults?.(faults, isPaused)) ?? null;
  }

  partialMisses(): PartialMisses {
    return this.#program.partialMisses?.() ?? {};
  }

  usage(): Promise<ProgramUsage | null> {
    return this.#program.usage();
  }

  #deliver(event: TerminalEvent): void {
    if (event.type === 'interrupt') return this.#program.interrupt();
    if (event.type === 'endOfFile') return this.#program.endOfFile();
    const { length } = event.bytes;
    this.#typeaheadBytes += length;
    return this.#program.write(event.bytes, false, () => {
      this.#typeaheadBytes -= length;
      this.#acknowledge();
    });
  }

  #acknowledge(): void {
    if (this.#typeaheadBytes < typeaheadBytesMax) for (const taken of this.#blocked.splice(0)) taken(true);
  }

  /** A terminal has a single output stream. The program has written `ownBytes` of these bytes. */
  #show(bytes: Uint8Array, ownBytes: number): void {
    this.#addedBytes += bytes.length - ownBytes;
    this.#listener.output('stdout', bytes);
  }
}
