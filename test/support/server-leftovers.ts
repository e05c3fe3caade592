/** Finds what the simulated servers of this process have on the machine. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

interface ChildProcess {
  readonly pid: string;
  readonly name: string;
  /** It has ended. Node.js never waits for the child of a thread that ends first. */
  readonly isZombie: boolean;
  readonly args: readonly string[];
}

export function childProcesses(of: number | string = process.pid): readonly ChildProcess[] {
  return readdirSync('/proc').flatMap((pid) =>
    unlessGone(() => {
      const [, name = '', state, parent] = /\((.*)\) (.) (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? [];
      if (parent !== String(of)) return [];
      return [{ pid, name, isZombie: state === 'Z', args: readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0') }];
    }),
  );
}

export function descendantsOf(pid: number | string): readonly ChildProcess[] {
  return childProcesses(pid).flatMap((child) => [child, ...descendantsOf(child.pid)]);
}

export function isAlive(pid: string): boolean {
  return unlessGone(() => [readFileSync(`/proc/${pid}/stat`, 'utf8')]).some((status) => !/\) Z /.test(status));
}

/** Returns the postmasters, including those that nobody has waited for. */
export function servers(): readonly ChildProcess[] {
  return childProcesses().filter(({ name }) => name === 'postgres');
}

/** Each temporary folder is an argument of the shell that will remove it. */
export function dataFolders(): readonly string[] {
  return childProcesses()
    .flatMap(({ args }) => args.filter((arg) => /\/threemaster-server-\w+$/.test(arg)))
    .flatMap((folder) => unlessGone(() => readdirSync(folder).map((name) => `${folder}/${name}`)));
}

function unlessGone<Item>(read: () => readonly Item[]): readonly Item[] {
  try {
    return read();
  } catch {
    return [];
  }
}

/** Returns the sockets of a process that have an address, or a path at which they listen. */
export function networkSocketsOf(pid: string): readonly string[] {
  const lines = ['tcp', 'udp', 'unix'].flatMap((type) =>
    readFileSync(`/proc/${pid}/net/${type}`, 'utf8')
      .split('\n')
      .map((line) => line.trim().split(/\s+/))
      .filter((fields) => type !== 'unix' || fields.length > 7),
  );
  return readdirSync(`/proc/${pid}/fd`)
    .flatMap((fd) => unlessGone(() => /^socket:\[(\d+)/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.slice(1) ?? []))
    .filter((inode) => lines.some((fields) => fields.includes(inode)));
}
