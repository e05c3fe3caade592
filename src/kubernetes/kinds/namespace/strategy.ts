/** The rules for creating and changing Namespaces. Models kubernetes pkg/registry/core/namespace/strategy.go. */

import { at, type FieldError, invalid } from '../../api/field-error.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import { checkLabel, checkQualifiedName } from '../../api/names.ts';
import { type KubeObject, nameOf, type ObjectMeta } from '../../api/object-meta.ts';
import type { Condition } from '../condition.ts';
import { checkedName } from '../field-checks.ts';
import { checkOwnFinalizer } from '../object-meta-rules.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** Namespace: a scope for the names of objects. It is deleted only after all objects in it. */
export interface Namespace extends KubeObject {
  /** These finalizers can only be removed through the finalize subresource. */
  readonly spec?: { readonly finalizers?: readonly string[] };
  readonly status?: { readonly phase?: 'Active' | 'Terminating'; readonly conditions?: readonly Condition[] };
}

const nameLabel = 'kubernetes.io/metadata.name';
const ownFinalizer = 'kubernetes';

export const namespaceStrategy: RestStrategy<Namespace> = {
  checkName: checkLabel,
  fieldLabels: ['status.phase'],
  selectableFields: ({ status }) => ({ 'status.phase': status?.phase ?? '' }),
  setDefaults(namespace) {
    if (namespace.status !== undefined) setDefault(namespace.status, 'phase', 'Active');
    const name = nameOf(namespace);
    if (name === '') return;
    const metadata = namespace.metadata as Mutable<ObjectMeta>;
    metadata.labels = { ...metadata.labels, [nameLabel]: name };
  },
  prepareForCreate(namespace, _facts, features) {
    const own = namespace as Mutable<Namespace>;
    // The defaults depend on the name, and a generated name is only known now. A wrong name is one error, not two.
    if (checkLabel(nameOf(namespace)).length === 0) namespaceStrategy.setDefaults?.(namespace, features);
    const finalizers = own.spec?.finalizers ?? [];
    own.spec = { finalizers: finalizers.includes(ownFinalizer) ? finalizers : [...finalizers, ownFinalizer] };
    own.status = { phase: 'Active' };
  },
  validateCreate: ({ spec = {} }) => validateNamespaceFinalizers(spec, false),
  validateStatusUpdate({ metadata, status }) {
    const [phase, condition] =
      metadata.deletionTimestamp === undefined ? ['Active', 'is empty'] : ['Terminating', 'is not empty'];
    if (status?.phase === phase) return [];
    return [
      invalid('status.Phase', status?.phase ?? '', `may only be '${phase}' if \`deletionTimestamp\` ${condition}`),
    ];
  },
  prepareForUpdate(namespace, old) {
    if (old.spec !== undefined) (namespace as Mutable<Namespace>).spec = old.spec;
  },
};

/** Kubernetes names the index of a wrong finalizer only in writes to the subresource finalize. */
export function validateNamespaceFinalizers(
  { finalizers = [] }: NonNullable<Namespace['spec']>,
  hasIndexes: boolean,
): FieldError[] {
  return finalizers.flatMap((name, index) => {
    const path = hasIndexes ? at('spec.finalizers', index) : 'spec.finalizers';
    return [...checkedName(path, name, checkQualifiedName), ...checkedName(path, name, checkOwnFinalizer)];
  });
}
