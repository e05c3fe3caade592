/**
 * Reads the script files of the built-in shell, such as entry points from a ConfigMap, and decides whether Linux can
 * execute one. Models execve(2).
 */
import { utf8Text } from '../../../base/bytes.ts';
import { attempt } from './files.ts';
import { readBytesMax } from './limits.ts';
import type { CommandMemory } from './memory.ts';
import { lineEndsRemedy } from './problems.ts';
import { readAll } from './streams.ts';
import type { Task } from './tasks.ts';
import { openReader, type ToolCall } from './tool.ts';

export const notFoundCode = 127;
/** The exit code for a file that exists but cannot be run. */
export const forbiddenCode = 126;

export interface ExecFailure {
  readonly type: 'unexecutable';
  /** After `ENOEXEC`, a shell and `execvp` give the file to `sh`, but a container runtime does not. */
  readonly error: 'EACCES' | 'ENOENT' | 'ENOEXEC';
  /** With the remedy. */
  readonly message: string;
}

type ScriptContext = Pick<ToolCall, 'files' | 'stdin' | 'machine'> & { readonly memory: CommandMemory };

/** Returns the program in the first line of a script, with the rest of that line as one argument. */
export function interpreterOf(
  firstLine: string,
  isExecutable: boolean,
): { readonly type: 'interpreter'; readonly words: readonly string[] } | ExecFailure {
  const failure = (error: ExecFailure['error'], message: string): ExecFailure => ({
    type: 'unexecutable',
    error,
    message,
  });
  const [, program, argument = ''] = /^#![ \t]*([^ \t]+)[ \t]*(.*)$/s.exec(firstLine) ?? [];
  if (!isExecutable)
    return failure('EACCES', 'Permission denied, because it has no execute bit: add that with chmod +x');
  if (firstLine.startsWith('\uFEFF'))
    return failure('ENOEXEC', 'exec format error, because it begins with a byte order mark: save it without the BOM');
  if (program === undefined)
    return failure(
      'ENOEXEC',
      'exec format error, because its first line names no interpreter: add one, such as #!/bin/sh',
    );
  if (firstLine.endsWith('\r'))
    return failure('ENOENT', `its interpreter is not found, because of its CRLF line ends: ${lineEndsRemedy}`);
  if (!program.includes('/')) return failure('ENOENT', 'its interpreter is not found: write its whole path after #!');
  return { type: 'interpreter', words: [program, ...(argument === '' ? [] : [argument.trimEnd()])] };
}

/** Returns how Linux would execute the file at a path, or null if there is none. */
export function interpreterAt(
  { files }: Pick<ToolCall, 'files'>,
  path: string,
): ReturnType<typeof interpreterOf> | null {
  const stats = path.includes('/') ? attempt(() => files.stat(path)) : undefined;
  if (stats === undefined) return null;
  if (stats.type !== 'file') return { type: 'unexecutable', error: 'EACCES', message: 'Permission denied' };
  const file = files.open(path, 'r');
  try {
    const [firstLine = ''] = scriptText(file.read(readBytesMax) ?? new Uint8Array()).split('\n', 1);
    return interpreterOf(firstLine, (stats.mode & 0o111) !== 0);
  } finally {
    file.close();
  }
}

/** Returns the text of a script, as the image has it. Throws FileError. */
export function* readScript(context: ScriptContext, path: string): Task<string> {
  const file = openReader(context, path);
  try {
    const text = scriptText(yield* readAll(file, context.memory));
    return context.machine.programs?.isConverted(path, context.files) === true ? text.replaceAll('\r', '') : text;
  } finally {
    file.close();
  }
}

/** Neither Linux nor a shell skips a byte order mark. */
function scriptText(bytes: Uint8Array): string {
  return (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? '\uFEFF' : '') + utf8Text(bytes);
}
