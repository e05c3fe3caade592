/**
 * Go's regular expressions, which Kubernetes uses in schemas and rules. The time to match is proportional to the length
 * of the text, so no expression of a user can block a thread.
 */
import { RE2JS } from 're2js';

export interface Pattern {
  /** Returns whether the pattern matches anywhere in `text`. */
  test(text: string): boolean;
}

/** Compiles a pattern. Returns undefined if it is invalid. */
export function goPattern(text: string): Pattern | undefined {
  try {
    const compiled = RE2JS.compile(text);
    return { test: (subject) => compiled.matcher(subject).find() };
  } catch {
    return undefined;
  }
}

/** Returns why a pattern is invalid, in the words of Go; undefined if it is valid. */
export function patternError(text: string): string | undefined {
  try {
    RE2JS.compile(text);
    return undefined;
  } catch (error: unknown) {
    return (error as Error).message;
  }
}

/** Returns the first matches of a pattern, up to `countMax`. Returns none for an invalid pattern. */
export function findMatches(pattern: string, text: string, countMax: number): readonly string[] {
  const found: string[] = [];
  try {
    const matcher = RE2JS.compile(pattern).matcher(text);
    while (found.length < countMax && matcher.find()) found.push(matcher.group() ?? '');
  } catch {
    return found;
  }
  return found;
}
