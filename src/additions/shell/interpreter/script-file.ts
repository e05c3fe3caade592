/** Scripts that are called by their path, for example entry points from a ConfigMap. */

import { attempt } from './files.ts';
import type { CommandMemory } from './memory.ts';
import { readLine } from './streams.ts';
import type { Task } from './tasks.ts';
import { openReader, type ToolCall } from './tool.ts';

/** The exit code for a file that exists but cannot be run. */
export const forbiddenCode = 126;

export type ScriptInterpreter =
  | { readonly type: 'found'; readonly words: readonly string[] }
  /** The file is not executable. */
  | { readonly type: 'forbidden' };

type ScriptContext = Pick<ToolCall, 'files' | 'stdin' | 'machine'> & { readonly memory: CommandMemory };

/** Returns the interpreter in the first line of a file, or null if the file does not exist. */
export function* interpreterOf(context: ScriptContext, path: string): Task<ScriptInterpreter | null> {
  const stats = path.includes('/') ? attempt(() => context.files.stat(path)) : undefined;
  if (stats?.type !== 'file') return null;
  if ((stats.mode & 0o111) === 0) return { type: 'forbidden' };
  const reader = openReader(context, path);
  try {
    const line = (yield* readLine(reader, context.memory)) ?? '';
    const words = line.startsWith('#!') ? line.slice(2).trim().split(/\s+/) : ['sh'];
    return { type: 'found', words };
  } finally {
    reader.close();
  }
}
