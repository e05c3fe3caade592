/**
 * Parses the pod targets of a fault plan, such as `random pod with app=web`. The pods themselves are chosen later, when
 * the fault begins.
 */
import { formatLabelSelector, type LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import { readSelector } from './selector.ts';

/** A fraction of a group, above 0 and up to 1, or one member, or a majority. */
export type Share = number | 'one' | 'majority';

/** Some pods of a namespace. Without labels, all its pods can be chosen. */
export interface PodChoice {
  readonly share: Share;
  readonly labels: LabelSelector | null;
  readonly namespace: string;
  /** Present for the one pod of this name. */
  readonly name?: string;
}

const selectedForm =
  /^(?:(random|every) pod|(?:([1-9]\d?|100)%|(majority)) of pods)(?: with (.+?))?(?: in ([a-z0-9](?:[a-z0-9-]*[a-z0-9])?))?$/;
const namedForm = /^pod\/([a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)(?: in ([a-z0-9](?:[a-z0-9-]*[a-z0-9])?))?$/;

/** The form of the texts, for the JSON schema. */
export const podsPattern = `(?:${selectedForm.source})|(?:${namedForm.source})`;

/** Parses `pod/db-0`, `random pod with app=web in shop` or `50% of pods`. Returns undefined for another form. */
export function readPodChoice(text: string): PodChoice | undefined {
  const [, name, inNamespace = 'default'] = namedForm.exec(text) ?? [];
  if (name !== undefined) return { share: 1, labels: null, namespace: inNamespace, name };
  const match = selectedForm.exec(text);
  if (match === null) return undefined;
  const [, one, percent, majority, selector, namespace = 'default'] = match;
  const labels = selector === undefined ? null : readSelector(selector);
  if (labels === undefined) return undefined;
  if (one !== undefined) return { share: one === 'every' ? 1 : 'one', labels, namespace };
  return { share: majority === undefined ? Number(percent) / 100 : 'majority', labels, namespace };
}

/** Says which pods a choice is about: `pods with app=web in shop`. */
export function describePods({ labels, namespace, name }: PodChoice): string {
  if (name !== undefined) return `pods named ${name} in ${namespace}`;
  return `pods${labels === null ? '' : ` with ${formatLabelSelector(labels)}`} in ${namespace}`;
}
