/** Reads the custom kinds of a cluster from its aggregated discovery document, or from their definitions. */
import { type CustomResourceDefinition, hasCondition } from '../kinds/customresourcedefinition/types.ts';
import { builtInRegistry, type KindRegistry, type ResourceInfo } from '../kinds/registry.ts';
import type { NonResourceRequest } from '../protocol/apiserver.ts';

interface DiscoveredResource {
  readonly resource: string;
  readonly responseKind: { readonly kind: string };
  readonly scope: string;
  readonly singularResource: string;
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
  readonly verbs: ResourceInfo['verbs'];
}

interface DiscoveredGroup {
  readonly metadata: { readonly name: string };
  readonly versions: readonly { readonly version: string; readonly resources: readonly DiscoveredResource[] }[];
}

export interface DiscoveryDocument {
  readonly items?: readonly DiscoveredGroup[];
}

/** The request for the discovery document. */
export const discoveryRequest: NonResourceRequest = {
  type: 'nonResource',
  path: '/apis',
  parameters: {},
  accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList',
  credentials: { type: 'component', user: 'kubernetes-admin', groups: ['system:masters'] },
};

/** Returns the built-in kinds and the additional kinds of the document. */
export function discoveredKinds({ items }: DiscoveryDocument): KindRegistry {
  const builtIn = builtInRegistry();
  const others = (items ?? []).flatMap(({ metadata: { name: group }, versions }) =>
    versions.flatMap(({ version, resources }) => resources.map((each) => infoOf(group, version, each))),
  );
  return builtIn.with(others.filter((info) => builtIn.resource(info) === undefined));
}

/** Returns the kinds that API servers will serve. Those whose names are taken are not among them. */
export function definedKinds(definitions: readonly CustomResourceDefinition[]): KindRegistry {
  const infos = definitions
    .filter((each) => !hasCondition(each, 'Terminating') && !isRefused(each))
    .flatMap(({ spec: { group, versions, names, scope } }) =>
      versions
        .filter(({ served }) => served)
        .map(({ name }) =>
          infoOf(group, name, {
            ...names,
            resource: names.plural,
            responseKind: names,
            singularResource: names.singular ?? names.kind.toLowerCase(),
            scope,
            verbs: [],
          }),
        ),
    );
  return builtInRegistry().with(infos);
}

function isRefused({ status }: CustomResourceDefinition): boolean {
  return status?.conditions?.some((each) => each.type === 'NamesAccepted' && each.status === 'False') ?? false;
}

function infoOf(group: string, version: string, found: DiscoveredResource): ResourceInfo {
  return {
    group,
    version,
    resource: found.resource,
    kind: found.responseKind.kind,
    isNamespaced: found.scope === 'Namespaced',
    singular: found.singularResource,
    shortNames: found.shortNames ?? [],
    categories: found.categories ?? [],
    verbs: found.verbs,
    subresources: [],
  };
}
