/**
 * Returns the separator of fields for a value of IFS. Several blanks are one separator, and so is any other character
 * with the blanks around it. POSIX.1-2017 2.6.5.
 */
export function fieldSeparator(ifs: string): RegExp {
  if (ifs === '') return /(?!)/;
  const setOf = (characters: readonly string[]): string =>
    `[${characters.map((character) => character.replace(/[\\\]^-]/, '\\$&')).join('')}]`;
  const blanks = [...ifs].filter((character) => /\s/.test(character));
  const others = [...ifs].filter((character) => !/\s/.test(character));
  if (others.length === 0) return new RegExp(`${setOf(blanks)}+`);
  if (blanks.length === 0) return new RegExp(setOf(others));
  return new RegExp(`${setOf(blanks)}*${setOf(others)}${setOf(blanks)}*|${setOf(blanks)}+`);
}
