import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  notSupported,
  required,
} from '../../api/field-error.ts';
import { equalSemantic, setDefault } from '../../api/json/json.ts';
import { checkQualifiedName } from '../../api/names.ts';
import type { KubeObject, StringMap } from '../../api/object-meta.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import type { ReclaimPolicy } from '../persistentvolume/types.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { checkedParameters } from '../storage-checks.ts';

interface TopologySelectorTerm {
  readonly matchLabelExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
}

/** StorageClass: describes how and when volumes are provisioned. */
export interface StorageClass extends KubeObject {
  readonly provisioner: string;
  readonly parameters?: StringMap;
  readonly reclaimPolicy?: ReclaimPolicy;
  readonly mountOptions?: readonly string[];
  readonly allowVolumeExpansion?: boolean;
  readonly volumeBindingMode?: 'Immediate' | 'WaitForFirstConsumer';
  /** The places where volumes can be provisioned. Default: everywhere. */
  readonly allowedTopologies?: readonly TopologySelectorTerm[];
}

const policies = ['Delete', 'Retain'];
const bindingModes = ['Immediate', 'WaitForFirstConsumer'];

export const storageClassStrategy: RestStrategy<StorageClass> = {
  setDefaults(storageClass) {
    setDefault(storageClass, 'reclaimPolicy', 'Delete');
    setDefault(storageClass, 'volumeBindingMode', 'Immediate');
  },
  validate: (storageClass) => [
    ...validateProvisioner(storageClass.provisioner ?? ''),
    ...checkedParameters(storageClass.parameters ?? {}),
    ...validateChoices(storageClass),
    ...validateTopologies(storageClass.allowedTopologies ?? []),
  ],
  validateUpdate(next, old) {
    const errors: FieldError[] = [];
    for (const name of ['parameters', 'provisioner', 'reclaimPolicy'] as const) {
      if (!equalSemantic(next[name], old[name])) {
        errors.push(forbiddenField(name, `updates to ${name} are forbidden.`));
      }
    }
    return errors.concat(checkedImmutable('volumeBindingMode', next.volumeBindingMode, old.volumeBindingMode));
  },
};

function validateProvisioner(provisioner: string): FieldError[] {
  if (provisioner === '') return [required('provisioner')];
  return checkedName('provisioner', provisioner.toLowerCase(), checkQualifiedName);
}

function validateChoices({ reclaimPolicy, volumeBindingMode }: StorageClass): FieldError[] {
  const errors: FieldError[] = [];
  if (reclaimPolicy && !policies.includes(reclaimPolicy)) {
    errors.push(notSupported('reclaimPolicy', reclaimPolicy, policies));
  }
  if (volumeBindingMode === undefined) errors.push(required('volumeBindingMode'));
  else if (!bindingModes.includes(volumeBindingMode)) {
    errors.push(notSupported('volumeBindingMode', volumeBindingMode, bindingModes));
  }
  return errors;
}

function validateTopologies(terms: readonly TopologySelectorTerm[]): FieldError[] {
  const repeated = duplicatesIn(
    terms.map(({ matchLabelExpressions = [] }) =>
      // Of expressions with the same key, the last one counts.
      JSON.stringify(
        [...new Map(matchLabelExpressions.map(({ key, values = [] }) => [key, [...new Set(values)].sort()]))].sort(),
      ),
    ),
  );
  return terms.flatMap(({ matchLabelExpressions = [] }, index) => {
    const path = child(at('allowedTopologies', index), 'matchLabelExpressions');
    const duplicateKeys = duplicatesIn(matchLabelExpressions.map(({ key }) => key));
    const errors = matchLabelExpressions.flatMap(({ key, values = [] }, position): FieldError[] => [
      ...(values.length === 0 ? [required(child(at(path, position), 'values'))] : []),
      ...[...duplicatesIn(values)].map((which) =>
        duplicate(at(child(at(path, position), 'values'), which), values[which]),
      ),
      ...checkedName(child(at(path, position), 'key'), key, checkQualifiedName),
      ...(duplicateKeys.has(position) ? [duplicate(child(at(path, position), 'key'), key)] : []),
    ]);
    return repeated.has(index) || matchLabelExpressions.length === 0 ? [...errors, duplicate(path, '')] : errors;
  });
}
