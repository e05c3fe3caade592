/**
 * A difference between the objects after a run of an operator with faults and those after the runs without. This file
 * ranks differences by severity, and matches them against the user's `ignore` patterns. end-state.ts finds them.
 */

/** The types of differences, the most severe first. */
const types = ['loss', 'existence', 'content', 'replaced', 'kept', 'restart', 'metadata', 'status'] as const;

export interface Difference {
  readonly type: (typeof types)[number];
  /** Such as `secret/shop`. */
  readonly name: string;
  /** The path of a field, `restarts` for restarts and deletions, or empty for the existence of the object. */
  readonly path: string;
  readonly text: string;
  /** Whether the operator or the scenario writes the object. Otherwise the difference follows from another. */
  readonly isWritten: boolean;
}

export function bySeverity(one: Difference, other: Difference): number {
  return types.indexOf(one.type) - types.indexOf(other.type) || Number(other.isWritten) - Number(one.isWritten);
}

/** Whether the operator cannot correct it any more. */
export function isLasting({ type }: Difference): boolean {
  return type === 'loss' || type === 'replaced' || type === 'restart';
}

/** Returns the pattern that ignores a difference, such as `secret/shop:data.key`. */
export function subjectOf({ name, path }: Pick<Difference, 'name' | 'path'>): string {
  const object = name.replace(/ in \S+$/, '');
  return path === '' ? object : `${object}:${path}`;
}

/** A pattern is `KIND`, `KIND/NAME`, `FIELD`, or one of the first two with `:FIELD`. `*` stands for any text. */
export function ignoring(patterns: readonly string[]): (difference: Pick<Difference, 'name' | 'path'>) => boolean {
  const expressions = patterns.map((pattern) => {
    const literal = pattern.replace(/(^|:)\.?(?:metadata\.)?/g, '$1').replace(/[^\w*]/g, '\\$&');
    return new RegExp(`^${literal.replaceAll('*', '.*')}(?:$|[:.[])`, 'i');
  });
  return ({ name, path }) => {
    const spellings = [subjectOf({ name, path }), `${name.split('/')[0]}:${path}`, path];
    return expressions.some((expression) => spellings.some((text) => expression.test(text)));
  };
}
