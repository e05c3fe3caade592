/** Pauses and resumes the targets of faults. */
import type { MemberTarget } from '../topology/targets.ts';
import type { Fabric } from './fabric.ts';
import type { Launcher } from './launcher.ts';

export async function pauseTargets(fabric: Fabric, launcher: Launcher, all: readonly MemberTarget[]): Promise<void> {
  for (const target of all) {
    if (target.type === 'actors') await launcher.suspendActors(target.thread.name, target.paths);
    else for (const thread of target.threads) fabric.pauseThread(thread.name);
  }
}

export async function resumeTargets(fabric: Fabric, launcher: Launcher, all: readonly MemberTarget[]): Promise<void> {
  for (const target of all) {
    if (target.type === 'actors') await launcher.resumeActors(target.thread.name, target.paths);
    else for (const thread of target.threads) fabric.resumeThread(thread.name);
  }
}
