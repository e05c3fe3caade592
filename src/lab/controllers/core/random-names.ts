/** Masks the random parts of object names, so that operator tests can recognize the same object in different runs. */

import type { ObjectMeta } from '../../../kubernetes/api/object-meta.ts';

/** Returns a name with `*` in place of its random parts. */
export type NameMask = (name: string) => string;

const suffixLength = 5;

/** Returns `web-*` if the API server has generated the name. The pods of a StatefulSet keep theirs. */
export function stableName({ name = '', generateName = '' }: ObjectMeta): string {
  const prefix = name.slice(0, -suffixLength);
  // The API server shortens a long prefix.
  const isGenerated = prefix === generateName.slice(0, 63 - suffixLength);
  return generateName !== '' && (name === '' || isGenerated) ? `${generateName}*` : name;
}

/** Compares the names from two runs to learn which words are random. Each name begins with its kind or resource. */
export function learnNameMask(one: readonly string[], other: readonly string[]): NameMask {
  const inOther = new Set(other);
  const common = new Set(one.filter((name) => inOther.has(name)));
  const unmatched = (names: readonly string[]) => [...new Set(names)].filter((name) => !common.has(name)).map(wordsOf);
  const candidates = unmatched(other);
  const patterns = unmatched(one).flatMap((words) =>
    candidates
      .filter((candidate) => candidate.length === words.length && candidate[0] === words[0])
      .map((candidate) => words.map((word, index) => (word === candidate[index] ? word : '*')))
      .toSorted((left, right) => starsIn(left) - starsIn(right))
      .slice(0, 1),
  );
  return (name) => {
    if (common.has(name)) return name;
    const words = wordsOf(name);
    const fits = (pattern: readonly string[]): boolean =>
      pattern.length === words.length && pattern.every((word, index) => word === '*' || word === words[index]);
    return patterns.find(fits)?.join('') ?? name;
  };
}

/** Returns the words and the separators between them. */
function wordsOf(name: string): readonly string[] {
  return name.split(/([-./ ])/);
}

function starsIn(pattern: readonly string[]): number {
  return pattern.filter((word) => word === '*').length;
}
