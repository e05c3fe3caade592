/** Looks at processes of the machine. */
import { readFileSync } from 'node:fs';
import { has } from '../../support/needs.ts';

/** Returns whether a process runs. On Linux, a zombie counts as ended. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return !has('linux') || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}
