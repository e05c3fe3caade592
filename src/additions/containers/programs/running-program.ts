/**
 * The interface between the Programs port (`../port/programs.ts`) and one running program, whatever runs it. A program
 * is the main process of a container, an additional command in it, or a forwarded connection.
 */

import type { PartialMisses, PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import type { ProgramLimits, ProgramReading, Uncaught } from '../../../kubernetes/ports/programs-port.ts';
import type { RouteChanges } from '../../../kubernetes/ports/routes.ts';

/** The events of a program. The last one is either `startFailed` or `exited`. */
export interface ProgramListener {
  started(): void;
  startFailed(message: string): void;
  output(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  /** Only for programs whose uncaught exceptions the runtime sees. */
  threw?(error: Uncaught): void;
  /** Only for the built-in shell. */
  metObstacle?(text: string): void;
  exited(exitCode: number, isOutOfMemory: boolean): void;
}

/** The usage in a ProgramReading. */
export type ProgramUsage = Omit<ProgramReading, 'program'>;

export interface RunningProgram {
  /**
   * `taken` is called with true when the program has received the bytes, and with false if it will not receive them.
   */
  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void;
  /** Reports how many bytes of its output were processed. */
  taken(bytes: number): void;
  signal(signal: 'SIGTERM' | 'SIGKILL'): void;
  /** Only for programs whose limit can be changed while they run. */
  limit?(limits: ProgramLimits): void;
  resize(columns: number, rows: number): void;
  /** Only for programs that connect to Services by themselves. */
  setRoutes?(changes: RouteChanges): void;
  /**
   * Pauses or resumes the program, and tells it the faults of links if it applies them itself. Resolves soon: with null
   * once that is in force, or with the reason why the program runs in spite of a pause. Absent for connections.
   */
  setFaults?(faults: PodFaults, isPaused: boolean): Promise<string | null>;
  partialMisses?(): PartialMisses;
  /** Resolves soon. Resolves with null if the usage is unknown. */
  usage(): Promise<ProgramUsage | null>;
}

/** The exit codes that shells use for programs that were ended by a signal. */
export const exitCodes = { killed: 137, terminated: 143 } as const;
