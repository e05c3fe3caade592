/** Detects the user's shell, so that the commands which error messages suggest are quoted correctly for it. */
import { quoted, type Shell } from '../../base/shell-word.ts';
import { system } from './system.ts';

/** Returns PowerShell on Windows, except in Git Bash, which sets MSYSTEM. Elsewhere, SHELL names the shell. */
export function userShell({ SHELL = '', MSYSTEM }: NodeJS.ProcessEnv = process.env): Shell {
  if (!system.hasPosixShell) return MSYSTEM === undefined ? 'powershell' : 'sh';
  return SHELL.endsWith('/pwsh') ? 'powershell' : 'sh';
}

/** Returns a word as people have to type it. */
export function typedWord(word: string): string {
  return quoted(word, userShell());
}
