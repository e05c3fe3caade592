/** Finds the objects and keys that the error of a user's check names, whatever their names look like. */

import { lastSegment, wordsIn } from '../../stress/core/names.ts';
import { isProgram, isSpawned } from './places.ts';
import { said } from './remarks/remark.ts';
import type { RunMessage } from './run-message.ts';

/** Returns the words of a string that are names of something which the test has written, such as `web` of `pod/web`. */
export function writtenNamesIn(text: string, messages: readonly RunMessage[]): readonly string[] {
  const own = said({ messages }, 'write').filter(({ message: { from } }) => isProgram(from) || isSpawned(from));
  const paths = new Set(own.map(({ name }) => name));
  const names = new Set([...paths].map(lastSegment));
  return wordsIn(text).flatMap((word) => {
    const name = lastSegment(word);
    if (paths.has(word)) return [word];
    return names.has(name) && /\D/.test(name) ? [name] : [];
  });
}
