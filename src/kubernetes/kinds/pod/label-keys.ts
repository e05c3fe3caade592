/**
 * `matchLabelKeys` and `mismatchLabelKeys` of affinities and spread constraints. A new pod gets its own values of these
 * labels as requirements of the selector. Models kubernetes pkg/registry/core/pod/strategy.go mutatePodAffinity.
 */

import { at, child, type FieldError, forbiddenField, invalid } from '../../api/field-error.ts';
import type { Mutable } from '../../api/json/json.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { type LabelSelectorExpression, type LabelSelectorSpec, labelOf } from '../../api/selectors/label-selector.ts';
import { Features } from '../features/features.ts';
import { checkedName } from '../field-checks.ts';
import type { PodAffinityTerm } from './scheduling-types.ts';
import type { Pod } from './types.ts';

type KeyedTerm = Pick<PodAffinityTerm, 'labelSelector' | 'matchLabelKeys' | 'mismatchLabelKeys'>;

/** Changes the selectors of a new pod. */
export function mergeLabelKeys({ metadata, spec }: Pod, features: Features): void {
  const terms: KeyedTerm[] = [spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity].flatMap((affinity) => [
    ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
  if (features.isEnabled('MatchLabelKeysInPodTopologySpreadSelectorMerge')) {
    terms.push(...(spec.topologySpreadConstraints ?? []));
  }
  for (const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } of terms) {
    const requirements = (keys: readonly string[], operator: 'In' | 'NotIn'): LabelSelectorExpression[] =>
      keys.flatMap((key) => {
        const value = labelOf(metadata.labels ?? {}, key);
        return value === undefined ? [] : { key, operator, values: [value] };
      });
    const added = [...requirements(matchLabelKeys, 'In'), ...requirements(mismatchLabelKeys, 'NotIn')];
    if (labelSelector === undefined || added.length === 0) continue;
    (labelSelector as Mutable<LabelSelectorSpec>).matchExpressions = [
      ...(labelSelector.matchExpressions ?? []),
      ...added,
    ];
  }
}

export function validateLabelKeys(term: KeyedTerm, path: string): FieldError[] {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = term;
  const errors = Object.entries({ matchLabelKeys, mismatchLabelKeys }).flatMap(([name, keys]) =>
    labelSelector === undefined && keys.length > 0
      ? [forbiddenField(child(path, name), 'must not be specified when labelSelector is not set')]
      : keys.flatMap((key, index) => checkedName(at(child(path, name), index), key, checkQualifiedName)),
  );
  const indexes = new Map(matchLabelKeys.map((key, index) => [key, index]));
  // The selector of a pod already has each key once, from the merge.
  const selected = new Set(Object.keys(labelSelector?.matchLabels ?? {}));
  for (const { key } of labelSelector?.matchExpressions ?? []) {
    const index = indexes.get(key);
    if (index !== undefined && selected.has(key)) {
      errors.push(invalid(at(path, index), key, 'exists in both matchLabelKeys and labelSelector'));
    }
    selected.add(key);
  }
  const mismatched = new Set(mismatchLabelKeys);
  for (const [index, key] of matchLabelKeys.entries()) {
    if (!mismatched.has(key)) continue;
    errors.push(
      invalid(at(child(path, 'matchLabelKeys'), index), key, 'exists in both matchLabelKeys and mismatchLabelKeys'),
    );
  }
  return errors;
}
