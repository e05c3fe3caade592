/** The resources and schemas of the real server, so that the generated objects do not depend on our own tables. */
import type { Tree, TreePath } from '../request.ts';
import type { Server } from '../server.ts';

export interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** Such as `/apis/apps/v1`. */
  readonly root: string;
  readonly isNamespaced: boolean;
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
  readonly schema: Tree;
}

export interface RealApi {
  readonly resources: readonly Resource[];
  /** By the API version and the kind, such as `policy/v1 Eviction`. */
  readonly schemas: ReadonlyMap<string, Tree>;
}

export async function readApi(real: Server): Promise<RealApi> {
  const get = async (path: string): Promise<Tree> => (await real.send({ method: 'GET', path })).body;
  const { groups } = await get('/apis');
  const roots: string[] = groups.flatMap((group: Tree) =>
    group.versions.map((one: Tree) => `/apis/${one.groupVersion}`),
  );
  const resources: Resource[] = [];
  const schemas = new Map<string, Tree>();
  for (const root of ['/api/v1', ...roots]) {
    const named = (await get(`/openapi/v3${root}`)).components.schemas;
    resolveReferences(named, named);
    for (const schema of Object.values<Tree>(named)) {
      for (const { group, version, kind } of schema['x-kubernetes-group-version-kind'] ?? []) {
        schemas.set(`${group === '' ? '' : `${group}/`}${version} ${kind}`, schema);
      }
    }
    const { groupVersion: apiVersion, resources: listed } = await get(root);
    for (const { name, kind, namespaced, verbs } of listed.filter((one: Tree) => !one.name.includes('/'))) {
      const subresources = listed.flatMap((one: Tree) => one.name.match(`^${name}/(.+)`)?.[1] ?? []);
      const schema = schemas.get(`${apiVersion} ${kind}`);
      resources.push({ apiVersion, kind, name, root, isNamespaced: namespaced, verbs, subresources, schema });
    }
  }
  return { resources, schemas };
}

/** Gives each reference its schema as `target`, and the name of that schema as `typeName`. */
function resolveReferences(tree: Tree, named: Tree): void {
  if (typeof tree !== 'object' || tree === null) return;
  for (const value of Object.values(tree)) resolveReferences(value, named);
  const reference = tree.allOf?.[0]?.$ref ?? tree.$ref;
  if (typeof reference !== 'string') return;
  const name = reference.split('/').at(-1) as string;
  named[name].typeName = name.split('.').at(-1);
  Object.defineProperty(tree, 'target', { value: named[name] });
}

export function resolved(schema: Tree): Tree {
  return schema?.target ?? schema;
}

export function schemaAt(schema: Tree, path: TreePath): Tree {
  return path.reduce((outer: Tree, key) => {
    const inner = typeof key === 'number' ? outer?.items : (outer?.properties?.[key] ?? outer?.additionalProperties);
    return resolved(inner);
  }, resolved(schema));
}
