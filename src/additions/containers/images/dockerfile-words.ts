/** Splits the arguments of a Dockerfile into words. Models moby/buildkit frontend/dockerfile/shell. */
import { type Lookup, type Report, WordReader } from './substitution.ts';

/** Returns the texts of the form `["a", "b"]`, or null for other forms. */
export function listOf(text: string): readonly string[] | null {
  if (!text.startsWith('[')) return null;
  try {
    const parsed: unknown = JSON.parse(text);
    const isList = Array.isArray(parsed) && parsed.every((each) => typeof each === 'string');
    return isList ? (parsed as string[]) : null;
  } catch {
    return null;
  }
}

/**
 * Splits a string into words like a shell, and replaces variables. Single quotes protect them, and the sign `escape`
 * one character.
 */
export function wordsOf(text: string, lookup: Lookup, escape = '\\', report: Report = () => {}): readonly string[] {
  const reader = new WordReader(text, { lookup, report, escape });
  const words: string[] = [];
  let word: string | null = null;
  while (reader.next !== '') {
    if (!/\s/.test(reader.next)) {
      word = (word ?? '') + reader.part();
      continue;
    }
    reader.take();
    if (word !== null) words.push(word);
    word = null;
  }
  return word === null ? words : [...words, word];
}

/** Returns the texts of the form `["a", "b"]` with their variables replaced, or the words of other forms. */
export function itemsOf(text: string, lookup: Lookup, escape: string, report: Report): readonly string[] {
  const list = listOf(text);
  if (list === null) return wordsOf(text, lookup, escape, report);
  return list.map((item) => {
    const reader = new WordReader(item, { lookup, report, escape });
    let word = '';
    while (reader.next !== '') word += reader.part();
    return word;
  });
}
