/** Requests for custom kinds with the responses that kube-apiserver gives. */
import { beforeEach, expect, test } from 'vitest';
import { type Answer, Harness, type Tree } from './harness.ts';

const kites = 'example.com/v1/default/kites';
const kite = { apiVersion: 'example.com/v1', kind: 'Kite', metadata: { name: 'a' } };
const applying = { parameters: { fieldManager: 'me' } };

let harness: Harness;

beforeEach(() => {
  harness = new Harness();
});

function define(spec: object, more: object = { subresources: { status: {} } }): Answer {
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec, status: { type: 'object' } } } };
  const versions = ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema, ...more }));
  const response = harness.create('apiextensions.k8s.io/v1/-/customresourcedefinitions', {
    metadata: { name: 'kites.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'kites', kind: 'Kite' }, versions },
  });
  harness.settle(200);
  return response;
}

const listOf = (type: string, items: object): object => ({
  type: 'array',
  maxItems: 3,
  items,
  'x-kubernetes-list-type': type,
});
const dates = { type: 'object', maxProperties: 3, additionalProperties: { type: 'string', format: 'date' } };
const keyed = { type: 'object', required: ['name'], properties: { name: { type: 'string', maxLength: 3 } } };

test.each([
  ['self == self', listOf('set', { type: 'string', format: 'date' }), ['2020-01-02'], 'failed rule'],
  ['self == self', listOf('set', { type: 'number' }), [1], 'failed rule'],
  ['(self + self).size() != 2', listOf('set', { type: 'string', format: 'duration' }), ['1h'], 'failed rule'],
  [
    '(self + self).size() != 2',
    { ...listOf('map', keyed), 'x-kubernetes-list-map-keys': ['name'] },
    [{ name: 'a' }, { name: 'a' }],
    'failed rule',
  ],
  ['self.getMinutes() != 2', { type: 'string', format: 'duration' }, 'in 2 Minutes', 'failed rule'],
  ["self.charAt(2) != 'b'", { type: 'string', maxLength: 3 }, 'a', 'index out of range: 2 '],
  [
    'self[0] != self[1]',
    listOf('atomic', { type: 'object', additionalProperties: true }),
    [{ a: 1 }, { b: 1 }],
    'failed rule',
  ],
  ["self.substring(1) != 'b'", { type: 'string', maxLength: 3 }, '', 'index out of range: 1 '],
  ['self.getMonth() == 0', { type: 'string', format: 'date' }, [], 'expected string, got []interface {} evaluating'],
  ['has(self.a)', dates, { a: [] }, 'expected string, got []interface {} evaluating'],
  ["'a' in self", dates, { a: [] }, 'expected string, got []interface {} evaluating'],
  [
    'self[0] == self[1]',
    listOf('atomic', { ...dates, additionalProperties: { ...keyed, nullable: true } }),
    [{ a: { name: 'a' } }, { a: null }],
    "'no such overload'",
  ],
  ['!(self != self)', dates, { a: [] }, 'failed rule'],
  ["cidr('10.0.0.0/8').containsIP(self)", { type: 'string', maxLength: 9 }, 'a', "'no such overload'"],
])('the rule %s for %j', (rule, schema, spec, message) => {
  define({ ...schema, 'x-kubernetes-validations': [{ rule }] });
  expect(harness.create(kites, { ...kite, spec }).body.message).toContain(message);
});

test('an unknown field in has() is reported at the macro', () => {
  const { body } = define({ ...keyed, 'x-kubernetes-validations': [{ rule: 'has(self.other)' }] });
  expect(body.message).toContain("<input>:1:4: undefined field 'other'");
});

test('a default with a rule needs a type', () => {
  const rules = { 'x-kubernetes-validations': [{ rule: 'true' }] };
  const { body } = define({ 'x-kubernetes-preserve-unknown-fields': true, default: 1, ...rules });
  expect(body.message).toContain('default: Invalid value: "": rule compiler initialization error');
});

test('a subresource that is not defined has the warning of its deprecated version', () => {
  define(keyed, { deprecated: true });
  const { status, warnings } = harness.get(`${kites}/a/status`);
  expect([status, warnings]).toEqual([404, ['example.com/v1 Kite is deprecated']]);
});

test('an applied null is no change of an absent status', () => {
  define(keyed);
  harness.create(kites, kite);
  const { status, body } = harness.patch(`${kites}/a/status`, 'apply', { ...kite, status: null }, applying);
  expect([status, body.status]).toEqual([200, undefined]);
});

test('an apply is pruned below additionalProperties: true', () => {
  define({ type: 'object', additionalProperties: true });
  expect(harness.patch(`${kites}/a`, 'apply', { ...kite, spec: { a: { b: 1 } } }, applying).body.spec).toEqual({
    a: {},
  });
});

test('a write to the status takes the fields of its spec from the managers of other versions', () => {
  define(keyed);
  harness.create(kites, { ...kite, spec: { name: 'a' } });
  const { body } = harness.patch('example.com/v2/default/kites/a/status', 'merge', { spec: { name: 'b' } });
  expect(body.metadata.managedFields.map(({ fieldsV1 }: Tree) => fieldsV1)).toEqual([{ 'f:spec': {} }]);
});

test.each([
  ['1.34', null],
  ['1.36', []],
])('in %s, an apply that empties a list with another owner leaves %j', (emulatedVersion, list) => {
  harness = new Harness({ settings: { flags: { emulatedVersion } } });
  define({ type: 'object', properties: { list: { ...listOf('set', { type: 'string' }), nullable: true } } });
  harness.create(kites, { ...kite, spec: { list: [] } });
  harness.patch(`${kites}/a`, 'apply', { ...kite, spec: { list: ['a'] } }, applying);
  expect(harness.patch(`${kites}/a`, 'apply', kite, applying).body.spec).toEqual({ list });
});

test('a column of text shows null as <no value>', () => {
  const additionalPrinterColumns = [{ name: 'Spec', type: 'string', jsonPath: '.spec' }];
  define({ type: 'string', nullable: true }, { additionalPrinterColumns });
  harness.create(kites, { ...kite, spec: null });
  expect(harness.list(kites, { output: 'table' }).body.rows[0].cells).toEqual(['a', '<no value>']);
});

test('rules are not evaluated for an object without a name', () => {
  define({ type: 'object', 'x-kubernetes-validations': [{ rule: 'false' }] });
  const { message } = harness.create(kites, { ...kite, metadata: {}, spec: {} }).body;
  expect(message).toContain('some validation rules were not checked');
  expect(message).not.toContain('failed rule');
});

test.each([
  [150, 10, 150],
  [150, 9_995, 100],
])('of %i unknown fields with %i characters, %i are named', (count, length, named) => {
  define({ type: 'object' });
  const spec = Object.fromEntries(Array.from({ length: count }, (_, index) => [String(index).padEnd(length, 'x'), 1]));
  const { message } = harness.create(kites, { ...kite, spec }, { parameters: { fieldValidation: 'Strict' } }).body;
  expect(message.match(/unknown field/g)).toHaveLength(named);
});

const flag = { type: 'boolean', nullable: true };

test.each<[object, Tree, Tree, number]>([
  [{ type: 'object', properties: { 'my-flag': flag, if: flag } }, { 'my-flag': true, if: true }, undefined, 200],
  [{ type: 'object', properties: { a: flag } }, { a: null }, undefined, 422],
  [{ type: 'object', additionalProperties: flag }, { a: null }, undefined, 200],
  [{ type: 'string', format: 'date' }, '2020-01-02', undefined, 200],
  [listOf('atomic', { type: 'string', format: 'date' }), ['2020-01-02'], undefined, 422],
  [listOf('set', { type: 'number' }), [1], undefined, 200],
  [listOf('set', { type: 'integer' }), [1, 2], [2, 1], 422],
])('an optional oldSelf of %j with %j is compared without its schema', (schema, spec, next, code) => {
  const rules = [{ rule: '!oldSelf.hasValue() || oldSelf.value() == self', optionalOldSelf: true }];
  define({ ...schema, 'x-kubernetes-validations': rules });
  expect(harness.create(kites, { ...kite, spec }).body.spec).toEqual(spec);
  expect(harness.patch(`${kites}/a`, 'merge', { spec: next, metadata: { labels: { a: 'b' } } }).status).toBe(code);
});

test('an applied null for the metadata of an embedded object counts as a generation, and is not shown', () => {
  define({ type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true });
  const spec = { apiVersion: 'v1', kind: 'Part', metadata: {} };
  harness.patch(`${kites}/a`, 'apply', { ...kite, spec }, applying);
  const { body } = harness.patch(`${kites}/a`, 'apply', { ...kite, spec: { ...spec, metadata: null } }, applying);
  expect([body.spec, body.metadata.generation]).toEqual([spec, 2]);
  expect(harness.patch(`${kites}/a`, 'merge', {}).body.metadata).toEqual(body.metadata);
});

test('an apply finds a wrong type only by validation if the string has any format', () => {
  define({ type: 'object', properties: { a: { type: 'string', format: 'unknown' } } });
  expect(harness.patch(`${kites}/a`, 'apply', { ...kite, spec: { a: true } }, applying).status).toBe(422);
});

test.each([
  ['self[0] == self[1]', 422],
  ['self[1] == self[0]', 201],
])('in %s, embedded objects are compared by the fields that all objects have', (rule, code) => {
  const part = { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true };
  define({ ...listOf('atomic', part), 'x-kubernetes-validations': [{ rule }] });
  const spec = [{ name: 'a' }, { finalizers: ['a.b/c'] }].map((metadata) => ({
    apiVersion: 'v1',
    kind: 'Part',
    metadata,
  }));
  expect(harness.create(kites, { ...kite, spec }).status).toBe(code);
});

test.each([
  [{ labels: { a: null } }, { labels: { a: '' } }],
  [{ labels: null, finalizers: null, ownerReferences: null, name: null }, {}],
])('the applied metadata %j of an embedded object become %j', (metadata, stored) => {
  define({ type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true });
  const spec = { apiVersion: 'v1', kind: 'Part', metadata };
  expect(harness.patch(`${kites}/a`, 'apply', { ...kite, spec }, applying).body.spec.metadata).toEqual(stored);
});

test.each([
  ['.', 201],
  ['a/-', 422],
])(
  'the generateName %j of an embedded object is checked as the beginning of a name in a path',
  (generateName, code) => {
    define({ type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true });
    const spec = { apiVersion: 'v1', kind: 'Part', metadata: { generateName } };
    expect(harness.create(kites, { ...kite, spec }).status).toBe(code);
  },
);

const definitions = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';
const ofKites = `${definitions}/kites.example.com`;

test('the warning of a deprecated version names a later one', () => {
  define(keyed);
  harness.patch(ofKites, 'json', [{ op: 'add', path: '/spec/versions/0/deprecated', value: true }]);
  harness.settle(200);
  expect(harness.list(kites).warnings).toEqual(['example.com/v1 Kite is deprecated; use example.com/v2 Kite']);
});

test('a definition takes any stored versions, and is deleted without a garbage collector', () => {
  define(keyed);
  expect(harness.patch(`${ofKites}/status`, 'merge', { status: { storedVersions: ['v0'] } }).status).toBe(200);
  harness.delete(ofKites, { parameters: { propagationPolicy: 'Foreground' } });
  harness.settle(1_000);
  expect(harness.get(ofKites).status).toBe(404);
});

test('each short name that is taken has an error of its own', () => {
  const { spec } = define(keyed).body;
  const names = { plural: 'winds', kind: 'Wind', shortNames: ['kite', 'kites'] };
  harness.create(definitions, { metadata: { name: 'winds.example.com' }, spec: { ...spec, names } });
  harness.settle(200);
  const [{ message }] = harness.get(`${definitions}/winds.example.com`).body.status.conditions;
  expect(message).toBe('["kite" is already in use, "kites" is already in use]');
});

test('OpenAPI has the types of an int-or-string, and the selectable fields', () => {
  const properties = { port: { 'x-kubernetes-int-or-string': true }, color: { type: 'string' } };
  define({ type: 'object', properties }, { selectableFields: [{ jsonPath: '.spec.color' }] });
  expect(harness.path('/openapi/v3/apis/example.com/v1').body.components.schemas['com.example.v1.Kite']).toMatchObject({
    properties: { spec: { properties: { port: { anyOf: [{ type: 'integer' }, { type: 'string' }] } } } },
    'x-kubernetes-selectable-fields': [{ fieldPath: 'spec.color' }],
  });
});
