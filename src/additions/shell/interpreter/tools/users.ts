/** Tools that show the user of a process: `id` and `whoami`. */
import { optionTable, readOptions } from '../options.ts';
import type { ShellUser } from '../shell-user.ts';
import type { Task } from '../tasks.ts';
import type { Tool, ToolCall } from '../tool.ts';

/** The accounts that all images have. */
const usual = [
  { name: 'root', uid: 0, gid: 0 },
  { name: 'nobody', uid: 65_534, gid: 65_534 },
];

const idOptions = optionTable('u,user g,group G,groups n,name r,real a');

function* id({ args, machine, ownProcess, stdout, stderr, name: tool }: ToolCall): Task<number> {
  const options = readOptions(args, idOptions);
  const own = ownProcess.user ?? machine.user;
  const [asked] = options.operands;
  const found = asked === undefined || own.accounts === undefined ? own : accountNamed(own.accounts, asked);
  if (found === null) {
    yield* stderr.write(`${tool}: unknown user ${asked}\n`);
    return 1;
  }
  const { uid, gid, groups } = found;
  const all = [...new Set([gid, ...groups])];
  const shown = options.has('u') ? [uid] : options.has('g') ? [gid] : options.has('G') ? all : null;
  if (shown === null) {
    const list = all.map((each) => withName(each, groupName(own, each)));
    yield* stdout.write(`uid=${withName(uid, userName(own, uid))} gid=${list[0]} groups=${list.join(',')}\n`);
    return 0;
  }
  const isNamed = options.has('n');
  const nameOf = options.has('u') ? userName : groupName;
  yield* stdout.write(`${shown.map((each) => (isNamed ? (nameOf(own, each) ?? each) : each)).join(' ')}\n`);
  const unknown = isNamed ? shown.filter((each) => nameOf(own, each) === undefined) : [];
  for (const each of unknown) yield* stderr.write(`${tool}: unknown ID ${each}\n`);
  return unknown.length > 0 ? 1 : 0;
}

function accountNamed({ users, groups }: NonNullable<ShellUser['accounts']>, asked: string): ShellUser | null {
  const user = users.find(({ name, uid }) => name === asked || String(uid) === asked);
  if (user === undefined) return null;
  return { ...user, groups: groups.filter(({ members }) => members.includes(user.name)).map(({ gid }) => gid) };
}

function userName({ accounts }: ShellUser, number: number): string | undefined {
  return (accounts?.users ?? usual).find(({ uid }) => uid === number)?.name;
}

function groupName({ accounts }: ShellUser, number: number): string | undefined {
  return (accounts?.groups ?? usual).findLast(({ gid }) => gid === number)?.name;
}

function withName(number: number, name: string | undefined): string {
  return name === undefined ? String(number) : `${number}(${name})`;
}

function* whoami({ machine, ownProcess, stdout, stderr, name: tool }: ToolCall): Task<number> {
  const user = ownProcess.user ?? machine.user;
  const name = userName(user, user.uid);
  if (name === undefined) {
    yield* stderr.write(`${tool}: unknown uid ${user.uid}\n`);
    return 1;
  }
  yield* stdout.write(`${name}\n`);
  return 0;
}

export const userTools: Readonly<Record<string, Tool>> = { id, whoami };
