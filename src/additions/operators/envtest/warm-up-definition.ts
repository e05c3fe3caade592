/**
 * The CRD that warm-up.ts installs to warm up a spare envtest process. It uses the schema keywords and the kinds of CEL
 * rules that the CRDs of real operators use.
 */

export const group = 'warm-up.threemaster.dev';

export function pluralOf(batch: number): string {
  return `things${batch}`;
}

export function kindOf(batch: number): string {
  return `Thing${batch}`;
}

/** Checking a large schema is most of the work of many suites, so the spec has a route under each of these names. */
export const routeNames = ['route', 'fallback', 'mirror', 'canary'];

const description = 'What this field is for, and which values it can have. '.repeat(4);
const text = { type: 'string', minLength: 1, maxLength: 253, description };

/** Returns the definition. `conversion` is its field of that name. */
export function definition(batch: number, conversion: object): object {
  const conditions = listBy('type', {
    type: text,
    status: { type: 'string', enum: ['True', 'False'] },
    lastTransitionTime: { type: 'string', format: 'date-time' },
  });
  const status = { type: 'object', properties: { conditions } };
  const openAPIV3Schema = { type: 'object', properties: { spec: specSchema(batch), status }, required: ['spec'] };
  const version = { served: true, schema: { openAPIV3Schema }, subresources: { status: {} } };
  const versions = ['v1', 'v2'].map((name) => ({ name, storage: name === 'v1', ...version }));
  const names = { plural: pluralOf(batch), kind: kindOf(batch) };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: 'Namespaced', names, versions, conversion },
  };
}

function specSchema(batch: number): object {
  return {
    type: 'object',
    ...rules(
      'self.ports.all(one, self.ports.exists_one(other, one.port == other.port))',
      "!has(self.host) || self.host.endsWith('.com') && self.host.matches('^[a-z0-9.-]+$')",
      'self.replicas >= oldSelf.replicas',
    ),
    properties: {
      // A pattern is compiled only once, so each batch has others.
      host: { ...text, pattern: `^[a-z]([-.a-z0-9]{0,${40 + batch}}[a-z0-9])?$` },
      replicas: { type: 'integer', format: 'int32', minimum: 0, default: 1 },
      ports: listBy('name', { name: text, port: { type: 'integer', maximum: 65_535 } }),
      ...Object.fromEntries(routeNames.map((name, index) => [name, routeSchema(batch * routeNames.length + index)])),
    },
  };
}

function routeSchema(variant: number): object {
  const match = {
    type: 'object',
    properties: {
      type: { type: 'string', enum: ['Exact', 'Prefix'], default: 'Prefix', description },
      value: { ...text, pattern: `^(\\*\\.)?(/[a-z0-9]+|%[0-9a-fA-F]{2})*/?(v${variant})?$` },
      weight: { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }, { type: 'string' }], description },
    },
    ...rules(
      "self.type in ['Exact', 'Prefix'] ? self.value.startsWith('/') && !self.value.contains('//') : true",
      "!(has(self.weight) && self.type != 'Prefix')",
    ),
  };
  return {
    type: 'object',
    description,
    properties: {
      matches: {
        type: 'array',
        maxItems: 8,
        items: match,
        default: [{ type: 'Prefix', value: '/' }],
        'x-kubernetes-list-type': 'atomic',
        ...rules(
          "self.filter(each, each.type == 'Exact').size() <= 1",
          'self.exists(each, size(each.value) > 0) || self.map(each, each.type).size() + 1 == 1',
        ),
      },
      timeout: { ...text, ...rules("duration(self) > duration('0s')") },
      labels: {
        type: 'object',
        maxProperties: 8,
        additionalProperties: text,
        ...rules("self.all(key, self[key].find('^[a-z]+') != '')"),
      },
      options: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    },
  };
}

function rules(...expressions: readonly string[]): object {
  return { 'x-kubernetes-validations': expressions.map((rule) => ({ rule, message: 'is not allowed' })) };
}

function listBy(key: string, properties: object): object {
  return {
    type: 'array',
    maxItems: 16,
    items: { type: 'object', required: [key], properties },
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': [key],
  };
}
