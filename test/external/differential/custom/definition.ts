/** Generates a valid CustomResourceDefinition, and objects for it. */
import type { Random } from '../../../../src/base/random.ts';
import { choose } from '../built-in/options.ts';
import { edited, isBranch, namespace, type Tree } from '../request.ts';
import { renamed } from './conversion-webhook.ts';
import { loosened, type Shape, ShapeGenerator } from './shapes.ts';

export const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

const columnPaths = [
  '.spec.a',
  '.spec.b',
  '.spec.c.a',
  '.spec.d[0]',
  '.spec.a[*].name',
  '.spec.b[?(@.name=="x")].a',
  '.spec.replicas',
  '.spec.color',
  '.metadata.labels',
  '.status',
];

export class Definition {
  readonly name: string;
  readonly versions: readonly string[];
  readonly subresources: Tree;
  readonly #random: Random;
  readonly #spec: Tree;
  readonly #parts: Readonly<Record<'spec' | 'status', Shape>>;
  readonly #root: Tree;
  readonly #perVersion: Tree;

  constructor(random: Random, webhook: Tree) {
    const group = `${random.text(6, 'abcdefghijklmnopqrstuvwxyz')}.example.com`;
    const shapes = new ShapeGenerator(random);
    const replicas = shapes.scalar({ schema: { type: 'integer' }, good: [0, 1, 3], bad: [-1, 2 ** 31] });
    const color = shapes.scalar({ schema: { type: 'string', maxLength: 8 }, good: ['red', 'blue'], bad: [] });
    const scale = { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' };
    this.#random = random;
    this.name = `kites.${group}`;
    this.versions = random.chance(0.4) ? ['v1', 'v2'] : ['v1'];
    this.subresources = choose(random, {
      status: [0.6, {}],
      scale: [0.4, scale, { ...scale, labelSelectorPath: '.status.color' }],
    });
    this.#parts = {
      spec: shapes.object(2, true, { replicas, color }),
      status: shapes.object(1, true, { replicas, color }),
    };
    this.#spec = {
      group,
      scope: random.pick(['Namespaced', 'Cluster']),
      names: { plural: 'kites', kind: 'Kite' },
      ...(this.versions.length > 1 &&
      random.chance(0.5) &&
      !/validations|required/.test(JSON.stringify({ ...this.#parts.spec.schema, properties: 0 }))
        ? { conversion: webhook }
        : {}),
    };
    this.#root = choose(random, {
      required: [0.15, ['spec']],
      'x-kubernetes-preserve-unknown-fields': [0.08, true],
      'x-kubernetes-validations': [
        0.15,
        [{ rule: "self.metadata.name != 'b'" }],
        [{ rule: 'has(self.spec) && self.kind == oldSelf.kind' }],
      ],
    });
    const column = (name: string): Tree => ({
      name,
      type: random.pick(['string', 'string', 'integer', 'number', 'boolean']),
      jsonPath: random.pick(columnPaths),
      ...choose(random, { priority: [0.2, 1], format: [0.1, 'int32', 'password'], description: [0.2, 'A column.'] }),
    });
    this.#perVersion = {
      additionalPrinterColumns: ['One', 'Two', 'Three'].map(column),
      ...choose(random, { deprecated: [0.1, true] }),
    };
  }

  collection(version: string): string {
    const { group, scope } = this.#spec;
    return `/apis/${group}/${version}${scope === 'Cluster' ? '' : `/namespaces/${namespace}`}/kites`;
  }

  /** Returns the definition. A column has the name `edition`, so that clients can see which one is served. */
  manifest(edition: string, isLoose: boolean): Tree {
    const random = this.#random;
    const properties = { spec: this.#parts.spec.schema, status: this.#parts.status.schema };
    const strict = { type: 'object', properties, ...this.#root };
    const schema = isLoose ? loosened(random, strict) : strict;
    const storage = random.pick(this.versions);
    const versions = this.versions.map((name) => {
      const fields = this.#inVersion(schema.properties.spec.properties, name);
      return {
        name,
        served: true,
        storage: name === storage,
        schema: { openAPIV3Schema: edited(schema, [{ path: ['properties', 'spec', 'properties'], value: fields }]) },
        subresources: this.subresources,
        selectableFields: [
          { jsonPath: '.spec.replicas' },
          { jsonPath: 'color' in fields ? '.spec.color' : '.spec.paint' },
        ],
        ...this.#perVersion,
        additionalPrinterColumns: [
          ...this.#perVersion.additionalPrinterColumns,
          { name: edition, type: 'string', jsonPath: '.kind' },
        ],
      };
    });
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: this.name },
      spec: { ...this.#spec, versions },
    };
  }

  /** Returns a new object. `faults` is the probability that a part of it is wrong. */
  object(version: string, name: string, faults: number): Tree {
    const random = this.#random;
    const metadata = choose(random, {
      labels: [0.6, { app: 'web' }, { app: 'web', tier: 'a' }],
      finalizers: [0.1, ['example.com/keep'], ['keep']],
      other: [faults, 1],
    });
    const spec = this.#parts.spec.value(faults);
    return {
      apiVersion: `${this.#spec.group}/${version}`,
      kind: 'Kite',
      metadata: { name, ...metadata },
      ...(random.chance(0.95) ? { spec: isBranch(spec) ? this.#inVersion(spec, version) : spec } : {}),
      ...(random.chance(0.5) ? { status: this.#parts.status.value(faults) } : {}),
      ...choose(random, { other: [faults, 1, { a: 1 }] }),
    };
  }

  #inVersion(fields: Tree, version: string): Tree {
    return this.#spec.conversion === undefined ? fields : renamed(fields, version);
  }
}
