/**
 * Decides whether an operator has survived a fault, by comparing the objects after a step of the scenario with those of
 * two runs without faults: which objects exist, their fields, and how often they were replaced. A value that differs
 * between these two runs is random. It must still be present, and pass the checks of random-values.ts. An exemption is
 * a reason why a difference does not count as a failure.
 */

import { redacted } from '../../../kubernetes/api/redaction.ts';
import { learnNameMask } from '../../../lab/controllers/core/random-names.ts';
import { shortened } from '../../../lab/reports/core/format.ts';
import { deletionField, generationField } from './compared-fields.ts';
import { isPastCondition } from './conditions.ts';
import { bySeverity, type Difference, ignoring } from './difference.ts';
import type { Changes } from './object-history.ts';
import type { Exemption } from './omissions.ts';
import { hidesStep, type OperatorFault } from './operator-fault.ts';
import {
  brokenCopies,
  type Finding,
  isEmpty,
  isRandom,
  type ObjectField,
  randomFields,
  replacedValues,
  type States,
  valueAt,
} from './random-values.ts';
import { isRetainedClaim, missedReplacement, surplusDeletions, surplusRollouts } from './replacements.ts';
import { isRevision, RunState } from './run-state.ts';

/**
 * Returns the differences of a run with these faults after a step, by default the last. The most severe comes first.
 * `onExemption` is called for each difference that is not held against the operator.
 */
export type Comparison = (
  changes: Changes,
  step?: number,
  faults?: readonly OperatorFault[],
  onExemption?: (exemption: Exemption) => void,
) => readonly Difference[];

interface Runs extends States {
  readonly faults: readonly OperatorFault[];
  /** Takes note of an exemption, and returns no findings. */
  readonly exemption: (reason: Exemption) => readonly Finding[];
}

/** `ignored` has patterns as for `ignoring`. */
export function comparisonWith(first: Changes, second: Changes, ignored: readonly string[] = []): Comparison {
  const maskName = learnNameMask(new RunState(first).names, new RunState(second).names);
  const isIgnored = ignoring(ignored);
  const usual = new Map<number, Pick<Runs, 'one' | 'other'>>();
  const whole = { one: new RunState(first, maskName), other: new RunState(second, maskName) };
  return (changes, step = Infinity, faults = [], onExemption = () => {}) => {
    const stateOf = (all: Changes): RunState =>
      new RunState(
        all.filter((change) => change.step <= step),
        maskName,
      );
    const { one, other } = usual.get(step) ?? { one: stateOf(first), other: stateOf(second) };
    usual.set(step, { one, other });
    const found = stateOf(changes);
    const exemption = (reason: Exemption): readonly Finding[] => {
      onExemption(reason);
      return [];
    };
    const runs = { one, other, found, faults, exemption };
    const random = randomFields(one, other);
    const copies = random.filter((field) => !isIgnored(field));
    // An operator that has missed the deletion of an object can renew its values in place.
    const replaced = replacedValues(random, { found, ...whole }).flatMap((finding) =>
      hasHiddenDeletion(finding.name, runs) ? exemption('unseenState') : [finding],
    );
    const ofRandom = [...brokenCopies(copies, runs), ...replaced];
    const names = [...new Set([...one.names, ...found.names])].toSorted();
    return [...names.flatMap((name) => ofObjects(name, runs)), ...ofRandom]
      .flatMap((finding) => (isIgnored(finding) ? exemption('ignored') : [finding]))
      .map((finding): Difference => {
        const isWritten = [one, found].some((run) => run.get(finding.name).changes.some((change) => change.isWritten));
        return { ...finding, isWritten, text: `${finding.text} in a fault-free run` };
      })
      .toSorted(bySeverity);
  };
}

function ofObjects(name: string, runs: Runs): readonly Finding[] {
  const { one, other, found, faults, exemption } = runs;
  const {
    count: usual,
    changes: [creation],
  } = one.get(name);
  const { count, changes } = found.get(name);
  const isSteady = usual === other.get(name).count;
  if (isSteady && count === usual) return [...ofFields(name, runs), ...ofReplacements(name, runs)];
  if (!isSteady && (count > 0 || usual === 0 || other.get(name).count === 0)) return exemption('unsteadyCount');
  const isSkipped = creation !== undefined && changes.length === 0 && hidesStep(faults, creation.step);
  if (isSkipped && isRetainedClaim(creation, one.changes)) return exemption('unseenState');
  const unseen = one
    .get(name)
    .changes.filter((each) => isRevision(each) && !each.former && hidesStep(faults, each.step));
  if (count < usual && usual - count <= unseen.length) return exemption('unseenState');
  return [{ type: 'existence', name, path: '', text: countText(name, usual, count) }];
}

function ofFields(name: string, { one, other, found, faults, exemption }: Runs): readonly Finding[] {
  const paths = new Set([...one.get(name).fields.keys(), ...found.get(name).fields.keys()]);
  return [...paths].flatMap((path): readonly Finding[] => {
    const field = { name, path };
    const expected = valueAt(one, field);
    const value = valueAt(found, field);
    if (value === expected || value === valueAt(other, field)) return [];
    if (path === generationField && value === 'current') return [];
    // Revisions are numbered in the order in which the operator has seen the templates.
    if (/^revision$|^annotations\..*\/revision$/.test(path) && one.get(name).changes.some(isRevision)) {
      if (hasStaleCache(faults)) return exemption('staleState');
      if (one.changes.some(({ step }) => hidesStep(faults, step))) return exemption('unseenState');
    }
    const finding = (usual: string): Finding => ({
      type: typeOf(path),
      text: fieldText(field, value, usual),
      ...field,
    });
    if (expected !== valueAt(other, field))
      return isEmpty(value) && isRandom(field, one, other) ? [finding('present')] : [];
    // Some programs write a resourceVersion into a label.
    const owner = one.versionOwner(expected);
    if (owner !== undefined && owner === found.versionOwner(value)) return [];
    const type = /^status\.conditions\.(.*)\./.exec(path)?.[1];
    const isPast = type !== undefined && isPastCondition(type, one.get(name).changes, found.get(name).changes);
    return isPast ? exemption('pastCondition') : [finding(expected)];
  });
}

function ofReplacements(name: string, { one, other, found, faults, exemption }: Runs): readonly Finding[] {
  const usual = [one.get(name).changes, other.get(name).changes];
  const { changes, fields } = found.get(name);
  if (changes.some(isRevision) && !changes.some(({ isWritten }) => isWritten)) return [];
  const finding = (type: Finding['type'], text: string): readonly Finding[] =>
    // Any controller acts on the outdated spec that a stale cache shows, and pods are meant to be replaceable.
    type === 'restart' && hasStaleCache(faults)
      ? exemption('staleState')
      : [{ type, name, path: 'restarts', text: `${name} ${text}` }];
  const deleted = surplusDeletions(usual, changes, name.includes('*'));
  const rolled = surplusRollouts(usual, changes);
  const kept = missedReplacement(usual, changes);
  // An operator that misses a change and its reversal has nothing to do, unless the change should have destroyed data.
  const isSkipped = hasHiddenDeletion(name, { one, faults });
  const hasData =
    name.startsWith('persistentvolumeclaim/') ||
    (name.startsWith('secret/') && [...fields.keys()].some((path) => isRandom({ name, path }, one, other)));
  const ofKept = (): readonly Finding[] =>
    isSkipped && !hasData
      ? exemption('unseenState')
      : finding('kept', `was not replaced; it is deleted and created by step ${kept}`);
  return [
    ...(deleted === undefined ? [] : finding(name.startsWith('pod/') ? 'restart' : 'loss', deleted)),
    ...(rolled === undefined ? [] : finding('restart', rolled)),
    ...(kept === undefined ? [] : ofKept()),
  ];
}

function hasHiddenDeletion(name: string, { one, faults }: Pick<Runs, 'one' | 'faults'>): boolean {
  return one.get(name).changes.some(({ isGone, step }) => isGone && hidesStep(faults, step));
}

function hasStaleCache(faults: readonly OperatorFault[]): boolean {
  return faults.some((fault) => 'after' in fault);
}

function typeOf(path: string): Finding['type'] {
  if (path === deletionField) return 'existence';
  if (path.startsWith('status')) return 'status';
  return /^(annotations|finalizers|labels|ownerReferences)\b/.test(path) ? 'metadata' : 'content';
}

function countText(name: string, usual: number, found: number): string {
  if (found === 0 && usual === 1) return `${name} is missing; it exists`;
  if (found === 1 && usual === 0) return `${name} exists; it does not`;
  return `there ${found === 1 ? 'is' : 'are'} ${found} ${name}; there ${usual === 1 ? 'is' : 'are'} ${usual}`;
}

function fieldText({ name, path }: ObjectField, value: string, expected: string): string {
  if (path === deletionField)
    return value.includes('true') ? `${name} is being deleted; it is not` : `${name} is not being deleted; it is`;
  const isSecret = name.startsWith('secret/') && path.startsWith('data.');
  const reported = (text: string, secret: string): string => (isSecret && !isEmpty(text) ? secret : shortened(text));
  const usual = reported(expected, isEmpty(value) ? 'present' : 'different');
  return `${path} of ${name} is ${reported(value, redacted)}; it is ${usual}`;
}
