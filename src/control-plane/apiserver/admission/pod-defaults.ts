/**
 * Completes new pods: service account and token, tolerations for nodes that are not ready or unreachable, priority, and
 * the fields of the RuntimeClass. The tolerations model kubernetes plugin/pkg/admission/defaulttolerationseconds. The
 * other steps have files of their own.
 */

import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import type { Toleration } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { isAdmissionOn } from '../objects/flag-settings.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { setPriority } from './priority.ts';
import { admitRuntimeClass } from './runtime-class.ts';
import { admitServiceAccount } from './service-account.ts';

/** The keys of taints, each with the setting that says how long pods tolerate it. */
const troubles = [
  ['node.kubernetes.io/not-ready', 'notReadyTolerationSeconds'],
  ['node.kubernetes.io/unreachable', 'unreachableTolerationSeconds'],
] as const;

/**
 * Completes a pod. Throws StatusError Forbidden if the service account, priority class or RuntimeClass does not exist,
 * or if the pod contradicts the class.
 */
export function* admitPod(environment: AdmissionEnvironment, pod: Pod): Flow<void> {
  addTolerations(environment, pod);
  if (isAdmissionOn(environment, 'Priority')) setPriority(environment, pod);
  if (isAdmissionOn(environment, 'ServiceAccount')) yield* admitServiceAccount(environment, pod);
  if (isAdmissionOn(environment, 'RuntimeClass')) yield* admitRuntimeClass(environment, pod);
}

/** Adds the default tolerations that a new or changed pod does not have. */
export function addTolerations(environment: AdmissionEnvironment, pod: Mutable<Pod>): void {
  if (!isAdmissionOn(environment, 'DefaultTolerationSeconds')) return;
  const { tolerationSeconds: usual, flags } = environment.settings;
  const present = pod.spec.tolerations ?? [];
  const added = troubles.filter(([key]) => !present.some((toleration) => covers(toleration, key)));
  if (added.length === 0) return;
  const tolerations = [
    ...present,
    ...added.map(
      ([key, setting]): Toleration => ({
        key,
        operator: 'Exists',
        effect: 'NoExecute',
        tolerationSeconds: flags?.[setting] ?? usual,
      }),
    ),
  ];
  pod.spec = { ...pod.spec, tolerations };
}

function covers({ key = '', effect = 'NoExecute' }: Toleration, trouble: string): boolean {
  return (key === trouble || key === '') && effect === 'NoExecute';
}
