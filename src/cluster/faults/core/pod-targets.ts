/** The pods that a fault deletes: parses the texts of a plan, and chooses pods when the fault begins. */
import { formatLabelSelector, type LabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import { readSelector } from './selector.ts';
import { type Share } from './targets.ts';

/** Some pods of a namespace. Without labels, all its pods can be chosen. */
export interface PodChoice {
  readonly share: Share;
  readonly labels: LabelSelector | null;
  readonly namespace: string;
}

const podsForm =
  /^(?:(random|every) pod|(?:([1-9]\d?|100)%|(majority)) of pods)(?: with (.+?))?(?: in ([a-z0-9](?:[a-z0-9-]*[a-z0-9])?))?$/;

/** The form of the texts, for the JSON schema. */
export const podsPattern = podsForm.source;

/** Parses `random pod with app=web in shop` or `50% of pods`. Returns undefined if the text has another form. */
export function readPodChoice(text: string): PodChoice | undefined {
  const match = podsForm.exec(text);
  if (match === null) return undefined;
  const [, one, percent, majority, selector, namespace = 'default'] = match;
  const labels = selector === undefined ? null : readSelector(selector);
  if (labels === undefined) return undefined;
  if (one !== undefined) return { share: one === 'every' ? 1 : 'one', labels, namespace };
  return { share: majority === undefined ? Number(percent) / 100 : 'majority', labels, namespace };
}

/** Says which pods a choice is about: `pods with app=web in shop`. */
export function describePods({ labels, namespace }: PodChoice): string {
  return `pods${labels === null ? '' : ` with ${formatLabelSelector(labels)}`} in ${namespace}`;
}
