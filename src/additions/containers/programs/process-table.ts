/**
 * Monitors the memory and the number of processes of `process` containers, and reports those that exceed their limits.
 * It needs no privileges, because it polls /proc for their process groups; so these limits only work on Linux.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { system } from '../../../platform/system/system.ts';
import { processCheckMs, processesMax } from './limits.ts';
import type { ProgramUsage } from './running-program.ts';

type Excess = 'memory' | 'processes';

interface Watched {
  /** The beginning of a variable `NAME=value` in the environment of the program's processes, and of no others. */
  readonly mark: string;
  readonly memoryLimitBytes: number;
  readonly onExcess: (excess: Excess) => void;
}

const pageBytes = 4096;
/** /proc always contains times in hundredths of a second. */
const nanosecondsPerTick = 10_000_000;

export class ProcessTable {
  readonly #watched = new Map<number, Watched>();
  #timer: NodeJS.Timeout | undefined;

  watch(group: number, watched: Watched): void {
    this.#watched.set(group, watched);
    if (system.hasProc) this.#timer ??= setInterval(() => this.#poll(), processCheckMs).unref();
  }

  /** Changes the memory limit of a monitored group. */
  limit(group: number, memoryLimitBytes: number): void {
    const watched = this.#watched.get(group);
    if (watched !== undefined) this.#watched.set(group, { ...watched, memoryLimitBytes });
  }

  forget(group: number): void {
    this.#watched.delete(group);
    if (this.#watched.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  /** Signals the processes of a program by their mark, which also finds those that have left its group. */
  signalMarked(group: number, signal: NodeJS.Signals): void {
    const mark = this.#watched.get(group)?.mark;
    if (mark !== undefined) signalMarked(mark, signal);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#watched.clear();
  }

  /**
   * Returns the resource usage of a group, including child processes that have ended. Returns null if it is unknown.
   */
  usageOf(group: number): ProgramUsage | null {
    const sum = system.hasProc ? groupSums(new Set([group])).get(group) : undefined;
    if (sum === undefined) return null;
    return { cpuNanoseconds: sum.ticks * nanosecondsPerTick, memoryBytes: sum.pages * pageBytes };
  }

  #poll(): void {
    for (const [group, { pages, count }] of groupSums(this.#watched)) {
      const watched = this.#watched.get(group);
      if (watched === undefined) continue;
      const { memoryLimitBytes, onExcess } = watched;
      if (memoryLimitBytes > 0 && pages * pageBytes > memoryLimitBytes) onExcess('memory');
      else if (count > processesMax) onExcess('processes');
    }
  }
}

/** Signals the processes with a variable that begins with `mark`. */
export function signalMarked(mark: string, signal: NodeJS.Signals): void {
  if (!system.hasProc) return;
  for (const pid of pids()) {
    if (!`\0${text(`/proc/${pid}/environ`)}`.includes(`\0${mark}`)) continue;
    try {
      process.kill(pid, signal);
    } catch {
      // The process has ended already.
    }
  }
}

interface GroupSum {
  pages: number;
  count: number;
  ticks: number;
}

/** Adds up the processes of groups, without zombies. Shared pages are counted for each process. */
function groupSums(groups: { has(group: number): boolean }): ReadonlyMap<number, GroupSum> {
  const sums = new Map<number, GroupSum>();
  for (const pid of pids()) {
    // `pid (name) state parent group ...`. The 14th to 17th fields are times, and the 24th is the resident set size in
    // pages. The name can contain any character.
    const stat = text(`/proc/${pid}/stat`);
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const group = Number(fields[2]);
    if (!groups.has(group) || fields[0] === 'Z') continue;
    const sum = sums.get(group) ?? { pages: 0, count: 0, ticks: 0 };
    sum.pages += Number(fields[21] ?? 0);
    sum.count += 1;
    sum.ticks += fields.slice(11, 15).reduce((total, field) => total + Number(field), 0);
    sums.set(group, sum);
  }
  return sums;
}

function pids(): number[] {
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? [Number(name)] : []));
}

function text(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
