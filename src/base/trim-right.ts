/**
 * Removes all repetitions of a character from the end of a string. A regular expression for this takes quadratic time
 * if the repetitions are in the middle.
 */
export function trimRight(text: string, character: string): string {
  let end = text.length;
  while (end > 0 && text[end - 1] === character) end -= 1;
  return text.slice(0, end);
}
