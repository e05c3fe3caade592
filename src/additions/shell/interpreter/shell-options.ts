/** Reads the options of `set` and `sh`: `-eu`, `+x`, `-o pipefail`. */

/** Options with a letter are kept by that letter. */
const letters: ReadonlyMap<string, string> = new Map([
  ['allexport', 'a'],
  ['errexit', 'e'],
  ['nounset', 'u'],
  ['xtrace', 'x'],
]);

/** Sets and clears the options at the beginning of `args`. Returns the index of the first other argument. */
export function applyShellOptions(args: readonly string[], options: Set<string>): number {
  let index = 0;
  for (; /^[-+][a-zA-Z]+$/.test(args[index] ?? ''); index += 1) {
    const [sign, ...flags] = args[index] ?? '';
    for (const flag of flags) {
      if (flag === 'o') index += 1;
      const name = flag === 'o' ? (args[index] ?? '') : flag;
      if (sign === '-') options.add(letters.get(name) ?? name);
      else options.delete(letters.get(name) ?? name);
    }
  }
  return index;
}
