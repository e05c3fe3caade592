/**
 * Generates names as the API server does for generateName. If a reconciler chooses the name itself, it can name the
 * object in events, and a creation that is repeated after a lost response fails with AlreadyExists instead of creating
 * a second object.
 * Models kubernetes apiserver pkg/storage/names/generate.go.
 */
import type { Random } from '../../base/random.ts';

/** It has no vowels, so that names contain no words, and no characters that look alike. */
const suffixAlphabet = 'bcdfghjklmnpqrstvwxz2456789';
const suffixLength = 5;
const baseLengthMax = 63 - suffixLength;

export function generatedName(base: string, random: Random): string {
  return base.slice(0, baseLengthMax) + random.text(suffixLength, suffixAlphabet);
}

/** Writes a hash with the characters of generated names. */
export function safeEncoded(text: string): string {
  let result = '';
  for (let index = 0; index < text.length; index += 1) {
    result += suffixAlphabet[text.charCodeAt(index) % suffixAlphabet.length] as string;
  }
  return result;
}
