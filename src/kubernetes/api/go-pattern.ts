/**
 * Go's regular expressions, which Kubernetes uses in schemas and rules. The time to match is proportional to the length
 * of the text, so no expression of a user can block a thread.
 */
import { RE2JS } from 're2js';

export interface Pattern {
  /** Returns whether the pattern matches anywhere in `text`. */
  test(text: string): boolean;
}

/**
 * Compiled patterns, or why they are invalid. Schemas repeat a few patterns hundreds of times, and compiling one takes
 * as long as a whole request. `size` is the sum of their characters and instructions.
 */
const known = { patterns: new Map<string, RE2JS | string>(), size: 0 };
const knownSizeMax = 100_000;
/** The fixed size that each cache entry adds to `known.size`. */
const overhead = 100;

/** Compiles a pattern. Returns undefined if it is invalid. */
export function goPattern(text: string): Pattern | undefined {
  const compiled = compile(text);
  return typeof compiled === 'string' ? undefined : { test: (subject) => compiled.matcher(subject).find() };
}

/** Returns why a pattern is invalid, in the words of Go; undefined if it is valid. */
export function patternError(text: string): string | undefined {
  const compiled = compile(text);
  return typeof compiled === 'string' ? compiled : undefined;
}

/** Returns the first matches of a pattern, up to `countMax`. Returns none for an invalid pattern. */
export function findMatches(pattern: string, text: string, countMax: number): readonly string[] {
  const compiled = compile(pattern);
  if (typeof compiled === 'string') return [];
  const found: string[] = [];
  const matcher = compiled.matcher(text);
  for (let end = -1; found.length < countMax && matcher.find(); end = matcher.end()) {
    // Go ignores an empty match right after another match.
    if (matcher.end() !== end) found.push(matcher.group() ?? '');
  }
  return found;
}

function compile(text: string): RE2JS | string {
  const former = known.patterns.get(text);
  if (former !== undefined) return former;
  const compiled = compileAnew(text);
  if (known.size > knownSizeMax) {
    known.patterns.clear();
    known.size = 0;
  }
  known.patterns.set(text, compiled);
  known.size += overhead + text.length + (typeof compiled === 'string' ? compiled.length : compiled.programSize());
  return compiled;
}

function compileAnew(text: string): RE2JS | string {
  try {
    return RE2JS.compile(text);
  } catch (error: unknown) {
    return (error as Error).message;
  }
}
