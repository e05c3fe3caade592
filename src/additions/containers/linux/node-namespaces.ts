/**
 * The namespaces in which the Linux containers of a node run. Process 1 in them is a shell that waits for the end of
 * its input. The input ends with the port, its thread or this process, however it ends. Then Linux kills all processes
 * in the namespaces, and removes their mounts and networks. Nothing of this is visible outside.
 *
 *   this process --input--> shell (removes the cgroups at the end)
 *                             `-> unshare --pid --mount
 *                                   `-> shell, process 1 of the node --> runc --> containers
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { system } from '../../../platform/system/system.ts';

/** The programs that must be installed, with their Debian packages. */
const tools: Readonly<Record<string, string>> = {
  runc: 'runc',
  ip: 'iproute2',
  nft: 'nftables',
  unshare: 'util-linux',
  nsenter: 'util-linux',
  mount: 'mount',
};
const linkDigits = 5;
/** The end of the errors of a script that is reported. */
const errorBytesMax = 4_096;
const extraFolders = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin'];

/**
 * The cgroups are mounted where `ip netns exec` or a container hides them. Then the cgroups of clusters that have
 * ended are removed. Their names contain the id of a process and its start time. `rmdir` only removes empty cgroups.
 */
const outerScript = `
if ! grep -q ' /sys/fs/cgroup.* - cgroup' /proc/self/mountinfo; then
  if grep -qv '^0::' /proc/self/cgroup; then
    mount -t tmpfs -o mode=755 cgroup /sys/fs/cgroup
    while IFS=: read -r _ names _; do
      case $names in ''|name=*) continue ;; esac
      mkdir -p "/sys/fs/cgroup/$names" && mount -t cgroup -o "$names" cgroup "/sys/fs/cgroup/$names"
    done < /proc/self/cgroup
  else
    mount -t cgroup2 cgroup /sys/fs/cgroup
  fi
fi
started() { sed -n '/) Z /!s/.*) //p' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20; }
remove() { find "$1" -depth -type d -exec rmdir {} + 2>/dev/null; }
found() { find /sys/fs/cgroup -maxdepth 8 -type d -name "$1" -prune 2>/dev/null; }
for group in $(found 'threemaster-*-*-*'); do
  rest=\${group##*/threemaster-}; pid=\${rest%%-*}; rest=\${rest#*-}
  if [ "$(started "$pid")" != "\${rest%%-*}" ]; then remove "$group"; fi
done
name="threemaster-$$-$(started $$)-$1"
exec 3<&0 </dev/null
unshare --mount --propagation slave --pid --fork --kill-child --mount-proc sh -s <&3 3<&- &
exec 3<&-
echo "$! $name"
exec >/dev/null
wait
for attempt in 1 2 3 4 5 6 7 8 9 10; do
  for group in $(found "$name"); do remove "$group"; done
  if [ -z "$(found "$name")" ]; then break; fi
  sleep 0.1
done
`;

export class NodeNamespaces {
  readonly #shell: ChildProcess;
  readonly #pid: number;
  /** The cgroup of the containers, relative to that of this process. */
  readonly cgroup: string;
  /** The beginning of the names of all links to its pods. No other node has it. */
  readonly linkPrefix: string;
  readonly #jobs = new Map<number, (code: number, errors: string) => void>();
  #lastJob = 0;
  #output = '';
  /** True if the first process of the namespaces has something to do at the end. */
  #hasEndScript = false;

  private constructor(shell: ChildProcess, pid: number, cgroup: string) {
    this.#shell = shell;
    this.#pid = pid;
    this.cgroup = cgroup;
    this.linkPrefix = `tmc${cgroup.slice(-linkDigits)}`;
  }

  /** Creates the namespaces. Rejects with a message for users if tools or permissions are missing. */
  static async create(): Promise<NodeNamespaces> {
    const blocker = blockerOfContainers();
    if (blocker !== null) throw new Error(blocker);
    const id = randomBytes(4).toString('hex');
    // A user namespace can only mount cgroups if it has a namespace for them.
    const ownCgroups = isInUserNamespace() ? ['--cgroup'] : [];
    const line = ['--mount', ...ownCgroups, '--propagation', 'slave', 'sh', '-c', outerScript, 'threemaster', id];
    const shell = spawn('unshare', line, {
      env: { PATH: toolPath() },
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    shell.stdin?.on('error', () => {});
    const [pid = '', cgroup = ''] = (await firstLine(shell)).split(' ');
    const created = new NodeNamespaces(shell, Number(pid), cgroup);
    shell.stdout?.removeAllListeners('data').on('data', (bytes: Buffer) => created.#read(bytes.toString()));
    shell.once('exit', () => created.#ended());
    for (const each of [shell, shell.stdin, shell.stdout, shell.stderr]) {
      (each as { unref?: () => void } | null)?.unref?.();
    }
    await created.run(':', []).catch((error: Error) => {
      created.close();
      throw new Error(`Linux containers need root and namespaces: ${error.message}`);
    });
    return created;
  }

  /** Returns the command line that runs a program in the namespaces. */
  enter(argv: readonly string[]): readonly string[] {
    const folder = `/proc/${this.#pid}/ns`;
    return ['nsenter', `--mount=${folder}/mnt`, `--pid=${folder}/pid_for_children`, '--', ...argv];
  }

  /**
   * Runs a shell script in the namespaces. Rejects with the text of its errors. The shell in the namespaces starts it,
   * because this process is large, and Linux takes long to copy it. `( & )` makes the shell collect ended processes.
   */
  run(script: string, args: readonly string[]): Promise<void> {
    this.#lastJob += 1;
    const id = this.#lastJob;
    return new Promise((resolve, reject) => {
      this.#jobs.set(id, (code, errors) => {
        if (code === 0) resolve();
        else reject(new Error(errors === '' ? `a script has ended with ${code}` : errors));
      });
      this.#shell.stdin?.write(`( {
errors=$(exec 2>&1 </dev/null; set -e; set -- ${args.map(quoted).join(' ')}
${script}
)
code=$?
if [ $code = 0 ]; then echo "${id} 0"
else printf '%s %s %s\\n' ${id} $code "$(printf %s "$errors" | tail -c ${errorBytesMax} | tr '\\n' ' ')"; fi
} & )
`);
    });
  }

  /** Lets the first process of the namespaces run a shell script when the node ends, however that happens. */
  runAtEnd(script: string, args: readonly string[]): void {
    this.#hasEndScript = true;
    const line = `set -- ${args.map(quoted).join(' ')}\n${script}`;
    this.#shell.stdin?.write(`trap ${quoted(line)} EXIT\n`);
  }

  /** Sends a signal by its number to a process by its id in the namespaces. */
  signal(pid: number, signal: number): void {
    this.#shell.stdin?.write(`kill -${signal} ${pid} 2>/dev/null\n`);
  }

  #read(text: string): void {
    const lines = (this.#output + text).split('\n');
    this.#output = lines.pop() ?? '';
    for (const line of lines) {
      const [, id, code, errors = ''] = /^(\d+) (\d+) ?(.*)$/.exec(line) ?? [];
      const finish = this.#jobs.get(Number(id));
      this.#jobs.delete(Number(id));
      finish?.(Number(code), errors.trim());
    }
  }

  #ended(): void {
    for (const finish of this.#jobs.values()) finish(1, 'the namespaces of the node have ended');
    this.#jobs.clear();
  }

  /** Returns the path by which this process sees a file in the namespaces. */
  pathOf(path: string): string {
    return join(`/proc/${this.#pid}/root`, path);
  }

  /** Ends all processes in the namespaces. */
  close(): void {
    this.#shell.stdin?.end();
    if (this.#hasEndScript) return;
    try {
      process.kill(this.#pid, 'SIGKILL');
    } catch {
      // They have ended already.
    }
  }
}

/** Returns why this machine cannot run Linux containers, and what to do about it. Null if it can. */
export function blockerOfContainers(): string | null {
  if (!system.hasNamespaces) return 'Linux containers need Linux';
  if (process.getuid?.() !== 0) return `Linux containers need root: ${withoutRoot()}`;
  const folders = toolPath().split(delimiter);
  const missing = Object.keys(tools).filter((name) => !folders.some((folder) => existsSync(join(folder, name))));
  if (missing.length === 0) return null;
  const packages = [...new Set(missing.map((name) => tools[name]))].join(' ');
  return `Linux containers need ${missing.join(', ')}: run "apt-get install ${packages}"`;
}

/** Returns how to start Linux containers as an ordinary user of this machine. */
function withoutRoot(): string {
  const isForbidden = ['kernel/unprivileged_userns_clone', 'user/max_user_namespaces'].some(
    (name) => textOf(`/proc/sys/${name}`).trim() === '0',
  );
  if (isForbidden) return 'run this command as root, because this machine allows no user namespaces to other users';
  const isInstalled = toolPath()
    .split(delimiter)
    .some((folder) => existsSync(join(folder, 'rootlesskit')));
  const install = isInstalled ? '' : ' (apt-get install rootlesskit uidmap slirp4netns)';
  return `run this command as root, or with rootlesskit${install}: see "Without root" in docs/reference/runtimes.md`;
}

/** Returns whether root is only root of a user namespace, as with `unshare --map-root-user` and rootlesskit. */
export function isInUserNamespace(): boolean {
  return !/^\s*0\s+0\s+4294967295\s*$/.test(textOf('/proc/self/uid_map'));
}

/** Returns PATH with the folders of system tools, which users often do not have in it. */
export function toolPath(): string {
  const own = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  return [...new Set([...own, ...extraFolders])].join(delimiter);
}

/** Returns the text of a file, or an empty string if it cannot be read. */
export function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Quotes a string for the shell, which then takes each character for itself. Throws if it has one that a shell drops.
 */
export function quoted(text: string): string {
  if (text.includes('\0')) throw new Error('the character NUL cannot be part of an argument');
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

function firstLine(shell: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    let errors = '';
    let output = '';
    shell.stderr?.on('data', (bytes: Buffer) => (errors += bytes.toString()));
    shell.stdout?.on('data', (bytes: Buffer) => {
      output += bytes.toString();
      if (output.includes('\n')) resolve(output.trim());
    });
    shell.once('error', reject);
    shell.once('exit', () => reject(new Error(`the namespaces of the node could not be created: ${errors.trim()}`)));
  });
}
