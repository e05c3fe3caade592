/** Which shell people type the commands into that messages suggest. */
import { quoted, type Shell } from '../../src/base/shell-word.ts';
import { system } from './system.ts';

/** Returns the shell that SHELL names, as in Git Bash. Without it, returns the usual shell of the system. */
export function userShell({ SHELL = '' }: NodeJS.ProcessEnv = process.env): Shell {
  if (SHELL === '') return system.hasPosixShell ? 'sh' : 'powershell';
  return /(?:pwsh|powershell)(?:\.exe)?$/i.test(SHELL) ? 'powershell' : 'sh';
}

/** Returns a word as people have to type it. */
export function typedWord(word: string): string {
  return quoted(word, userShell());
}
