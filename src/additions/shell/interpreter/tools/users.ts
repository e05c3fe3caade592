/** Tools that show the user of the container: `id` and `whoami`. */
import { optionTable, readOptions } from '../options.ts';
import type { Task } from '../tasks.ts';
import type { Tool, ToolCall } from '../tool.ts';

/** The accounts that all images have. */
const accounts: Readonly<Record<number, string>> = { 0: 'root', 65534: 'nobody' };

const idOptions = optionTable('u,user g,group G,groups n,name r,real a');

function* id({ args, machine, stdout, stderr, name: tool }: ToolCall): Task<number> {
  const options = readOptions(args, idOptions);
  const { uid, gid, groups } = machine.user;
  const all = [gid, ...groups.filter((each) => each !== gid)];
  const shown = options.has('u') ? [uid] : options.has('g') ? [gid] : options.has('G') ? all : null;
  if (shown === null) {
    const [user, group, list] = [[uid], [gid], all].map((ids) => ids.map(withName).join(','));
    yield* stdout.write(`uid=${user} gid=${group} groups=${list}\n`);
    return 0;
  }
  const isNamed = options.has('n');
  yield* stdout.write(`${shown.map((each) => (isNamed ? (accounts[each] ?? each) : each)).join(' ')}\n`);
  const unknown = isNamed ? shown.filter((each) => accounts[each] === undefined) : [];
  for (const each of unknown) yield* stderr.write(`${tool}: unknown ID ${each}\n`);
  return unknown.length > 0 ? 1 : 0;
}

function withName(number: number): string {
  const name = accounts[number];
  return name === undefined ? String(number) : `${number}(${name})`;
}

function* whoami({ machine, stdout, stderr, name: tool }: ToolCall): Task<number> {
  const { uid } = machine.user;
  const name = accounts[uid];
  if (name === undefined) {
    yield* stderr.write(`${tool}: unknown uid ${uid}\n`);
    return 1;
  }
  yield* stdout.write(`${name}\n`);
  return 0;
}

export const userTools: Readonly<Record<string, Tool>> = { id, whoami };
