/**
 * The rules for creating and changing FlowSchemas. Models kubernetes pkg/apis/flowcontrol/validation and
 * v1/defaults.go.
 */

import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { setNumberDefault } from '../../api/json/json.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import { nameOf } from '../../api/object-meta.ts';
import { checkedName } from '../field-checks.ts';
import { allMetadata, type RestStrategy } from '../rest-strategy.ts';
import { checkedSchema } from './mandatory.ts';
import type { FlowSchema, FlowSubject, NonResourcePolicyRule, ResourcePolicyRule } from './types.ts';
import { validateStatus } from './validate-status.ts';

const precedenceMax = 10_000;
const methods = ['ByNamespace', 'ByUser'];
const subjectKinds = ['Group', 'ServiceAccount', 'User'];
const verbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'proxy', 'update', 'watch'];

export const flowSchemaStrategy: RestStrategy<FlowSchema> = {
  hasGeneration: true,
  keptByStatus: allMetadata,
  setDefaults({ spec }) {
    if (spec !== undefined) setNumberDefault(spec, 'matchingPrecedence', 1_000);
  },
  validate: (schema) => [...validateSchema(schema), ...checkedSchema(schema)],
  validateStatusUpdate: validateStatus,
};

function validateSchema(schema: FlowSchema): FieldError[] {
  const { matchingPrecedence = 0, distinguisherMethod, priorityLevelConfiguration, rules = [] } = schema.spec ?? {};
  const fieldPath = 'spec.matchingPrecedence';
  const errors: FieldError[] = [];
  if (matchingPrecedence <= 0) errors.push(invalid(fieldPath, matchingPrecedence, 'must be a positive value'));
  if (matchingPrecedence > precedenceMax) {
    errors.push(invalid(fieldPath, matchingPrecedence, `must not be greater than ${precedenceMax}`));
  }
  if (matchingPrecedence === 1 && nameOf(schema) !== 'exempt') {
    errors.push(invalid(fieldPath, 1, "only the schema named 'exempt' may have matchingPrecedence 1"));
  }
  if (distinguisherMethod !== undefined && !methods.includes(distinguisherMethod.type ?? '')) {
    errors.push(notSupported('spec.distinguisherMethod.type', distinguisherMethod, methods));
  }
  const level = priorityLevelConfiguration?.name ?? '';
  const levelPath = 'spec.priorityLevelConfiguration.name';
  if (level === '') errors.push(required(levelPath, 'must reference a priority level'));
  else errors.push(...checkedName(levelPath, level, checkSubdomain));
  return errors.concat(rules.flatMap((rule, index) => validateRule(rule, at('spec.rules', index))));
}

function validateRule(rule: NonNullable<NonNullable<FlowSchema['spec']>['rules']>[number], path: string): FieldError[] {
  const { subjects = [], resourceRules = [], nonResourceRules = [] } = rule;
  const errors = subjects.flatMap((subject, index) => validateSubject(subject, at(child(path, 'subjects'), index)));
  if (subjects.length === 0) {
    errors.push(required(child(path, 'subjects'), 'subjects must contain at least one value'));
  }
  if (resourceRules.length + nonResourceRules.length === 0) {
    errors.push(required(path, 'at least one of resourceRules and nonResourceRules has to be non-empty'));
  }
  return [
    ...errors,
    ...resourceRules.flatMap((each, index) => validateResources(each, at(child(path, 'resourceRules'), index))),
    ...nonResourceRules.flatMap((each, index) => validatePaths(each, at(child(path, 'nonResourceRules'), index))),
  ];
}

function validateSubject(subject: FlowSubject, path: string): FieldError[] {
  const { kind = '' } = subject;
  if (!subjectKinds.includes(kind)) return [notSupported(child(path, 'kind'), kind, subjectKinds)];
  const errors: FieldError[] = [];
  for (const [field, owner] of Object.entries({ serviceAccount: 'ServiceAccount', user: 'User', group: 'Group' })) {
    const given = subject[field as 'user' | 'group' | 'serviceAccount'];
    const fieldPath = child(path, field);
    if (owner !== kind) {
      if (given !== undefined) {
        errors.push(forbiddenField(fieldPath, `${field} is forbidden when subject kind is not '${owner}'`));
      }
    } else if (given === undefined) {
      errors.push(required(fieldPath, `${field} is required when subject kind is '${owner}'`));
    } else if ((given.name ?? '') === '') errors.push(required(child(fieldPath, 'name')));
  }
  if (kind !== 'ServiceAccount' || subject.serviceAccount === undefined) return errors;
  const { name = '', namespace = '' } = subject.serviceAccount;
  const fieldPath = child(path, 'serviceAccount');
  if (name !== '' && name !== '*') errors.push(...checkedName(child(fieldPath, 'name'), name, checkSubdomain));
  if (namespace !== '') return [...errors, ...checkedName(child(fieldPath, 'namespace'), namespace, checkLabel)];
  return [...errors, required(child(fieldPath, 'namespace'), 'must specify namespace for service account')];
}

function validateResources(rule: ResourcePolicyRule, path: string): FieldError[] {
  const { namespaces = [], clusterScope = false } = rule;
  const few = 'resource rules must supply at least one';
  const errors = [
    ...validateVerbs(rule.verbs, path),
    ...validateList(rule.apiGroups, child(path, 'apiGroups'), 'api groups', `${few} api group`),
    ...validateList(rule.resources, child(path, 'resources'), 'resources', `${few} resource`),
  ];
  const fieldPath = child(path, 'namespaces');
  if (namespaces.length === 0) {
    const detail = 'resource rules that are not cluster scoped must supply at least one namespace';
    return clusterScope ? errors : [...errors, required(fieldPath, detail)];
  }
  if (namespaces.includes('*')) return [...errors, ...validateList(namespaces, fieldPath, 'namespaces', '')];
  const intro = "each member of this list must be '*' or a DNS-1123 label; ";
  const own = namespaces.flatMap((name, index) =>
    checkLabel(name).map((problem) => invalid(at(fieldPath, index), name, intro + problem)),
  );
  return [...errors, ...own];
}

function validatePaths({ verbs: given, nonResourceURLs = [] }: NonResourcePolicyRule, path: string): FieldError[] {
  const fieldPath = child(path, 'nonResourceURLs');
  const none = 'nonResourceURLs must contain at least one value';
  const errors = [
    ...validateVerbs(given, path),
    ...validateList(nonResourceURLs, fieldPath, 'non-resource URLs', none),
  ];
  if (nonResourceURLs.includes('*')) return errors;
  const own = nonResourceURLs.flatMap((url, index) => {
    const problem = pathProblem(url);
    return problem === null ? [] : [invalid(at(fieldPath, index), url, problem)];
  });
  return [...errors, ...own];
}

function pathProblem(path: string): string | null {
  if (path === '') return 'must not be empty';
  if (path === '/') return null;
  if (!path.startsWith('/')) return 'must start with slash';
  if (path.includes(' ')) return 'must not contain white-space';
  if (path.includes('//')) return 'must not contain double slash';
  const star = path.indexOf('*');
  return star === -1 || (star === path.length - 1 && path.endsWith('/*'))
    ? null
    : 'wildcard can only do suffix matching';
}

function validateVerbs(given: readonly string[] | undefined, path: string): FieldError[] {
  const fieldPath = child(path, 'verbs');
  const errors = validateList(given, fieldPath, 'verbs', 'verbs must contain at least one value');
  const isKnown = (given ?? []).includes('*') || (given ?? []).every((verb) => verbs.includes(verb));
  return isKnown ? errors : [...errors, notSupported(fieldPath, given, verbs)];
}

/** Validates a list of names. A star matches everything, so it must be the only item. */
function validateList(values: readonly string[] = [], path: string, what: string, none: string): FieldError[] {
  if (values.length === 0) return [required(path, none)];
  if (values.length === 1 || !values.includes('*')) return [];
  return [invalid(path, values, `if '*' is present, must not specify other ${what}`)];
}
