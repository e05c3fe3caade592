/** Finds what the simulated servers of this process have on the machine. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

interface ChildProcess {
  readonly name: string;
  /** It has ended. Node.js never waits for the child of a thread that ends first. */
  readonly isZombie: boolean;
  readonly args: readonly string[];
}

export function childProcesses(): readonly ChildProcess[] {
  return readdirSync('/proc').flatMap((pid) =>
    unlessGone(() => {
      const [, name = '', state, parent] = /\((.*)\) (.) (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? [];
      if (Number(parent) !== process.pid) return [];
      return [{ name, isZombie: state === 'Z', args: readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0') }];
    }),
  );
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
