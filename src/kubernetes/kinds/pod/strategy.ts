/** The rules for creating and changing pods. Models kubernetes pkg/registry/core/pod/strategy.go. */

import { timestampSeconds } from '../../../base/time.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import type { Condition } from '../condition.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { setPodDefaults, setPodStatusDefaults } from './defaults.ts';
import { mergeLabelKeys } from './label-keys.ts';
import { qosClassOf } from './qos.ts';
import type { Pod, PodStatus } from './types.ts';
import { validatePod, validatePodCreate } from './validate.ts';
import { validatePodStatusUpdate } from './validate-status.ts';
import { validatePodUpdate } from './validate-update.ts';

const gated: Condition = {
  type: 'PodScheduled',
  status: 'False',
  reason: 'SchedulingGated',
  message: 'Scheduling is blocked due to non-empty scheduling gates',
};

export const podStrategy: RestStrategy<Pod> = {
  hasGeneration: true,
  keptByStatus: ['ownerReferences', 'deletionTimestamp'],
  fieldLabels: [
    'spec.nodeName',
    'spec.restartPolicy',
    'spec.schedulerName',
    'spec.serviceAccountName',
    'spec.hostNetwork',
    'status.phase',
    'status.podIP',
    'status.podIPs',
    'status.nominatedNodeName',
  ],
  fieldAliases: { 'spec.host': 'spec.nodeName' },
  selectableFields: ({ spec, status }) => ({
    'spec.nodeName': spec.nodeName ?? '',
    'spec.restartPolicy': spec.restartPolicy ?? '',
    'spec.schedulerName': spec.schedulerName ?? '',
    'spec.serviceAccountName': spec.serviceAccountName ?? '',
    'spec.hostNetwork': String(spec.hostNetwork ?? false),
    'status.phase': status?.phase ?? '',
    'status.podIP': status?.podIP ?? '',
    // Kubernetes supports this field in selectors, but its value is always empty.
    'status.podIPs': '',
    'status.nominatedNodeName': status?.nominatedNodeName ?? '',
  }),
  setDefaults: setPodDefaults,
  setStatusDefaults: setPodStatusDefaults,
  prepareForCreate(pod, { wallMs }, features) {
    mergeLabelKeys(pod, features);
    const qosClass = (pod.spec.containers ?? []).length === 0 ? 'BestEffort' : qosClassOf(pod);
    const isGated = (pod.spec.schedulingGates ?? []).length > 0;
    (pod as Mutable<Pod>).status = {
      phase: 'Pending',
      ...(isGated ? { conditions: [{ ...gated, lastTransitionTime: timestampSeconds(wallMs) }] } : {}),
      qosClass,
    };
  },
  prepareForStatusUpdate({ status }, old) {
    if (status === undefined) return;

    if (old.status?.qosClass !== undefined) setDefault(status, 'qosClass', old.status.qosClass);
    keepObservedGenerations(status, old.status ?? {});
  },
  validateStatusUpdate: (pod, old, _write, features) => validatePodStatusUpdate(pod, old, features),
  validate: validatePod,
  validateCreate: validatePodCreate,
  validateUpdate: validatePodUpdate,
};

/** Older clients do not know these fields, and must not remove them. */
function keepObservedGenerations(status: Mutable<PodStatus>, old: PodStatus): void {
  if (old.observedGeneration !== undefined) status.observedGeneration ??= old.observedGeneration;
  const former = [...(old.conditions ?? [])];
  if (status.conditions === undefined || former.every((each) => each.observedGeneration === undefined)) return;
  status.conditions = status.conditions.map((condition) => {
    const index = former.findIndex(({ type }) => type === condition.type);
    const { observedGeneration } = (index === -1 ? undefined : former.splice(index, 1)[0]) ?? {};
    return observedGeneration === undefined ? condition : { observedGeneration, ...condition };
  });
}
