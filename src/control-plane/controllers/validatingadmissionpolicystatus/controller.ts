/**
 * Checks the types in the expressions of ValidatingAdmissionPolicies, and reports errors in their status. Keys are
 * names.
 * Models kubernetes pkg/controller/validatingadmissionpolicystatus.
 */
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import { checkTypes, isCustom, resourcesOf } from '../../../kubernetes/kinds/admissionpolicy/check-types.ts';
import type { ValidatingAdmissionPolicy } from '../../../kubernetes/kinds/admissionpolicy/types.ts';
import type { CustomResourceDefinition } from '../../../kubernetes/kinds/customresourcedefinition/types.ts';
import { type Controller, type ReconcileContext, sidesOf } from '../controller.ts';
import { nothingToDo, type Plan, plan, update } from '../plan.ts';

export interface PolicyKinds {
  readonly policies: ValidatingAdmissionPolicy;
}

const policyResource = {
  group: 'admissionregistration.k8s.io',
  version: 'v1',
  resource: 'validatingadmissionpolicies',
};
const definitionResource = { group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' };

export const policyStatusController: Controller<PolicyKinds, ValidatingAdmissionPolicy> = {
  name: 'validatingadmissionpolicy-status-controller',
  watches: { policies: { resource: policyResource, output: 'object', indexes: {} } },
  remember: () => null,
  keys: (change) => sidesOf(change).slice(0, 1).map(nameOf),
  observe: (key, { policies }) => policies.get(key) ?? null,
  reads: (policy) => (isDue(policy) ? definitionsOf(policy) : []),
  reconcile: reconcilePolicy,
};

/** The policy has changed since its expressions were checked. */
function isDue({ metadata, status }: ValidatingAdmissionPolicy): boolean {
  return (status?.observedGeneration ?? 0) < (metadata.generation ?? 0);
}

/** CustomResourceDefinitions are large. So they are read when a policy needs them, and not cached. */
function definitionsOf(policy: ValidatingAdmissionPolicy): readonly RequestSubject[] {
  const names = resourcesOf(policy)
    .filter(isCustom)
    .map(({ group, resource }) => `${resource}.${group}`);
  return [...new Set(names)].map((name) => ({ verb: 'get', resource: definitionResource, name }));
}

function reconcilePolicy(policy: ValidatingAdmissionPolicy, { responses }: ReconcileContext): Plan {
  if (!isDue(policy)) return nothingToDo;
  const definitions = responses.flatMap((response) =>
    response.type === 'done' ? [response.object as CustomResourceDefinition] : [],
  );
  const warnings = checkTypes(policy, definitions);
  const typeChecking = warnings.length === 0 ? {} : { expressionWarnings: warnings };
  const status = { ...policy.status, observedGeneration: policy.metadata.generation ?? 0, typeChecking };
  return plan([[update(policyResource, { ...policy, status } as ValidatingAdmissionPolicy, 'status')]]);
}
