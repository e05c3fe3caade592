/**
 * Tells an idle process from one that is computing or waiting for a CPU or a disk, by the thread states R and D in
 * /proc.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { system } from './system.ts';

/** Whether a thread of a process or of its descendants is at work. False on systems that do not tell. */
export function isRunnable(pid: number): boolean {
  if (!system.hasProc) return false;
  try {
    const threads = readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
    const childrenOf = (thread: string): readonly string[] =>
      readFileSync(`${thread}/children`, 'utf8').match(/\d+/g) ?? [];
    // The state follows the name, which is in brackets.
    if (threads.some((thread) => /\) [RD] [^)]*$/.test(readFileSync(`${thread}/stat`, 'utf8')))) return true;
    return threads.flatMap(childrenOf).some((child) => isRunnable(Number(child)));
  } catch {
    // It has just ended.
    return false;
  }
}
