/**
 * Cleans up after a node's programs if the process cannot do it. The guard is a shell that waits for the end of its
 * input. The input ends when the port closes, its thread is terminated or the process is killed. Then the shell kills
 * the process groups that were reported to it and the processes with the node's mark, and removes the node's folder.
 *
 * Windows itself ends the children of a process with it. There the guard is a child, too, which Node.js runs. It is
 * only needed for the end of a thread, and starts with the first program.
 */

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { searchPath, taskkillPath } from '../../../platform/system/processes.ts';
import { system } from '../../../platform/system/system.ts';

/**
 * The environment variable that marks the processes of a node. It contains the node's folder and a number. So a process
 * can be found even if it has changed its process group.
 */
export const markVariable = 'THREEMASTER_PROGRAM';

const script = `
groups=" "
while read -r sign group; do
  case "$sign" in
    +) groups="$groups$group " ;;
    -) groups=$(printf %s "$groups" | sed "s/ $group / /") ;;
  esac
done
for group in $groups; do kill -9 -- "-$group" 2>/dev/null; done
for file in $(grep -lsF "$MARK" /proc/[0-9]*/environ 2>/dev/null); do
  pid=\${file#/proc/}; pid=\${pid%/environ}
  if [ "$pid" != "$$" ]; then kill -9 "$pid" 2>/dev/null; fi
done
rm -rf -- "$FOLDER"
rmdir -- "$(dirname -- "$FOLDER")" 2>/dev/null
`;

const scriptForWindows = `
const ids = new Set();
require('node:readline').createInterface(process.stdin)
  .on('line', (line) => ids[line[0] === '+' ? 'add' : 'delete'](line.slice(2)))
  .on('close', () => {
    for (const id of ids) require('node:child_process').spawnSync(process.argv[1], ['/F', '/T', '/PID', id]);
  });
`;

export class Guard {
  #shell: ChildProcess | undefined;

  /** Guards `folder` and the processes that have this folder in their mark. */
  constructor(folder: string) {
    if (!system.hasPosixShell) return;
    const env = { PATH: searchPath(), FOLDER: folder, MARK: `${markVariable}=${folder}/` };
    this.#shell = startGuard('/bin/sh', ['-c', script], { env, detached: true });
  }

  add(group: number): void {
    this.#shell ??= startGuard(process.execPath, ['-e', scriptForWindows, taskkillPath()], { windowsHide: true });
    this.#shell.stdin?.write(`+ ${group}\n`);
  }

  remove(group: number): void {
    this.#shell?.stdin?.write(`- ${group}\n`);
  }

  /** Starts the cleanup. */
  close(): void {
    this.#shell?.stdin?.end();
  }
}

function startGuard(program: string, args: readonly string[], options: SpawnOptions): ChildProcess {
  const child = spawn(program, args, { ...options, stdio: ['pipe', 'ignore', 'ignore'] });
  child.on('error', () => {});
  child.stdin?.on('error', () => {});
  child.unref();
  (child.stdin as { unref?: () => void } | null)?.unref?.();
  return child;
}
