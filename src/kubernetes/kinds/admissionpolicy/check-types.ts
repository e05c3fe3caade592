/**
 * Type-checks the CEL expressions of a ValidatingAdmissionPolicy against the kinds that it matches. Errors become
 * warnings in the status of the policy.
 * Models apiserver pkg/admission/plugin/policy/validating/typechecking.go.
 */

import type { StaticType } from '../../api/cel/types.ts';
import { at, child } from '../../api/field-error.ts';
import { type GroupVersionKind, type GroupVersionResource, parseApiVersion } from '../../api/group-version.ts';
import type { CustomResourceDefinition } from '../customresourcedefinition/types.ts';
import { builtInRegistry } from '../registry.ts';
import { celTypeOf } from '../structural/cel-types.ts';
import { structuralSchema } from '../structural/schema.ts';
import { admissionVariables, compileAdmission } from './expressions.ts';
import { compileVariables } from './policy-variables.ts';
import { typeOfKind } from './schema-types.ts';
import type { ExpressionWarning, ValidatingAdmissionPolicy } from './types.ts';

/** The maximum number of kinds that are checked. */
const kindsMax = 10;

/**
 * Returns the resources that a policy matches. Rules with a star in the group or version are ignored, because their
 * kinds are unknown.
 */
export function resourcesOf({ spec }: ValidatingAdmissionPolicy): readonly GroupVersionResource[] {
  const found = (spec?.matchConstraints?.resourceRules ?? []).flatMap((rule) => {
    const { apiGroups = [], apiVersions = [], resources = [] } = rule;
    if ([...apiGroups, ...apiVersions].some((name) => name.includes('*'))) return [];
    const plain = resources.filter((name) => !/[*/]/.test(name)).sort();
    return [...apiGroups]
      .sort()
      .flatMap((group) =>
        [...apiVersions].sort().flatMap((version) => plain.map((resource) => ({ group, version, resource }))),
      );
  });
  return found.slice(0, kindsMax);
}

/** Returns whether a resource belongs to a CustomResourceDefinition. */
export function isCustom(resource: GroupVersionResource): boolean {
  return builtInRegistry().resource(resource) === undefined && resource.group.includes('.');
}

/** `definitions` are the existing CustomResourceDefinitions of the resources that the policy matches. */
export function checkTypes(
  policy: ValidatingAdmissionPolicy,
  definitions: readonly CustomResourceDefinition[],
): readonly ExpressionWarning[] {
  const types = resourcesOf(policy).flatMap((resource) => typedKind(resource, definitions) ?? []);
  types.sort(([left], [right]) => (wordOf(left) < wordOf(right) ? -1 : 1));
  const params = typeOfParams(policy);
  const warnings: ExpressionWarning[] = [];
  for (const [index, { expression, messageExpression = '' }] of (policy.spec?.validations ?? []).entries()) {
    const fieldPath = at('spec.validations', index);
    for (const [name, text] of Object.entries({ expression, messageExpression })) {
      const warning = text === '' ? '' : types.flatMap((type) => problem(policy, type, params, text)).join('\n');
      if (warning !== '') warnings.push({ fieldRef: child(fieldPath, name), warning });
    }
  }
  return warnings;
}

type TypedKind = readonly [GroupVersionKind, StaticType];

function typedKind(
  resource: GroupVersionResource,
  definitions: readonly CustomResourceDefinition[],
): readonly TypedKind[] | undefined {
  const info = builtInRegistry().resource(resource);
  const type = info === undefined ? undefined : typeOfKind(info);
  if (info !== undefined && type !== undefined) return [[info, type]];
  const definition = definitions.find(
    ({ spec }) => spec.group === resource.group && spec.names.plural === resource.resource,
  );
  const version = definition?.spec.versions.find(({ name }) => name === resource.version);
  const schema = version?.schema?.openAPIV3Schema;
  const own = schema === undefined ? undefined : celTypeOf(structuralSchema(schema), true);
  if (definition === undefined || own === undefined) return undefined;
  return [[{ ...resource, kind: definition.spec.names.kind }, own]];
}

function typeOfParams({ spec }: ValidatingAdmissionPolicy): StaticType | undefined {
  const { apiVersion = '', kind = '' } = spec?.paramKind ?? {};
  const version = parseApiVersion(apiVersion);
  return version === undefined ? undefined : typeOfKind({ ...version, kind });
}

function problem(
  { spec = {} }: ValidatingAdmissionPolicy,
  [kind, object]: TypedKind,
  params: StaticType | undefined,
  text: string,
): readonly string[] {
  const { declared } = compileVariables(spec, { object, ...(params === undefined ? {} : { params }) });
  const compiled = compileAdmission(text, admissionVariables(declared), []);
  if (compiled.type === 'program') return [];
  return [`${wordOf(kind)}: ${compiled.message.replace(/^compilation failed: /, '')}\n`];
}

function wordOf({ group, version, kind }: GroupVersionKind): string {
  return `${group}/${version}, Kind=${kind}`;
}
