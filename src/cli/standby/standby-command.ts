/**
 * Implements `threemaster prewarm`: lists the standby processes, starts one, or ends all. A standby process waits in
 * the background with warm code, so that the next cluster starts sooner.
 */

import { chmodSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isProcessRunning } from '../../platform/data-directory/process-identity.ts';
import { Deadline, realTime } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { logIn } from '../background.ts';
import { CommandError } from '../command-error.ts';
import type { CommandContext } from '../control.ts';
import type { OutputFormat } from '../core/output-format.ts';
import { socketFolder } from '../home-path.ts';
import { printResult } from '../terminal.ts';
import { ownFingerprint } from '../waiting/own-fingerprint.ts';
import type { PidFile } from '../waiting/pid-files.ts';
import { livingPidFilesIn, pidFilesIn, socketOf, stopWaiting } from '../waiting/pid-files.ts';
import { type StandbyRequest, standbyReport, type WaitingSummary } from './core/standby-command.ts';
import { folderInUse, ownBlocker, standbyFolder, switchIn } from './folder.ts';
import { launchWaiting } from './respawn.ts';

const warmTimeoutMs = 60_000;
const endTimeoutMs = 15_000;

/** Returns the exit code. */
export async function manageStandby(
  { terminal }: CommandContext,
  request: StandbyRequest,
  output: OutputFormat,
): Promise<number> {
  if (request === 'on') await switchOn(standbyFolder());
  if (request === 'off') await switchOff(standbyFolder());
  const processes = [...summariesOf('start', standbyFolder()), ...summariesOf('envtest', socketFolder())];
  const summary = { on: existsSync(switchIn(standbyFolder())), processes };
  printResult(terminal, output, standbyReport(summary), summary);
  return 0;
}

function summariesOf(purpose: WaitingSummary['purpose'], folder: string): readonly WaitingSummary[] {
  const stateOf = (pidFile: PidFile): WaitingSummary['state'] => {
    if (pidFile.fingerprint !== ownFingerprint()) return 'different';
    return existsSync(join(folder, socketOf(pidFile))) ? 'ready' : 'warming';
  };
  return livingPidFilesIn(folder).map((pidFile) => ({
    pid: pidFile.process.pid,
    purpose,
    state: stateOf(pidFile),
    leftMs: Math.max(0, pidFile.endsAtMs - Date.now()),
  }));
}

/** Resolves when a process is ready for the next start. */
async function switchOn(folder: string): Promise<void> {
  const blocker = ownBlocker();
  if (blocker !== null) throw new CommandError(`prewarm cannot be switched on: ${blocker}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  chmodSync(folder, 0o700);
  writeFileSync(switchIn(folder), '');
  if (folderInUse() === null)
    throw new CommandError(`prewarm cannot be switched on: ${folder} is not private to your user`);
  const isOfUse = (pidFile: PidFile): boolean =>
    pidFile.fingerprint === ownFingerprint() && isProcessRunning(pidFile.process);
  for (const pidFile of pidFilesIn(folder)) if (!isOfUse(pidFile)) stopWaiting(folder, pidFile);
  const states = (): readonly string[] => summariesOf('start', folder).map(({ state }) => state);
  const child = states().length === 0 ? launchWaiting(folder) : null;
  const isWarming = (): boolean =>
    states().includes('warming') || (child?.exitCode === null && child.signalCode === null);
  await waitUntil(new Deadline(realTime, warmTimeoutMs), () => states().includes('ready') || !isWarming());
  if (states().includes('ready')) return;
  throw new CommandError(`prewarm is on, but its process did not become ready; see ${logIn(folder)}`);
}

/** Resolves when the waiting processes have ended, also those for envtest. */
async function switchOff(folder: string): Promise<void> {
  rmSync(switchIn(folder), { force: true });
  const dismissed = [folder, socketFolder()].flatMap((each) =>
    pidFilesIn(each).filter((pidFile) => stopWaiting(each, pidFile)),
  );
  const left = (): PidFile | undefined => dismissed.find((pidFile) => isProcessRunning(pidFile.process));
  await waitUntil(new Deadline(realTime, endTimeoutMs), () => left() === undefined);
  const pid = left()?.process.pid;
  if (pid !== undefined) throw new CommandError(`process ${pid} did not end within ${endTimeoutMs / 1_000} s`);
}
