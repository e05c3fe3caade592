/**
 * The table of the built-in shell's tools: commands such as `cat` or `grep` that are written in TypeScript. The shell
 * looks up the name of a command here.
 */
import type { Files } from '../files.ts';
import { sh } from '../sh.ts';
import type { Task } from '../tasks.ts';
import { type Machine, type Tool, type ToolCall, UnsupportedError } from '../tool.ts';
import { awk } from './awk/awk.ts';
import { byteTools } from './bytes.ts';
import { copyingTools } from './copying.ts';
import { editTools } from './edit.ts';
import { exprTools } from './expr.ts';
import { fileTools } from './files.ts';
import { findTools } from './find.ts';
import { grepTools } from './grep.ts';
import { lineTools } from './lines.ts';
import { listingTools } from './listing.ts';
import { runningTools } from './running.ts';
import { sedTools } from './sed.ts';
import { sortTools } from './sort.ts';
import { systemTools } from './system.ts';
import { tarTools } from './tar.ts';
import { testTools } from './test-command.ts';
import { textTools } from './text.ts';
import { userTools } from './users.ts';

const common: Readonly<Record<string, Tool>> = {
  ...fileTools,
  ...copyingTools,
  ...listingTools,
  ...findTools,
  ...textTools,
  ...grepTools,
  ...sortTools,
  ...sedTools,
  ...editTools,
  ...testTools,
  ...systemTools,
  ...userTools,
  ...tarTools,
  ...byteTools,
  ...lineTools,
  ...exprTools,
  ...runningTools,
  awk,
  sh,
  ash: sh,
  bash: sh,
  dash: sh,
  which,
};

/** The folders of tools, for commands that contain a path. */
const path = /^(?:\/usr(?:\/local)?)?\/s?bin\/([^/]+)$/;

/** Finds a tool by its name or path. */
export function findTool(machine: Pick<Machine, 'tool'>, name: string): Tool | undefined {
  const bare = path.exec(name)?.[1] ?? name;
  return Object.hasOwn(common, bare) ? common[bare] : machine.tool(bare);
}

/** Finds a program of the image, or a tool. `folders` is the value of PATH. */
export function findCommand(machine: Machine, name: string, files: Files, folders = ''): Tool | undefined {
  const own = machine.programs?.find(name, files, folders);
  return own === null ? undefined : (own ?? findTool(machine, name));
}

/** Returns the path that `which` and `command -v` print, or null. */
export function* pathOfCommand(
  { machine, files, report }: Pick<ToolCall, 'machine' | 'files' | 'report'>,
  name: string,
  folders = '',
): Task<string | null> {
  const found = machine.programs?.locate(name, files, folders);
  if (found?.doubt !== undefined) yield* report(new UnsupportedError(found.doubt, { hasRemedy: true }));
  if (found !== undefined) return found?.path ?? null;
  if (findCommand(machine, name, files, folders) === undefined) return null;
  return name.includes('/') ? name : `/bin/${name}`;
}

function* which(call: ToolCall): Task<number> {
  let code = 0;
  for (const name of call.args) {
    const found = yield* pathOfCommand(call, name, call.env['PATH']);
    if (found === null) code = 1;
    else yield* call.stdout.write(`${found}\n`);
  }
  return code;
}
