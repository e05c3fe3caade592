/**
 * The mandatory FlowSchemas and PriorityLevelConfigurations, which users cannot change. They ensure that requests of
 * administrators never wait, and that every request has a priority level.
 * Models apiserver pkg/apis/flowcontrol/bootstrap/default.go and kubernetes pkg/apis/flowcontrol/validation.
 */
import { type FieldError, invalid } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { nameOf } from '../../api/object-meta.ts';
import type { FlowSchema, PriorityLevelConfiguration } from './types.ts';

type SchemaSpec = NonNullable<FlowSchema['spec']>;
type LevelSpec = NonNullable<PriorityLevelConfiguration['spec']>;

export const everything = {
  resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'], clusterScope: true, namespaces: ['*'] }],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
};

function requestsOf(...groups: readonly string[]): NonNullable<SchemaSpec['rules']> {
  return [{ subjects: groups.map((name) => ({ kind: 'Group', group: { name } })), ...everything }];
}

const schemas: ReadonlyMap<string, SchemaSpec> = new Map<string, SchemaSpec>([
  [
    'exempt',
    {
      priorityLevelConfiguration: { name: 'exempt' },
      matchingPrecedence: 1,
      rules: requestsOf('system:masters'),
    },
  ],
  [
    'catch-all',
    {
      priorityLevelConfiguration: { name: 'catch-all' },
      matchingPrecedence: 10_000,
      distinguisherMethod: { type: 'ByUser' },
      rules: requestsOf('system:unauthenticated', 'system:authenticated'),
    },
  ],
]);
const lastLevel: LevelSpec = {
  type: 'Limited',
  limited: { nominalConcurrencyShares: 5, limitResponse: { type: 'Reject' }, lendablePercent: 0 },
};

/**
 * Returns the mandatory objects of both kinds by resource. Their annotation says that Kubernetes restores them after
 * changes.
 */
export function mandatoryObjects(): Readonly<Record<'flowschemas' | 'prioritylevelconfigurations', readonly object[]>> {
  const levels: ReadonlyMap<string, LevelSpec> = new Map([
    ['exempt', { type: 'Exempt', exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } }],
    ['catch-all', lastLevel],
  ]);
  return {
    flowschemas: [...schemas].map(([name, spec]) => initialObject('FlowSchema', name, spec)),
    prioritylevelconfigurations: [...levels].map(([name, spec]) =>
      initialObject('PriorityLevelConfiguration', name, spec),
    ),
  };
}

export function initialObject(kind: string, name: string, spec: object): object {
  const annotations = { 'apf.kubernetes.io/autoupdate-spec': 'true' };
  return { kind, apiVersion: 'flowcontrol.apiserver.k8s.io/v1', metadata: { name, annotations }, spec, status: {} };
}

export function checkedSchema(schema: FlowSchema): FieldError[] {
  const name = nameOf(schema);
  const fixed = schemas.get(name);
  if (fixed === undefined || equalSemantic(schema.spec, fixed)) return [];
  return [invalid('spec', schema.spec, `spec of '${name}' must equal the fixed value`)];
}

/**
 * Refuses changes of the mandatory priority levels. Only the field `exempt` of the level with the same name can be
 * changed.
 */
export function checkedLevel(level: PriorityLevelConfiguration): FieldError[] {
  const { spec = {} } = level;
  if (nameOf(level) === 'catch-all' && !equalSemantic(spec, lastLevel)) {
    return [invalid('spec', spec, "spec of 'catch-all' must equal the fixed value")];
  }
  const rest = { ...spec, exempt: undefined };
  if (nameOf(level) !== 'exempt' || equalSemantic(rest, { type: 'Exempt' })) return [];
  return [invalid('spec', spec, "spec of 'exempt' except the 'spec.exempt' field must equal the fixed value")];
}
