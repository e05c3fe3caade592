/**
 * Works out how the user invokes this CLI (`threemaster`, `npx threemaster` or `node PATH`), so that the commands that
 * messages suggest can be pasted as they are.
 */

import { existsSync, realpathSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import type { Shell } from '../base/shell-word.ts';
import { quoted } from '../base/shell-word.ts';
import { typedWord, userShell } from '../platform/system/user-shell.ts';

interface Invocation {
  /** The search path of the shell. */
  readonly searchPath: string;
  /** The folder in which people type. */
  readonly folder: string;
  /** The file of this program. */
  readonly file: string;
}

const name = 'threemaster';

/** Returns how people can type the command that runs, in the folder in which it was called. */
export function ownCommand(): string {
  const { PATH = '', INIT_CWD: folder = process.cwd() } = process.env;
  return typedCommand({ searchPath: PATH, folder, file: process.argv[1] ?? name });
}

/** Makes the commands that a string suggests, such as `again: threemaster lab replay FILE`, work as they are typed. */
export function asTyped(text: string, command: () => string = ownCommand, shell: Shell = userShell()): string {
  // Reports quote the file of a failure for sh.
  const requoted = text.replaceAll(/(?<=again: threemaster lab replay )'(.*)'$/gm, (_, file: string) =>
    quoted(file.replaceAll("'\\''", "'"), shell),
  );
  return requoted.replaceAll(/(?<=`|: |&& |\{ )threemaster(?= [a-z])/g, command);
}

/**
 * Returns the command as it works in this folder: by its name, with npx, or by its file. Programs that npm starts find
 * more commands than the shell does, so folders of packages in the search path do not count.
 */
export function typedCommand({ searchPath, folder, file }: Invocation): string {
  const folders = searchPath.split(delimiter).filter((path) => basename(path) !== '.bin');
  if (folders.some((path) => path !== '' && leadsTo(join(path, name), file))) return name;
  const project = projectOf(folder);
  if (project !== null && leadsTo(join(project, 'node_modules', '.bin', name), file)) return `npx ${name}`;
  const path = relative(folder, file);
  return `node ${typedWord(path.startsWith('..') ? file : path)}`;
}

function leadsTo(path: string, file: string): boolean {
  try {
    return realpathSync(path) === realpathSync(file);
  } catch {
    return false;
  }
}

/** Returns the folder in which npx looks for commands, or null. */
function projectOf(folder: string): string | null {
  if (existsSync(join(folder, 'package.json')) || existsSync(join(folder, 'node_modules'))) return folder;
  const parent = dirname(folder);
  return parent === folder ? null : projectOf(parent);
}
