/** Generates structural schemas, together with generators of their values. */
import type { Random } from '../../../../src/base/random.ts';
import { choose } from '../built-in/options.ts';
import { isBranch, type Tree } from '../request.ts';
import { generateRules } from './rules.ts';
import { otherScalars, plainScalars, type Scalar, strayValues } from './scalars.ts';

export interface Shape {
  readonly schema: Tree;
  /** `faults` is the probability that a part of the value is wrong. */
  readonly value: (faults: number) => Tree;
}

const fieldNames = ['a', 'b', 'c', 'd', 'my-field', 'if'];
const mapKeys = ['a', 'b', 'b.c'];
const preserve = 'x-kubernetes-preserve-unknown-fields';
/** Keywords that a former version of a schema may lack, without a change of the objects' structure. */
const restrictions = /^(enum|pattern|minimum|maximum|multipleOf|min\w+|anyOf|oneOf|not|x-kubernetes-validations)$/;

export class ShapeGenerator {
  readonly #random: Random;
  readonly #hasRules: boolean;

  constructor(random: Random) {
    this.#random = random;
    this.#hasRules = random.chance(0.6);
  }

  /** Returns an object with generated fields, and with the given ones. */
  object(depth: number, hasOld: boolean, given: Readonly<Record<string, Shape>> = {}): Shape {
    const random = this.#random;
    const names = random.shuffle(fieldNames).slice(0, random.integer(1, depth + 2));
    const fields = [...names.map((name) => [name, this.#field(depth, hasOld)] as const), ...Object.entries(given)];
    const [first = '', second = first] = names;
    const alternatives = [{ required: [first] }, { required: [second], properties: { [first]: { enum: ['a', 1] } } }];
    const schema = {
      type: 'object',
      properties: Object.fromEntries(fields.map(([name, shape]) => [name, shape.schema])),
      ...choose(random, {
        required: [0.25, [first]],
        minProperties: [0.05, 1],
        maxProperties: [0.03, 3],
        [preserve]: [0.1, true],
        'x-kubernetes-map-type': [0.15, 'atomic', 'granular'],
        anyOf: [0.04, alternatives],
        oneOf: [0.04, alternatives],
        not: [0.02, { required: [first, second] }],
      }),
    };
    return this.#finished(schema, hasOld, (faults) => {
      const present = fields.filter(([name]) => random.chance(schema.required?.includes(name) ? 1 - faults : 0.7));
      const unknown = random.chance(schema[preserve] ? 0.4 : faults) ? [['other', random.pick(strayValues)]] : [];
      return Object.fromEntries([...present.map(([name, shape]) => [name, shape.value(faults)]), ...unknown]);
    });
  }

  scalar({ schema, good, bad }: Scalar, hasOld = true): Shape {
    const random = this.#random;
    const fallback = good.length > 0 && random.chance(0.15) ? { default: random.pick(good) } : {};
    return this.#finished({ ...schema, ...fallback }, hasOld, (faults) =>
      random.pick(good.length === 0 || (bad.length > 0 && random.chance(3 * faults)) ? bad : good),
    );
  }

  #field(depth: number, hasOld: boolean): Shape {
    const { schema, value } = this.#any(depth, hasOld);
    if (!this.#random.chance(0.12)) return { schema, value };
    return {
      schema: { ...schema, nullable: true },
      value: (faults) => (this.#random.chance(0.3) ? null : value(faults)),
    };
  }

  #any(depth: number, hasOld: boolean): Shape {
    const random = this.#random;
    const scalar = (): Shape => this.scalar(random.pick(random.chance(0.65) ? plainScalars : otherScalars), hasOld);
    if (depth === 0 || random.chance(0.4)) return scalar();
    return random.pick([
      () => this.object(depth - 1, hasOld),
      () => this.object(depth - 1, hasOld),
      () =>
        this.#list(
          this.#field(depth - 1, false),
          hasOld,
          choose(random, { 'x-kubernetes-list-type': [0.3, 'atomic'] }),
        ),
      () => this.#list(this.scalar(random.pick(plainScalars), false), hasOld, { 'x-kubernetes-list-type': 'set' }),
      () => this.#keyedList(depth, hasOld),
      () => this.#keyedList(depth, hasOld),
      () => this.#map(this.#field(depth - 1, hasOld), hasOld),
      () => (random.chance(0.6) ? this.#embedded() : this.#untypedMap()),
    ])();
  }

  #list(item: Shape, hasOld: boolean, more: Tree): Shape {
    const random = this.#random;
    const schema = {
      type: 'array',
      items: item.schema,
      maxItems: 3,
      ...choose(random, { minItems: [0.1, 1] }),
      ...more,
    };
    return this.#finished(schema, hasOld, (faults) =>
      Array.from({ length: random.chance(faults) ? 4 : random.pick([0, 1, 1, 2, 2]) }, () => item.value(faults)),
    );
  }

  #keyedList(depth: number, hasOld: boolean): Shape {
    const random = this.#random;
    const name = { schema: { type: 'string', maxLength: 8 }, value: () => random.pick(['x', 'y', 'z', 'w']) };
    const port = { schema: { type: 'integer', default: 80 }, value: () => random.pick([80, 443]) };
    const keys = random.chance(0.3) ? { name, port } : { name };
    const { schema, value } = this.object(depth - 1, hasOld, keys);
    const item: Shape = {
      schema: { ...schema, default: undefined, required: ['name', ...(schema.required ?? [])] },
      value: (faults) => (random.chance(faults) ? value(faults) : { name: name.value(), ...asObject(value(faults)) }),
    };
    return this.#list(item, hasOld, {
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': Object.keys(keys),
    });
  }

  #map(entry: Shape, hasOld: boolean): Shape {
    const random = this.#random;
    const more = choose(random, { 'x-kubernetes-map-type': [0.2, 'atomic'], minProperties: [0.1, 1] });
    return this.#finished(
      { type: 'object', additionalProperties: entry.schema, maxProperties: 2, ...more },
      hasOld,
      (faults) => Object.fromEntries(mapKeys.filter(() => random.chance(0.4)).map((key) => [key, entry.value(faults)])),
    );
  }

  #untypedMap(): Shape {
    const random = this.#random;
    const schema = {
      type: 'object',
      ...random.pick([{}, { additionalProperties: true }, { additionalProperties: false }, { [preserve]: true }]),
    };
    return { schema, value: () => (random.chance(0.3) ? {} : { [random.pick(mapKeys)]: random.pick(strayValues) }) };
  }

  #embedded(): Shape {
    const random = this.#random;
    const spec = this.object(0, false);
    const content = random.chance(0.5) ? { [preserve]: true } : { properties: { spec: spec.schema } };
    const wrong = (faults: number): Tree =>
      choose(random, {
        apiVersion: [faults, undefined, '', 'a/b/c', 1],
        kind: [faults, undefined, '', 'a b', true],
        metadata: [
          2 * faults,
          null,
          'x',
          { name: 'a/b' },
          { other: 1 },
          { labels: { a: 1 } },
          { labels: { 'a b': 'c' } },
          { namespace: 'A' },
        ],
      });
    return {
      schema: { type: 'object', 'x-kubernetes-embedded-resource': true, ...content },
      value: (faults) => ({
        apiVersion: 'v1',
        kind: 'Part',
        ...choose(random, {
          metadata: [0.7, {}, { name: 'a' }, { name: 'A', labels: { a: 'b' } }, { finalizers: ['a.b/c'] }],
        }),
        spec: spec.value(faults),
        ...wrong(faults),
      }),
    };
  }

  /** Adds rules or a default to the schema, and values of other types to the generator. */
  #finished(schema: Tree, hasOld: boolean, value: Shape['value']): Shape {
    const random = this.#random;
    const isFree = this.#hasRules && schema.default === undefined && random.chance(0.25);
    const rules = isFree ? generateRules(random, schema, hasOld) : [];
    const mayBeEmpty =
      /^(object|array)$/.test(schema.type) && !/required|min[IP]|validations/.test(JSON.stringify(schema));
    const fallback = mayBeEmpty && random.chance(0.2) ? { default: schema.type === 'array' ? [] : {} } : {};
    return {
      schema: { ...schema, ...(rules.length > 0 ? { 'x-kubernetes-validations': rules } : fallback) },
      value: (faults) => (random.chance(faults / 2) ? random.pick(strayValues) : value(faults)),
    };
  }
}

function asObject(value: Tree): Tree {
  return isBranch(value) && !Array.isArray(value) ? value : {};
}

/** Returns a former version of a schema, which lacks some restrictions and defaults. */
export function loosened(random: Random, schema: Tree): Tree {
  const { properties, items, additionalProperties } = schema;
  const isKey = (name: string): boolean => name === 'name' || name === 'port';
  const isDropped = (keyword: string): boolean =>
    (restrictions.test(keyword) || keyword === 'default' || (keyword === 'required' && !properties?.name)) &&
    random.chance(0.7);
  const fields = Object.entries(properties ?? {}).map(([name, inner]) => [
    name,
    isKey(name) ? inner : loosened(random, inner),
  ]);
  return {
    ...Object.fromEntries(Object.entries(schema).filter(([keyword]) => !isDropped(keyword))),
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && { items: loosened(random, items) }),
    ...(isBranch(additionalProperties) && { additionalProperties: loosened(random, additionalProperties) }),
  };
}
