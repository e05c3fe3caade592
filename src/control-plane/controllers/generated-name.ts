/**
 * Generates names as the API server does for generateName. If a reconciler chooses the name itself, it can name the
 * object in events, and a creation that is repeated after a lost response fails with AlreadyExists instead of creating
 * a second object.
 * Models kubernetes apiserver pkg/storage/names/generate.go.
 */
import type { Random } from '../../base/random.ts';
import { type KubeObject, nameOf } from '../../kubernetes/api/object-meta.ts';

/** It has no vowels, so that names contain no words, and no characters that look alike. */
const suffixAlphabet = 'bcdfghjklmnpqrstvwxz2456789';
const suffixLength = 5;
const baseLengthMax = 63 - suffixLength;

export function generatedName(base: string, random: Random): string {
  return base.slice(0, baseLengthMax) + random.text(suffixLength, suffixAlphabet);
}

/** Returns a name that begins with `base`. */
export type NameSource = (base: string) => string;

/**
 * Generates names that differ from each other and from those of `objects`. Among 10,000 pods of one owner, about every
 * third burst would otherwise end at a name that is taken.
 */
export function unusedNames(objects: readonly KubeObject[], random: Random): NameSource {
  let taken: Set<string> | undefined;
  return freeNames((name) => {
    taken ??= new Set(objects.map(nameOf));
    return taken.has(name);
  }, random);
}

/** Generates names that differ from each other and are not taken. */
export function freeNames(isTaken: (name: string) => boolean, random: Random): NameSource {
  const given = new Set<string>();
  return (base) => {
    let name = generatedName(base, random);
    while (given.has(name) || isTaken(name)) name = generatedName(base, random);
    given.add(name);
    return name;
  };
}

/** Writes a hash with the characters of generated names. */
export function safeEncoded(text: string): string {
  let result = '';
  for (let index = 0; index < text.length; index += 1) {
    result += suffixAlphabet[text.charCodeAt(index) % suffixAlphabet.length] as string;
  }
  return result;
}
