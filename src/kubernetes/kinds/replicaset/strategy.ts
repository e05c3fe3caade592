/** The rules for creating and changing ReplicaSets. Models kubernetes pkg/registry/apps/replicaset/strategy.go. */

import { setDefault } from '../../api/json/json.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { unknownLabel } from '../../api/selectors/field-selector.ts';
import type { Condition } from '../condition.ts';
import { checkedImmutable } from '../field-checks.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import type { PodTemplateOwnerSpec } from '../pod/types.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { validateReplicaCounts, validateTemplateOwner } from '../template-owner.ts';

export interface ReplicaSetStatus {
  readonly replicas: number;
  readonly fullyLabeledReplicas?: number;
  readonly readyReplicas?: number;
  readonly availableReplicas?: number;
  readonly terminatingReplicas?: number;
  readonly observedGeneration?: number;
  readonly conditions?: readonly Condition[];
}

/** ReplicaSet: keeps a number of pods of one template running. */
export interface ReplicaSet extends KubeObject {
  readonly spec: PodTemplateOwnerSpec;
  readonly status?: ReplicaSetStatus;
}

export const replicaSetStrategy: RestStrategy<ReplicaSet> = {
  hasGeneration: true,
  fieldLabels: ['status.replicas'],
  unsupportedFieldMessage: unknownLabel,
  selectableFields: ({ status }) => ({ 'status.replicas': String(status?.replicas ?? 0) }),
  setDefaults({ spec }, features) {
    if (spec === undefined) return;
    setDefault(spec, 'replicas', 1);
    setPodTemplateDefaults(spec.template, features);
  },
  prepareForCreate(replicaSet) {
    (replicaSet as { status: ReplicaSet['status'] }).status = { replicas: 0 };
  },
  validate: ({ spec }) => validateTemplateOwner(spec, 'replicaset'),
  validateUpdate: (next, old) => checkedImmutable('spec.selector', next.spec.selector, old.spec.selector),
  validateStatusUpdate: ({ status }) => validateReplicaCounts(status, ['fullyLabeledReplicas']),
};
