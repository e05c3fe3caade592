/**
 * The rules for creating and changing ReplicationControllers. Models kubernetes pkg/registry/core/replicationcontroller
 * and pkg/apis/core.
 */

import { type FieldError, required } from '../../api/field-error.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import type { KubeObject, StringMap } from '../../api/object-meta.ts';
import { labelSelectorOfMap } from '../../api/selectors/label-selector.ts';
import { checkedNonNegative } from '../field-checks.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import type { PodTemplateSpec } from '../pod/types.ts';
import { validateLastingTemplate } from '../pod/validate.ts';
import type { ReplicaSetStatus } from '../replicaset/strategy.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { inheritLabels, validateMatch, validateReplicaCounts } from '../template-owner.ts';

/** ReplicationController: the predecessor of the ReplicaSet. Its selector has no expressions. */
export interface ReplicationController extends KubeObject {
  readonly spec: {
    readonly replicas?: number;
    readonly minReadySeconds?: number;
    readonly selector?: StringMap;
    readonly template: PodTemplateSpec;
  };
  readonly status?: Omit<ReplicaSetStatus, 'terminatingReplicas'>;
}

export const replicationControllerStrategy: RestStrategy<ReplicationController> = {
  hasGeneration: true,
  fieldLabels: ['status.replicas'],
  selectableFields: ({ status }) => ({ 'status.replicas': String(status?.replicas ?? 0) }),
  setDefaults(controller, features) {
    const { spec } = controller;
    if (spec === undefined) return;
    const labels = spec.template?.metadata?.labels;
    if (labels !== undefined && Object.keys(labels).length > 0 && Object.keys(spec.selector ?? {}).length === 0) {
      (spec as Mutable<typeof spec>).selector = { ...labels };
    }
    inheritLabels(controller);
    setDefault(spec, 'replicas', 1);
    setPodTemplateDefaults(spec.template, features);
  },
  prepareForCreate(controller) {
    (controller as Mutable<ReplicationController>).status = { replicas: 0 };
  },
  prepareForStatusUpdate: inheritLabels,
  validate: ({ spec }) => validateSpec(spec),
  validateStatusUpdate: ({ status }) => validateReplicaCounts(status, ['fullyLabeledReplicas']),
};

function validateSpec(spec: ReplicationController['spec']): FieldError[] {
  const errors = checkedNonNegative('spec.minReadySeconds', spec.minReadySeconds);
  const { selector = {}, template } = spec;
  if (Object.keys(selector).length === 0) errors.push(required('spec.selector'));

  errors.push(...checkedNonNegative('spec.replicas', spec.replicas));
  if (template === undefined) return [...errors, required('spec.template')];
  errors.push(...validateMatch(labelSelectorOfMap(selector), template));
  return errors.concat(validateLastingTemplate(template, 'spec.template', 'ReplicationController'));
}
