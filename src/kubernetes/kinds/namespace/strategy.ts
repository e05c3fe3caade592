/** The rules for creating and changing Namespaces. Models kubernetes pkg/registry/core/namespace/strategy.go. */

import type { Mutable } from '../../api/json/json.ts';
import { checkLabel, checkQualifiedName } from '../../api/names.ts';
import { type KubeObject, nameOf, type ObjectMeta } from '../../api/object-meta.ts';
import type { KindBehaviour } from '../behaviour.ts';
import type { Condition } from '../condition.ts';
import { checkedName } from '../field-checks.ts';
import { validateOwnFinalizers } from '../object-meta-rules.ts';

/** Namespace: a scope for the names of objects. It is deleted only after all objects in it. */
export interface Namespace extends KubeObject {
  /** These finalizers can only be removed through the finalize subresource. */
  readonly spec?: { readonly finalizers?: readonly string[] };
  readonly status?: { readonly phase?: 'Active' | 'Terminating'; readonly conditions?: readonly Condition[] };
}

const nameLabel = 'kubernetes.io/metadata.name';
const ownFinalizer = 'kubernetes';

export const namespaceBehaviour: KindBehaviour<Namespace> = {
  checkName: checkLabel,
  fieldLabels: ['status.phase'],
  selectableFields: ({ status }) => ({ 'status.phase': status?.phase ?? '' }),
  setDefaults(namespace) {
    const name = nameOf(namespace);
    if (name === '') return;
    const metadata = namespace.metadata as Mutable<ObjectMeta>;
    metadata.labels = { ...metadata.labels, [nameLabel]: name };
  },
  prepareForCreate(namespace, _facts, features) {
    const own = namespace as Mutable<Namespace>;
    // The defaults depend on the name, and a generated name is only known now.
    namespaceBehaviour.setDefaults?.(namespace, features);
    const finalizers = own.spec?.finalizers ?? [];
    own.spec = { finalizers: finalizers.includes(ownFinalizer) ? finalizers : [...finalizers, ownFinalizer] };
    own.status = { phase: 'Active' };
  },
  validate({ spec }) {
    const finalizers = spec?.finalizers ?? [];
    const errors = finalizers.flatMap((name) => checkedName('spec.finalizers', name, checkQualifiedName));
    return errors.concat(validateOwnFinalizers(finalizers, 'spec.finalizers'));
  },
  prepareForUpdate(namespace, old) {
    if (old.spec !== undefined) (namespace as Mutable<Namespace>).spec = old.spec;
  },
};
