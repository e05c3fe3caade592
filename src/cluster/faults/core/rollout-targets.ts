/**
 * Parses the targets of the fault `rollout`: a Deployment, StatefulSet or DaemonSet by its name, or pods, which stand
 * for their controllers.
 */
import { type PodChoice, podsPattern, readPodChoice } from './pod-targets.ts';

export interface NamedController {
  /** Such as `deployment/web`. */
  readonly reference: string;
  readonly namespace: string;
}

export type RolloutChoice = NamedController | PodChoice;

const namedForm =
  /^((?:deployment|statefulset|daemonset)\/[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)(?: in ([a-z0-9](?:[a-z0-9-]*[a-z0-9])?))?$/;

/** The form of the texts, for the JSON schema. */
export const rolloutPattern = `(?:${namedForm.source})|${podsPattern}`;

/** Parses `deployment/web in shop` or a choice of pods. Returns undefined for another form. */
export function readRolloutChoice(text: string): RolloutChoice | undefined {
  const [, reference, namespace = 'default'] = namedForm.exec(text) ?? [];
  return reference === undefined ? readPodChoice(text) : { reference, namespace };
}

export function controllerName({ reference, namespace }: NamedController): string {
  return namespace === 'default' ? reference : `${reference} in ${namespace}`;
}
