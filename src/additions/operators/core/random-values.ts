/**
 * Checks the values that differ between the two runs of an operator without faults, such as generated passwords. They
 * cannot be compared between runs, but they must match their copies in other objects, and must not be replaced if they
 * never are without faults. end-state.ts calls these checks.
 */

import type { Difference } from './difference.ts';
import type { RunState } from './run-state.ts';

export type ObjectField = Pick<Difference, 'name' | 'path'>;
export type Finding = Omit<Difference, 'isWritten'>;

/** The state after a step: in the two runs without faults, and in the run that is judged. */
export interface States {
  readonly one: RunState;
  readonly other: RunState;
  readonly found: RunState;
}

const absent = 'absent';
/** Shorter values can be equal to another, or be a part of it, by chance. */
const equalLengthMin = 4;
const partLengthMin = 8;
/** Unix times, times of day and durations differ between runs, too, but are rightly written anew. */
const time = /^"?(?:1\d{9}(?:\d{3}){0,3}(?:\.\d+)?|(?:\d+(?:\.\d+)?(?:[nuµm]?s|m|h))+)"?$|\b\d\d:\d\d:\d\d\b/;

export function valueAt(run: RunState, { name, path }: ObjectField): string {
  return run.get(name).fields.get(path)?.join(' ') ?? absent;
}

export function isEmpty(value: string): boolean {
  return value === absent || value === '""';
}

export function isRandom(place: ObjectField, one: RunState, other: RunState): boolean {
  const values = [valueAt(one, place), valueAt(other, place)];
  return values[0] !== values[1] && !values.some(isEmpty);
}

export function randomFields(one: RunState, other: RunState): readonly ObjectField[] {
  return one.names
    .flatMap((name) => Array.from(one.get(name).fields.keys(), (path) => ({ name, path })))
    .filter((place) => isRandom(place, one, other));
}

/** Finds fields that no longer have the random value of another field. */
export function brokenCopies(random: readonly ObjectField[], { one, other, found }: States): readonly Finding[] {
  const places = random.filter((place) => !isEmpty(valueAt(found, place)));
  return places.flatMap((copy, index): readonly Finding[] => {
    const isBroken = (source: ObjectField, position: number): boolean => {
      // Of two equal fields, the later one counts as the copy.
      if (position >= index && contains(one, source, copy)) return false;
      return contains(one, copy, source) && contains(other, copy, source) && !contains(found, copy, source);
    };
    const source = places.find(isBroken);
    if (source === undefined) return [];
    const text = `${copy.path} of ${copy.name} does not match ${source.path} of ${source.name}; it does`;
    return [{ type: 'content', text, ...copy }];
  });
}

/** Finds random values that were overwritten with others. Here `one` and `other` are the whole runs without faults. */
export function replacedValues(random: readonly ObjectField[], { one, other, found }: States): readonly Finding[] {
  return random.flatMap((place): readonly Finding[] => {
    const { name, path } = place;
    if (!found.get(name).changes.some(({ isWritten }) => isWritten)) return [];
    const valuesIn = (run: RunState): readonly string[] => run.valuesOf(name, path).flatMap((each) => [...each.keys()]);
    const inOther = new Set(valuesIn(other));
    // A value of both runs is a placeholder, such as `pending`.
    const common = new Set(valuesIn(one).filter((value) => inOther.has(value)));
    const stepOfReplacement = (run: RunState): number | undefined => {
      const isDrawn = (value: string): boolean =>
        value.length >= equalLengthMin + 2 && !common.has(value) && !time.test(value) && !run.versionOwner(value);
      const seconds = run.valuesOf(name, path).map((values) => [...values].filter(([value]) => isDrawn(value))[1]);
      return seconds.find((second) => second !== undefined)?.[1];
    };
    if ((stepOfReplacement(one) ?? stepOfReplacement(other)) !== undefined) return [];
    const step = stepOfReplacement(found);
    const text = `the random value in ${path} of ${name} was replaced in step ${step}; it never changes`;
    return step === undefined ? [] : [{ type: 'replaced', text, ...place }];
  });
}

function contains(run: RunState, copy: ObjectField, source: ObjectField): boolean {
  const texts = ({ name, path }: ObjectField): readonly string[] =>
    (run.get(name).fields.get(path) ?? []).map((value) => value.replace(/^"|"$/g, ''));
  const has = (text: string, part: string): boolean =>
    part.length >= partLengthMin ? text.includes(part) : part.length >= equalLengthMin && text === part;
  return texts(copy).every((text) => texts(source).some((part) => has(text, part)));
}
