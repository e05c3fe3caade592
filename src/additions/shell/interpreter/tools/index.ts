/**
 * The table of the built-in shell's tools: commands such as `cat` or `grep` that are written in TypeScript. The shell
 * looks up the name of a command here.
 */
import type { Files } from '../files.ts';
import { sh } from '../sh.ts';
import type { Task } from '../tasks.ts';
import type { Machine, Tool, ToolCall } from '../tool.ts';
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

function* which({ args, stdout, machine, files, env }: ToolCall): Task<number> {
  let code = 0;
  for (const name of args) {
    if (findCommand(machine, name, files, env['PATH']) === undefined) code = 1;
    else yield* stdout.write(`/bin/${name}\n`);
  }
  return code;
}
