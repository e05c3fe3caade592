/** Starts the programs of users, and ends them with all their processes. */
import { type ChildProcess, type SpawnOptions, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { spawn as crossSpawn } from 'cross-spawn';
import { system } from './system.ts';

/**
 * Starts a program as `spawn` does. On Windows it also finds batch files such as `npm.cmd`, and scripts with `#!`. No
 * shell interprets the arguments. Throws if a batch file would get a line break, which cannot be passed to it.
 */
export function startProgram([name = '', ...args]: readonly string[], options: SpawnOptions): ChildProcess {
  return crossSpawn(name, args, options);
}

/** Starts a program that `signalTree` can end with all its processes. */
export function startTree(argv: readonly string[], options: SpawnOptions): ChildProcess {
  // On POSIX systems, a detached process leads a group. Windows ends a process that is not detached with its parent.
  return startProgram(argv, { ...options, detached: system.hasSignals, windowsHide: true });
}

/** Signals the processes of a program from `startTree`. Windows has no signals, so they end at once there. */
export function signalTree(child: ChildProcess, signal: NodeJS.Signals): void {
  if (child.pid === undefined) return;
  if (!system.hasSignals) return stopProgram(child);
  signalGroup(child.pid, signal);
}

/** Does the same by the id of a running process that leads a group. */
export function signalGroup(pid: number, signal: NodeJS.Signals): void {
  if (!system.hasSignals) return void spawnSync(taskkillPath(), ['/F', '/T', '/PID', String(pid)], hidden);
  try {
    process.kill(-pid, signal);
  } catch {
    // All its processes have ended already.
  }
}

/** Asks a program to end. On Windows it is ended with its descendants, because it cannot pass a request on. */
export function stopProgram(child: ChildProcess): void {
  // After its exit, the id can be that of another program.
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  if (!system.hasSignals) signalGroup(child.pid, 'SIGKILL');
  child.kill('SIGTERM');
}

const hidden = { stdio: 'ignore', windowsHide: true } as const;

/** Returns the full path, because Windows would look in the working directory first. */
export function taskkillPath(): string {
  return join(windowsVariable('SystemRoot') ?? 'C:\\Windows', 'System32', 'taskkill.exe');
}

/** Returns the variables without which programs of this system do not work. */
export function systemVariables(): Readonly<Record<string, string>> {
  const names = system.hasPosixShell ? [] : ['ComSpec', 'PATHEXT', 'SystemRoot'];
  return Object.fromEntries(names.map((name) => [name, windowsVariable(name) ?? '']).filter(([, value]) => value));
}

/** Returns the folders in which this process looks for programs. */
export function searchPath(): string {
  return (system.hasPosixShell ? process.env['PATH'] : windowsVariable('Path')) ?? '/usr/bin:/bin';
}

/** Windows ignores the case of these names, but worker threads do not. */
function windowsVariable(name: string): string | undefined {
  return Object.entries(process.env).find(([each]) => each.toUpperCase() === name.toUpperCase())?.[1];
}
