/** The regular expressions of an awk program. Each is compiled once. */
import { Expression } from '../../expression.ts';
import type { Task } from '../../tasks.ts';

const keptMax = 200;

export class Patterns {
  readonly #made = new Map<string, Expression>();

  get(source: string): Expression {
    const known = this.#made.get(source);
    if (known !== undefined) return known;
    if (this.#made.size >= keptMax) this.#made.clear();
    const made = new Expression(source);
    this.#made.set(source, made);
    return made;
  }

  *fits(source: string, text: string): Task<boolean> {
    return (yield* this.get(source).find(text)) !== null;
  }

  /**
   * Splits a string at each match. ' ' means any number of blanks. Another single character is not a regular
   * expression.
   */
  *split(text: string, separator: string): Task<readonly string[]> {
    if (separator === ' ') return text.split(/[ \t\n]+/).filter((part) => part !== '');
    if (text === '') return [];
    if (separator === '') return [...text];
    if (separator.length === 1 && separator !== '\\') return text.split(separator);
    const parts: string[] = [];
    let at = 0;
    for (const [start, end] of yield* this.get(separator).places(text)) {
      if (start === end) continue;
      parts.push(text.slice(at, start));
      at = end;
    }
    return [...parts, text.slice(at)];
  }
}
