/**
 * Compares the state after a step with that of two runs without faults: which objects there are, their fields, and how
 * often they were replaced. A value that differs between these two runs is random. It must still be present, and
 * still be equal to its copies.
 */

import { redacted } from '../../../../kubernetes/api/redaction.ts';
import { shortened } from '../../../reports/core/format.ts';
import { deletionField } from './compared-fields.ts';
import { isPastCondition } from './conditions.ts';
import { byGravity, type Difference, ignoring } from './difference.ts';
import type { Changes } from './object-history.ts';
import { hidesStep, type OperatorFault } from './operator-fault.ts';
import { learnNameMask } from './random-names.ts';
import { deletionSteps, isRetainedClaim, missedReplacement, rolloutSteps, surplusStep } from './replacements.ts';
import { RunState } from './run-state.ts';

/** Returns the differences of a run with these faults after a step, by default the last. The gravest comes first. */
export type Comparison = (changes: Changes, step?: number, faults?: readonly OperatorFault[]) => readonly Difference[];

interface Runs {
  readonly one: RunState;
  readonly other: RunState;
  readonly found: RunState;
  readonly faults: readonly OperatorFault[];
}

type Place = Pick<Difference, 'name' | 'path'>;
type Finding = Omit<Difference, 'isWritten'>;

const absent = 'absent';
const revisions = /^(controllerrevision\/|replicaset\/.*\*)/;
/** Shorter values can be equal to another, or be a part of it, by chance. */
const equalLengthMin = 4;
const partLengthMin = 8;

/** `ignored` has patterns as for `ignoring`. */
export function comparisonWith(first: Changes, second: Changes, ignored: readonly string[] = []): Comparison {
  const maskName = learnNameMask(new RunState(first).names, new RunState(second).names);
  const isIgnored = ignoring(ignored);
  const usual = new Map<number, Pick<Runs, 'one' | 'other'>>();
  return (changes, step = Infinity, faults = []) => {
    const stateOf = (all: Changes): RunState =>
      new RunState(
        all.filter((change) => change.step <= step),
        maskName,
      );
    const { one, other } = usual.get(step) ?? { one: stateOf(first), other: stateOf(second) };
    usual.set(step, { one, other });
    const found = stateOf(changes);
    const runs = { one, other, found, faults };
    const names = [...new Set([...one.names, ...found.names])].toSorted();
    return [...names.flatMap((name) => ofObjects(name, runs)), ...ofCopies(runs, isIgnored)]
      .filter((finding) => !isIgnored(finding))
      .map((finding): Difference => {
        const isWritten = [one, found].some((run) => run.get(finding.name).changes.some((change) => change.isWritten));
        return { ...finding, isWritten, text: `${finding.text} in a fault-free run` };
      })
      .toSorted(byGravity);
  };
}

function ofObjects(name: string, runs: Runs): readonly Finding[] {
  const { one, other, found, faults } = runs;
  const {
    count: usual,
    changes: [creation],
  } = one.get(name);
  const { count, changes } = found.get(name);
  const isSteady = usual === other.get(name).count;
  if (isSteady && count === usual) return [...ofFields(name, runs), ...ofReplacements(name, runs)];
  if (!isSteady && (count > 0 || usual === 0 || other.get(name).count === 0)) return [];
  const isSkipped = creation !== undefined && changes.length === 0 && hidesStep(faults, creation.step);
  if (isSkipped && isRetainedClaim(creation, one.changes)) return [];
  return [{ type: 'existence', name, path: '', text: countText(name, usual, count) }];
}

function ofFields(name: string, { one, other, found }: Runs): readonly Finding[] {
  const paths = new Set([...one.get(name).fields.keys(), ...found.get(name).fields.keys()]);
  return [...paths].flatMap((path): readonly Finding[] => {
    const place = { name, path };
    const expected = valueAt(one, place);
    const value = valueAt(found, place);
    if (value === expected || value === valueAt(other, place)) return [];
    const finding = (usual: string): Finding => ({
      type: typeOf(path),
      text: fieldText(place, value, usual),
      ...place,
    });
    if (expected !== valueAt(other, place))
      return isEmpty(value) && isRandom(place, one, other) ? [finding('present')] : [];
    // Some programs write a resourceVersion into a label.
    const owner = one.versionOwner(expected);
    if (owner !== undefined && owner === found.versionOwner(value)) return [];
    const type = /^status\.conditions\.(.*)\./.exec(path)?.[1];
    const isPast = type !== undefined && isPastCondition(type, one.get(name).changes, found.get(name).changes);
    return isPast ? [] : [finding(expected)];
  });
}

function ofReplacements(name: string, { one, other, found, faults }: Runs): readonly Finding[] {
  if (revisions.test(name)) return [];
  const usual = [one.get(name).changes, other.get(name).changes];
  const { changes, fields } = found.get(name);
  const isPod = name.startsWith('pod/');
  const at = (step: number | undefined, type: Finding['type'], text: string): readonly Finding[] =>
    step === undefined ? [] : [{ type, name, path: 'restarts', text: `${name} ${text}` }];
  const deleted = surplusStep(usual, changes, (some) => deletionSteps(some, name.includes('*')));
  const rolled = surplusStep(usual, changes, rolloutSteps);
  const kept = missedReplacement(usual, changes);
  // An operator that misses a change and its reversal has nothing to do, unless the change should have destroyed data.
  const isSkipped = one.get(name).changes.some(({ isGone, step }) => isGone && hidesStep(faults, step));
  const hasData =
    name.startsWith('persistentvolumeclaim/') ||
    (name.startsWith('secret/') && [...fields.keys()].some((path) => isRandom({ name, path }, one, other)));
  // Every controller follows the old wish that a stale cache shows. Pods are made to be replaced.
  const isStale = faults.some((fault) => 'after' in fault);
  return [
    ...at(deleted, isPod ? 'restart' : 'loss', `was deleted in step ${deleted}, and created again; it stays`),
    ...at(rolled, 'restart', `has restarted its pods once more in step ${rolled}; it does not`),
    ...(isSkipped && !hasData ? [] : at(kept, 'kept', `was not replaced; it is deleted and created by step ${kept}`)),
  ].filter(({ type }) => type !== 'restart' || !isStale);
}

/** Finds fields that no longer have the random value of another field, such as a password. */
function ofCopies({ one, other, found }: Runs, isIgnored: (place: Place) => boolean): readonly Finding[] {
  const places = one.names
    .flatMap((name) => Array.from(one.get(name).fields.keys(), (path) => ({ name, path })))
    .filter((place) => isRandom(place, one, other) && !isEmpty(valueAt(found, place)) && !isIgnored(place));
  return places.flatMap((copy, index): readonly Finding[] => {
    const isBroken = (source: Place, position: number): boolean => {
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

function contains(run: RunState, copy: Place, source: Place): boolean {
  const texts = ({ name, path }: Place): readonly string[] =>
    (run.get(name).fields.get(path) ?? []).map((value) => value.replace(/^"|"$/g, ''));
  const has = (text: string, part: string): boolean =>
    part.length >= partLengthMin ? text.includes(part) : part.length >= equalLengthMin && text === part;
  return texts(copy).every((text) => texts(source).some((part) => has(text, part)));
}

function valueAt(run: RunState, { name, path }: Place): string {
  return run.get(name).fields.get(path)?.join(' ') ?? absent;
}

function isEmpty(value: string): boolean {
  return value === absent || value === '""';
}

function isRandom(place: Place, one: RunState, other: RunState): boolean {
  const values = [valueAt(one, place), valueAt(other, place)];
  return values[0] !== values[1] && !values.some(isEmpty);
}

function typeOf(path: string): Finding['type'] {
  if (path === deletionField) return 'existence';
  if (path.startsWith('status')) return 'status';
  return /^(annotations|finalizers|labels|ownerReferences)\b/.test(path) ? 'metadata' : 'content';
}

function countText(name: string, usual: number, found: number): string {
  if (found === 0 && usual === 1) return `${name} is missing; it exists`;
  if (found === 1 && usual === 0) return `${name} exists; it does not`;
  return `there are ${found} ${name}; there are ${usual}`;
}

function fieldText({ name, path }: Place, value: string, expected: string): string {
  if (path === deletionField)
    return value.includes('true') ? `${name} is being deleted; it stays` : `${name} is not being deleted; it is`;
  const isSecret = name.startsWith('secret/') && path.startsWith('data.');
  const reported = (text: string, secret: string): string => (isSecret && !isEmpty(text) ? secret : shortened(text));
  const usual = reported(expected, isEmpty(value) ? 'present' : 'different');
  return `${path} of ${name} is ${reported(value, redacted)}; it is ${usual}`;
}
