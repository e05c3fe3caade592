/**
 * Regular expressions for `grep`, `sed`, `awk` and other commands of the built-in shell. They use RE2, which matches in
 * linear time, so that no expression can block the thread that all commands share.
 */
import { RE2JS } from 're2js';
import { expressionCharactersMax, searchedCharactersMax } from './limits.ts';
import { Pace, type Task } from './tasks.ts';
import { UnsupportedError, UsageError } from './tool.ts';

/** The cost of searching a character, compared with moving a byte. */
const searchCost = 16;

export class Expression {
  readonly #compiled: RE2JS;
  readonly #pace = new Pace();

  /** Throws UsageError for an invalid or too long expression. */
  constructor(pattern: string, ignoresCase = false) {
    if (pattern.length > expressionCharactersMax) throw new UsageError('regular expression too long');
    try {
      this.#compiled = RE2JS.compile(pattern, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
    } catch {
      // Perl expressions have features that are impossible in linear time.
      throw new UnsupportedError(`bad regular expression '${pattern}'`);
    }
  }

  /** Returns the first match or null. Throws if the text is too long. */
  *find(text: string): Task<string | null> {
    yield* this.#search(text);
    const matcher = this.#compiled.matcher(text);
    return matcher.find() ? (matcher.group() ?? '') : null;
  }

  /** Returns the first match and its groups, or null. Throws if the text is too long. */
  *groups(text: string): Task<readonly string[] | null> {
    yield* this.#search(text);
    const matcher = this.#compiled.matcher(text);
    if (!matcher.find()) return null;
    return Array.from({ length: matcher.groupCount() + 1 }, (_, index) => matcher.group(index) ?? '');
  }

  /** Returns all matches from left to right. Throws if the text is too long. */
  *all(text: string): Task<readonly string[]> {
    yield* this.#search(text);
    const matcher = this.#compiled.matcher(text);
    const found: string[] = [];
    while (matcher.find()) found.push(matcher.group() ?? '');
    return found;
  }

  /** Returns the start and end of all matches. Throws if the text is too long. */
  *places(text: string): Task<readonly (readonly [start: number, end: number])[]> {
    yield* this.#search(text);
    const matcher = this.#compiled.matcher(text);
    const found: (readonly [number, number])[] = [];
    while (matcher.find()) found.push([matcher.start(), matcher.end()]);
    return found;
  }

  /**
   * Replaces the first match, or all of them. `shown` is called with the match and its groups, and returns the
   * replacement. Throws if the text is too long.
   */
  *replace(text: string, shown: (groups: readonly string[]) => string, all: boolean): Task<string> {
    yield* this.#search(text);
    const matcher = this.#compiled.matcher(text);
    const parts: string[] = [];
    let at = 0;
    while (matcher.find()) {
      const groups = Array.from({ length: matcher.groupCount() + 1 }, (_, index) => matcher.group(index) ?? '');
      parts.push(text.slice(at, matcher.start()), shown(groups));
      at = matcher.end();
      if (!all) break;
    }
    return parts.join('') + text.slice(at);
  }

  *#search(text: string): Task<void> {
    if (text.length > searchedCharactersMax) throw new Error('line too long');
    yield* this.#pace.after(searchCost * text.length);
  }
}
