/** Reads the options of `set` and `sh`: `-eu`, `+x`, `-o pipefail`. */

import type { Dialect, ShellState } from './shell-state.ts';
import { FatalError } from './syntax.ts';
import { UnsupportedError } from './tool.ts';

/** Options with a letter are kept by that letter. */
const letters: ReadonlyMap<string, string> = new Map([
  ['allexport', 'a'],
  ['errexit', 'e'],
  ['noglob', 'f'],
  ['nounset', 'u'],
  ['verbose', 'v'],
  ['xtrace', 'x'],
]);

const ofEach = 'a b C e E f i I m n s u v x ignoreeof interactive monitor noclobber noexec nolog notify stdin vi';
const known: Readonly<Record<Dialect, string>> = {
  dash: `${ofEach} p V debug emacs privileged`,
  newDash: `${ofEach} p V debug emacs privileged pipefail`,
  busybox: `${ofEach} errtrace pipefail`,
  bash: `${ofEach} B h H k p P r t T braceexpand emacs errtrace functrace hashall histexpand history keyword onecmd physical pipefail posix privileged`,
};
/** These are implemented, or change only what a terminal or the standard error shows. */
const modelled = /^(?:[abeEfhiIsuvVx]|emacs|errtrace|hashall|ignoreeof|nolog|notify|pipefail|stdin|vi)$/;

export interface ShellOptions {
  readonly changes: readonly { readonly name: string; readonly isOn: boolean }[];
  /** The arguments after the options. Null if there are none, and no `--`. */
  readonly operands: readonly string[] | null;
}

export function readShellOptions(args: readonly string[]): ShellOptions {
  const changes: ShellOptions['changes'][number][] = [];
  let index = 0;
  for (; /^[-+][^-]/.test(args[index] ?? ''); index += 1) {
    const [sign, ...flags] = args[index] ?? '';
    for (const flag of flags) {
      if (flag === 'o') index += 1;
      const name = flag === 'o' ? (args[index] ?? '') : flag;
      changes.push({ name: letters.get(name) ?? name, isOn: sign === '-' });
    }
  }
  const isEnd = args[index] === '--' || (args[index] === '-' && index + 1 < args.length);
  return { changes, operands: index < args.length ? args.slice(isEnd ? index + 1 : index) : null };
}

/** Throws FatalError for an option that the real shell lacks, and UnsupportedError for one that only this one lacks. */
export function applyShellOptions(state: ShellState, changes: ShellOptions['changes']): void {
  const shown = (name: string): string => (name.length === 1 ? `-${name}` : `-o ${name}`);
  for (const { name, isOn } of changes) {
    if (name === '') throw new UnsupportedError('the list of options cannot be shown');
    if (!known[state.dialect].split(' ').includes(name)) throw new FatalError(`Illegal option ${shown(name)}`, 2);
    if (isOn) state.options.add(name === 'errtrace' ? 'E' : name);
    else state.options.delete(name === 'errtrace' ? 'E' : name);
  }
  const other = changes.find(({ name, isOn }) => !modelled.test(name) && isOn !== /^(?:B|braceexpand)$/.test(name));
  if (other !== undefined) throw new UnsupportedError(`the option ${shown(other.name)} has no effect`);
}
