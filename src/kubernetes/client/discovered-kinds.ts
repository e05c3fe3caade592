/**
 * Reads the custom kinds of a cluster from its aggregated discovery document. A kind appears there shortly after its
 * CustomResourceDefinition was created. Callers wait for that, so that the first object can follow at once.
 */
import { StatusError } from '../api/status.ts';
import { type CustomResourceDefinition, hasCondition } from '../kinds/customresourcedefinition/types.ts';
import { builtInRegistry, type KindRegistry, type ResourceInfo } from '../kinds/registry.ts';
import type { NonResourceRequest } from '../protocol/apiserver.ts';

/** How long a caller asks for a kind that is defined, but not served yet. */
export const servedTimeoutMs = 10_000;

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

/**
 * Returns whether `find` would succeed if the API servers served all kinds that are defined. Kinds whose names are
 * taken will not be served.
 */
export function isDefined<Argument>(
  find: (kinds: KindRegistry, argument: Argument) => unknown,
  argument: Argument,
  definitions: readonly CustomResourceDefinition[],
): boolean {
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
  try {
    find(builtInRegistry().with(infos), argument);
    return true;
  } catch (error: unknown) {
    if (error instanceof StatusError) return false;
    throw error;
  }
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
