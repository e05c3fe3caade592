/** Decides what the built-in shell does with a command that is none of its own, and no tool. */
import { baseName } from './paths.ts';
import { forbiddenCode, interpreterAt, notFoundCode } from './script-file.ts';
import { type Shell, UnsupportedError } from './tool.ts';
import { findCommand } from './tools/index.ts';

/** Every real shell has these commands, and bash also has the second group. */
const ofEachShell = /^(?:alias|unalias|bg|fg|getopts|hash|times)$/;
const ofBash =
  /^(?:\[\[|builtin|caller|compgen|coproc|declare|dirs|disown|enable|function|let|mapfile|popd|pushd|readarray|select|shopt|source|typeset)$/;
/** No image has a program whose name begins with a dash, or has such characters. */
const impossible = /^(?:-|$)|[\s=\uFEFF]|\+\+$(?<![gc]\+\+)/;

/** Returns the interpreter if the name is that of a script, and otherwise the error and its exit code. */
export function withoutTool(
  { state, machine }: Shell,
  name: string,
): { readonly words: readonly string[] } | { readonly error: Error; readonly code: number } {
  const found = interpreterAt(state, name);
  if (found?.type === 'unexecutable') {
    if (found.error === 'ENOEXEC') return { words: ['/bin/sh'] };
    const message = found.error === 'EACCES' ? 'Permission denied' : found.message;
    return { error: new Error(`${name}: ${message}`), code: found.error === 'EACCES' ? forbiddenCode : notFoundCode };
  }
  // Only tools can be interpreters. If scripts were allowed, they could call each other forever.
  if (found !== null && findCommand(machine, baseName(found.words[0] ?? ''), state.files) !== undefined) return found;
  const code = notFoundCode;
  const isOwn = ofEachShell.test(name) || (state.isBash && ofBash.test(name));
  if (machine.programs === undefined || (!isOwn && (ofBash.test(name) || impossible.test(name))))
    return { error: new Error(`${name}: not found`), code };
  if (isOwn) return { error: new UnsupportedError(`${name} is a command of the real shell`), code };
  return {
    error: new UnsupportedError(machine.programs.missing(name, state.files, state.get('PATH') ?? ''), {
      hasRemedy: true,
    }),
    code,
  };
}
