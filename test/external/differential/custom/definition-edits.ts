/** Generates changes of a CustomResourceDefinition, most of which make it invalid. */
import type { Random } from '../../../../src/base/random.ts';
import { allPaths, type Edit, type Tree } from '../request.ts';

const text = { type: 'string' };
const expressions = [
  '',
  ' ',
  'true',
  '1',
  'self',
  'self.',
  'self.nothing == 1',
  'other',
  'self == 1',
  "self == 'a'",
  'self.size() > 0',
  'self.nothing()',
  'self == oldSelf',
  'has(self)',
  "'a' + 1 == 2",
  "[1, 'a'].size() > 0",
  'true &&\ntrue',
  "'a'.matches('(')",
  "duration('x') > duration('1s')",
  'self.all(a, self.all(b, a == b))',
  "self.contains('a')",
  "quantity('1').sign() > 0",
  'dyn(true)',
  '(true',
];
const rules = [
  ...expressions.map((rule) => ({ rule })),
  ...[' ', 'a\nb'].map((message) => ({ rule: 'true', message })),
  ...[' ', '1', 'self.nothing', "'a' + string(self)"].map((messageExpression) => ({ rule: 'true', messageExpression })),
  ...[' ', 'a', '.a', '.nothing', '.a[0]', "['a']", '.a.', '.a\n'].map((fieldPath) => ({ rule: 'true', fieldPath })),
  { rule: 'true', reason: 'Other' },
  { rule: 'true', optionalOldSelf: true },
  { rule: 'true', optionalOldSelf: false },
];
const branches = [
  { type: 'string' },
  { default: 1 },
  { nullable: true },
  { description: 'a', title: 'a' },
  { additionalProperties: text },
  { pattern: '(' },
  { properties: { nothing: { minimum: 1 } } },
  { properties: { metadata: {} } },
  { items: { minLength: 1 } },
  { uniqueItems: true },
  { 'x-kubernetes-int-or-string': true },
  { 'x-kubernetes-list-type': 'set' },
  { 'x-kubernetes-validations': [{ rule: 'true' }] },
  { 'x-kubernetes-preserve-unknown-fields': true },
  { not: { type: 'integer' } },
  {},
];

/** Values for the keywords of any schema. Undefined removes the keyword. */
const keywords: Readonly<Record<string, readonly Tree[]>> = {
  type: [undefined, undefined, 'string', 'object', 'array', 'integer', 'null', 'other'],
  format: ['other', 'int32', 'date-time'],
  default: [1, 'a', {}, [], { other: 1 }, [1], { a: 1 }],
  nullable: [true],
  enum: [[], ['a'], [{}]],
  pattern: ['(', '[b-a]', '*', 'a{2,1}', '(?=a)', '\\1', '^a$'],
  maxLength: [undefined, -1, 100_000],
  maxItems: [undefined, -1, 100_000],
  maxProperties: [undefined, 0],
  multipleOf: [0, -1],
  required: [undefined, ['nothing']],
  uniqueItems: [true],
  items: [
    undefined,
    {},
    text,
    [text],
    { type: 'object' },
    { type: 'array', items: text, 'x-kubernetes-list-type': 'set' },
  ],
  properties: [undefined, { a: {} }, { kind: { type: 'integer' } }, { metadata: text }],
  additionalProperties: [true, false, text, {}, { ...text, default: 1 }],
  allOf: branches.map((branch) => [branch]),
  anyOf: [[{ type: 'integer' }, text], [text, { type: 'integer' }], ...branches.map((branch) => [branch])],
  not: branches,
  $ref: ['#/a'],
  $schema: ['a'],
  id: ['a'],
  additionalItems: [true],
  definitions: [{ a: text }],
  dependencies: [{ a: ['b'] }],
  patternProperties: [{ a: text }],
  example: [{ a: 1 }],
  other: [1],
  'x-kubernetes-preserve-unknown-fields': [true, false, undefined],
  'x-kubernetes-embedded-resource': [true],
  'x-kubernetes-int-or-string': [true, undefined],
  'x-kubernetes-list-type': [undefined, 'atomic', 'set', 'map', 'other'],
  'x-kubernetes-list-map-keys': [undefined, ['a'], ['name', 'name'], ['nothing']],
  'x-kubernetes-map-type': ['atomic', 'other'],
};

const jsonPaths = [
  '',
  'a',
  '.',
  '.a',
  '.spec',
  '.spec.a',
  '.status.a',
  '.spec.a[0]',
  '.spec.nothing',
  '.metadata.name',
  '.spec.replicas',
];
const names = ['', 'A', 'a.b', 'kites', 'Kite', '1a'];
const url = 'https://127.0.0.1:1/';
const webhooks = [
  undefined,
  {},
  { clientConfig: { url } },
  { conversionReviewVersions: ['v1'] },
  { clientConfig: {}, conversionReviewVersions: ['v2'] },
  { clientConfig: { url: 'http://127.0.0.1:1/?a' }, conversionReviewVersions: ['v1', 'v1', 'V'] },
  { clientConfig: { service: { name: '', namespace: 'a', port: 0, path: 'a' } }, conversionReviewVersions: ['v1'] },
];
const root = 'spec.versions.0.schema.openAPIV3Schema.properties';
const metadataSchema = (properties: Tree): Tree => ({ type: 'object', properties });

/** Values by the path of a field. */
const fields: Readonly<Record<string, readonly Tree[]>> = {
  'metadata.name': ['other', 'A'],
  'spec.group': ['', 'a', 'A.b', 'a.k8s.io'],
  'spec.scope': ['', 'Other', 'Cluster'],
  'spec.names.plural': names,
  'spec.names.singular': names,
  'spec.names.kind': names,
  'spec.names.listKind': names,
  'spec.names.shortNames': names.map((name) => [name]),
  'spec.names.categories': names.map((name) => [name]),
  'spec.preserveUnknownFields': [true, false],
  'spec.conversion': ['', 'None', 'Webhook', 'Other'].flatMap((strategy) =>
    webhooks.map((webhook) => ({ strategy, webhook })),
  ),
  'spec.versions': [undefined, []],
  'spec.versions.0.name': ['', 'V1', 'v2', 'v3'],
  'spec.versions.0.storage': [true, false],
  'spec.versions.0.served': [false],
  'spec.versions.0.schema': [undefined, {}, { openAPIV3Schema: {} }],
  'spec.versions.0.deprecationWarning': ['', 'old', 'a\nb', 'a'.repeat(257)],
  'spec.versions.0.subresources.scale.specReplicasPath': jsonPaths,
  'spec.versions.0.subresources.scale.statusReplicasPath': jsonPaths,
  'spec.versions.0.subresources.scale.labelSelectorPath': jsonPaths,
  'spec.versions.0.selectableFields.0.jsonPath': [...jsonPaths, '.spec.color'],
  'spec.versions.0.additionalPrinterColumns.0.name': [''],
  'spec.versions.0.additionalPrinterColumns.0.type': ['', 'other', 'date'],
  'spec.versions.0.additionalPrinterColumns.0.format': ['other'],
  'spec.versions.0.additionalPrinterColumns.0.jsonPath': [...jsonPaths, '.a['],
  [`${root}.kind`]: [text, { type: 'integer' }, { ...text, default: 'Kite' }],
  [`${root}.metadata`]: [
    text,
    { type: 'object', description: 'a' },
    { type: 'object', default: {} },
    { type: 'object', 'x-kubernetes-embedded-resource': true },
    metadataSchema({ name: { ...text, maxLength: 3 } }),
    metadataSchema({ name: { ...text, default: 'a' } }),
    metadataSchema({ labels: { type: 'object' } }),
  ],
};

export function definitionEdit(random: Random, definition: Tree): Edit {
  if (random.chance(0.3)) {
    const [path, values] = random.pick(Object.entries(fields));
    return { path: path.split('.').map((step) => (step === '0' ? 0 : step)), value: random.pick(values) };
  }
  const isSchema = (path: Edit['path']): boolean =>
    /^spec\.versions\.0\.schema\.openAPIV3Schema(\.properties\.[^.]+|\.items|\.additionalProperties)*$/.test(
      path.join('.'),
    );
  const node = random.pick(allPaths(definition).filter(isSchema));
  if (random.chance(0.25)) return { path: [...node, 'x-kubernetes-validations'], value: [random.pick(rules)] };
  const [keyword, values] = random.pick(Object.entries(keywords));
  return { path: [...node, keyword], value: random.pick(values) };
}
