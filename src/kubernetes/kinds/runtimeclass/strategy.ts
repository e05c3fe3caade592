/** The rules for creating and changing RuntimeClasses. Models kubernetes pkg/apis/node/validation. */

import { duplicatesIn } from '../../../base/repeats.ts';
import { at, duplicate, type FieldError } from '../../api/field-error.ts';
import { checkLabel } from '../../api/names.ts';
import type { KubeObject, StringMap } from '../../api/object-meta.ts';
import { validateLabels } from '../../api/selectors/label-selector.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import type { Toleration } from '../pod/scheduling-types.ts';
import { validateResources } from '../pod/validate-resources.ts';
import { validateTolerations } from '../pod/validate-scheduling.ts';
import type { ResourceList } from '../resource-list.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** RuntimeClass: selects the container runtime configuration for pods. */
export interface RuntimeClass extends KubeObject {
  /** The name of the configuration in the container runtime of the node. */
  readonly handler: string;
  /** The resources that each pod needs in addition to its containers. */
  readonly overhead?: { readonly podFixed?: ResourceList };
  /** The nodes that support this RuntimeClass. */
  readonly scheduling?: { readonly nodeSelector?: StringMap; readonly tolerations?: readonly Toleration[] };
}

export const runtimeClassStrategy: RestStrategy<RuntimeClass> = {
  allowsCreateOnUpdate: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  validate: ({ handler, overhead, scheduling }) => [
    ...checkedName('handler', handler, checkLabel),
    ...validateResources({ limits: overhead?.podFixed ?? {} }, 'overhead'),
    ...validateLabels(scheduling?.nodeSelector ?? {}, 'scheduling.nodeSelector'),
    ...validateTolerations(scheduling?.tolerations ?? [], 'scheduling.tolerations.tolerations'),
    ...validateUnique(scheduling?.tolerations ?? []),
  ],
  validateUpdate: (next, old) => checkedImmutable('handler', next.handler, old.handler),
};

function validateUnique(tolerations: readonly Toleration[]): FieldError[] {
  const texts = tolerations.map(({ key, operator, value, effect }) => JSON.stringify([key, operator, value, effect]));
  return [...duplicatesIn(texts)].map((index) => duplicate(at('scheduling.tolerations', index), tolerations[index]));
}
