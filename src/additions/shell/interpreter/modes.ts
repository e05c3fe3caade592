/** Parses permission bits for `chmod` and formats them for `ls`. */
import { UsageError } from './tool.ts';

const letters = { r: 0o444, w: 0o222, x: 0o111 } as const;
const classes = { u: 0o700, g: 0o070, o: 0o007 } as const;
/** Permissions that a mode without `u`, `g`, `o` or `a` does not change. */
const umask = 0o022;
const clause = /^([ugoa]*)((?:[-+=](?:[rwxXst]*|[ugo]))+)$/;

/** Applies `755`, `+x` or `u=rwX,g-w` to permission bits. Throws UsageError. */
export function changedMode(text: string, present: number, isFolder: boolean): number {
  if (/^[0-7]{1,4}$/.test(text)) return Number.parseInt(text, 8);
  return text.split(',').reduce((mode, part) => {
    const [, who = '', actions] = clause.exec(part) ?? [];
    if (actions === undefined) throw new UsageError(`invalid mode: '${text}'`);
    return [...actions.matchAll(/([-+=])([rwxXstugo]*)/g)].reduce(
      (bits, [, sign, permissions = '']) => applied(bits, who, sign ?? '', permissions, isFolder),
      mode,
    );
  }, present);
}

function applied(mode: number, who: string, sign: string, permissions: string, isFolder: boolean): number {
  const isAll = who === '' || who.includes('a');
  const mask = isAll ? 0o777 : sumOf(who, (letter) => classes[letter as keyof typeof classes]);
  const asked = sumOf(permissions, (letter) => bitsOf(letter, mode, isFolder)) & mask & (who === '' ? ~umask : ~0);
  // The letters s and t have no effect, because there are no other users.
  if (sign === '=') return (mode & ~mask) | asked;
  return sign === '+' ? mode | asked : mode & ~asked;
}

function bitsOf(letter: string, mode: number, isFolder: boolean): number {
  if (letter in letters) return letters[letter as keyof typeof letters];
  if (letter === 'X') return isFolder || (mode & 0o111) !== 0 ? 0o111 : 0;
  if (!(letter in classes)) return 0;
  const shift = { u: 6, g: 3, o: 0 }[letter] ?? 0;
  return ((mode >> shift) & 7) * 0o111;
}

function sumOf(text: string, bits: (letter: string) => number): number {
  return [...text].reduce((sum, letter) => sum | bits(letter), 0);
}

const order = 'rwxrwxrwx';

/** Returns `rwxr-xr-x`. */
export function modeLetters(mode: number): string {
  return [...order].map((letter, index) => ((mode & (0o400 >> index)) === 0 ? '-' : letter)).join('');
}
