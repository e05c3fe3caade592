/** Builds CRDs with many fields. */

export function fields(count: number, schema: (index: number) => object): object {
  return Object.fromEntries(Array.from({ length: count }, (_, index) => [`field${index}`, schema(index)]));
}

export function definition(group: string, properties: object): never {
  const openAPIV3Schema = { type: 'object', properties: { spec: { type: 'object', properties } } };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `things.${group}` },
    spec: { group, scope: 'Namespaced', names: { plural: 'things', kind: 'Thing' }, versions },
  } as never;
}
