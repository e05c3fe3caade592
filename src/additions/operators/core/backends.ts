/**
 * Finds the backends in an operator's manifests: the workloads that API servers call for admission webhooks, conversion
 * webhooks and aggregated APIs. A test needs a running program for each one that is called.
 */

import { type AnyObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { CustomResourceDefinition } from '../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import type {
  WebhookClientConfig,
  WebhookConfiguration,
} from '../../../kubernetes/kinds/webhookconfiguration/types.ts';

export interface Backend {
  /** Such as `the webhook site.example.com`. */
  readonly caller: string;
  /** The host name of its Service. */
  readonly host: string;
  readonly targetPort: string | number;
  /** The workloads that the Service selects. There is at least one. */
  readonly workloads: readonly Deployment[];
  /** The name of the APIService, if that is the caller. */
  readonly apiService: string | null;
}

type Client = WebhookClientConfig & { readonly insecureSkipTLSVerify?: boolean };

/** Returns the places in an object that name a server, each with its description. */
export function clientsOf(object: AnyObject): readonly (readonly [caller: string, client: Client])[] {
  if (object.kind === 'APIService') return [[`the APIService ${nameOf(object)}`, (object.spec ?? {}) as Client]];
  const conversion = (object as Partial<CustomResourceDefinition>).spec?.conversion?.webhook?.clientConfig;
  if (conversion !== undefined) return [[`the conversion webhook of ${nameOf(object)}`, conversion]];
  const { webhooks } = object as WebhookConfiguration;
  return (webhooks ?? []).map(({ name, clientConfig }) => [`the webhook ${name}`, clientConfig ?? {}]);
}

export function workloadsIn(objects: readonly AnyObject[]): readonly Deployment[] {
  return objects.filter(({ kind }) => kind === 'Deployment' || kind === 'StatefulSet') as Deployment[];
}

/** `home` is the namespace of objects that have none. */
export function selects({ metadata, spec }: Service, workload: Deployment, home: string): boolean {
  const labels = workload.spec?.template?.metadata?.labels ?? {};
  const selector = Object.entries(spec?.selector ?? {});
  const isNeighbour = (metadata.namespace || home) === (workload.metadata.namespace || home);
  return isNeighbour && selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
}

export function backendsOf(objects: readonly AnyObject[], home: string): readonly Backend[] {
  const services = objects.filter(({ kind, apiVersion }) => kind === 'Service' && apiVersion === 'v1') as Service[];
  return objects.flatMap((object) =>
    clientsOf(object).flatMap(([caller, client]): readonly Backend[] => {
      const { name, namespace, port = 443 } = client.service ?? {};
      const service = services.find((each) => nameOf(each) === name && (each.metadata.namespace || home) === namespace);
      const workloads = workloadsIn(objects).filter((workload) => service && selects(service, workload, home));
      const targetPort = service?.spec?.ports?.find((each) => each.port === port)?.targetPort ?? port;
      const apiService = object.kind === 'APIService' ? nameOf(object) : null;
      return workloads.length === 0
        ? []
        : [{ caller, host: `${name}.${namespace}.svc`, targetPort, workloads, apiService }];
    }),
  );
}

/** Whether a request for this API group, which failed with this status and text, has needed the backend. */
export function hasNeeded({ host, apiService }: Backend, group: string, status: number, text: string): boolean {
  if (apiService !== null) return status === 503 && apiService.replace(/^[^.]*\./, '') === group;
  return status >= 500 && text.includes(`//${host}:`);
}

/** Returns a line for each workload without a program, which says what to do. */
export function unservedLines(backends: readonly Backend[]): readonly string[] {
  const lines = new Map<string, string>();
  for (const { caller, workloads } of backends.toReversed())
    for (const workload of workloads.slice(0, 1)) {
      const name = nameOf(workload);
      const remedy = `pass --program '${name}=COMMAND' (\`programs\` in code), or remove ${caller} from the manifests`;
      lines.set(name, `${caller} needs the ${workload.kind} ${name}, which has no program; ${remedy}`);
    }
  return [...lines.values()];
}
