/** Finds out why a wait or the setup of a test has failed. A cluster that does not respond leaves the result empty. */
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { StringMap } from '../../kubernetes/api/object-meta.ts';
import {
  compileLabelSelector,
  formatLabelSelector,
  type LabelSelectorSpec,
  labelSelectorOfMap,
} from '../../kubernetes/api/selectors/label-selector.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { Deadline } from '../../waiting/deadline.ts';
import type { ApiClient } from './api-client.ts';
import { remainderOf } from './api-options.ts';
import type { LogClock } from './pod-log.ts';
import { describePods, diagnosisMs, isTroubled, readSecretValues } from './pod-reports.ts';
import { explain } from './why.ts';

/**
 * Resolves with the cause that `cluster.why` finds for an object, followed by the state and logs of its pods. Resolves
 * with undefined if there is nothing to report.
 */
export async function diagnoseObject(
  api: ApiClient,
  clock: LogClock,
  reference: string,
  object: KubernetesObject,
): Promise<string | undefined> {
  const deadline = new Deadline(clock, diagnosisMs);
  const { namespace = '' } = object.metadata;
  const [why, pods] = await Promise.all([
    explain(api, clock, reference, { namespace, ...remainderOf(deadline) }).catch(() => null),
    podsOf(api, object, deadline).catch(() => []),
  ]);
  if (why === null || (why.cause === null && pods.length === 0)) return undefined;
  return [await headlineOf(why, api, deadline), ...(await describePods(api, clock, pods, deadline))].join('\n');
}

/**
 * Resolves with lines that describe the failing pods. If none is failing and `orAny` is true, it describes healthy pods
 * instead.
 */
export async function diagnosePods(api: ApiClient, clock: LogClock, orAny: boolean): Promise<readonly string[]> {
  const deadline = new Deadline(clock, diagnosisMs);
  const pods = await api.list<Pod>('pods', { namespace: '', ...remainderOf(deadline) }).catch(() => []);
  const troubled = pods.filter(isTroubled);
  const [first] = troubled;
  if (first === undefined) return orAny ? describePods(api, clock, pods, deadline) : [];
  const { name, namespace = '' } = first.metadata;
  const why = await explain(api, clock, `pod/${name}`, { namespace, ...remainderOf(deadline) }).catch(() => null);
  const headline = why === null ? [] : [await headlineOf(why, api, deadline)];
  return [...headline, ...(await describePods(api, clock, troubled, deadline))];
}

/**
 * Returns the first line of an explanation, redacted, because the status of a container can quote its command, and so
 * the value of a Secret.
 */
async function headlineOf({ text }: { readonly text: string }, api: ApiClient, deadline: Deadline): Promise<string> {
  return (await readSecretValues(api, deadline)).redact(text.slice(0, text.indexOf('\n')));
}

/** Resolves with the pod itself, or with the pods that a workload or a Service selects. */
export async function podsOf(api: ApiClient, object: KubernetesObject, deadline: Deadline): Promise<readonly Pod[]> {
  if (object.kind === 'Pod') return [object as unknown as Pod];
  const selector = selectorOf(object);
  const { namespace = '' } = object.metadata;
  return selector === '' ? [] : api.list<Pod>('pods', { namespace, selector, ...remainderOf(deadline) });
}

function selectorOf(object: KubernetesObject): string {
  const { selector = {} } = (object as { readonly spec?: { readonly selector?: object } }).spec ?? {};
  const isSpec = 'matchLabels' in selector || 'matchExpressions' in selector;
  return formatLabelSelector(
    isSpec ? compileLabelSelector(selector as LabelSelectorSpec) : labelSelectorOfMap(selector as StringMap),
  );
}
