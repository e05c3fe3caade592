/** Creates what an operator needs in a new cluster before it starts. */

import { must } from '../../../base/assert.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { type AnyObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { errorText } from '../../reports/core/format.ts';
import type { Operator } from '../core/process/installation.ts';
import { OperatorContainer } from './pod/container.ts';
import type { RunContext } from './run-context.ts';

export interface Installed {
  /** The token of the operator's ServiceAccount, or that of the administrator. */
  readonly token: string;
  /** One for each replica. Empty if the manifests have no workload. */
  readonly containers: readonly OperatorContainer[];
}

/** Rejects with ClusterOptionsError if the cluster refuses an object. */
export async function install(context: RunContext): Promise<Installed> {
  const { setup, cluster, warnings } = context;
  const { prepare, installation } = setup;
  const { definitions, objects, operator, namespace } = installation;
  await applyAll(cluster, definitions, namespace);
  if (typeof prepare === 'function') await prepare(cluster);
  else await applyAll(cluster, prepare, setup.namespace);
  const foreign = await withoutDefinition(cluster, objects);
  for (const { kind, apiVersion } of foreign)
    if (!apiVersion.startsWith('cert-manager.io/')) warnings.add(`${kind} has no CRD, so its objects are skipped`);
  const known = objects.filter((object) => !foreign.includes(object));
  await applyAll(
    cluster,
    known.filter((object) => !('webhooks' in object)),
    namespace,
  );
  const installed =
    operator === null ? { token: cluster.access.token, containers: [] } : await createPods(context, operator);
  // Webhooks come last, because nobody answers them yet.
  await applyAll(
    cluster,
    known.filter((object) => 'webhooks' in object),
    namespace,
  );
  return installed;
}

async function applyAll(cluster: Cluster, objects: readonly AnyObject[], namespace: string): Promise<void> {
  for (const object of objects) {
    const reference = `${object.kind.toLowerCase()}/${nameOf(object)}`;
    const isDefinition = object.kind === 'CustomResourceDefinition';
    const apply = (): Promise<unknown> => cluster.api.apply(object, { namespace });
    // Many CRDs are too large for the annotation in which `apply` keeps a copy.
    await (isDefinition ? cluster.api.create(object).catch(apply) : apply()).catch((error: unknown) => {
      throw new ClusterOptionsError(`${reference} cannot be applied: ${errorText(error)}`);
    });
    if (isDefinition) await cluster.waitFor(reference, 'Established');
  }
}

/** Resolves with the objects for add-ons that the cluster lacks, such as a ServiceMonitor. */
async function withoutDefinition(cluster: Cluster, objects: readonly AnyObject[]): Promise<readonly AnyObject[]> {
  const custom = objects.filter(({ apiVersion }) => apiVersion.includes('.') && !apiVersion.includes('.k8s.io/'));
  if (custom.length === 0) return [];
  const names = (await cluster.api.list('customresourcedefinitions')).map(({ metadata }) => String(metadata.name));
  return custom.filter(({ apiVersion }) => !names.some((name) => name.endsWith(`.${apiVersion.split('/')[0]}`)));
}

/** Creates a pod for each replica, because some operators read their own. */
async function createPods(
  { setup, cluster, history }: RunContext,
  { workload, container }: Operator,
): Promise<Installed> {
  const { namespace } = setup.installation;
  const { metadata, spec } = workload.spec.template;
  const token = await accountToken(cluster, namespace, spec.serviceAccountName || spec.serviceAccount || 'default');
  const containers: OperatorContainer[] = [];
  for (let number = 1; number <= setup.replicas; number += 1) {
    const name = `${nameOf(workload).slice(0, 50)}-replica-${number}`;
    const pod = await cluster.api.create<Pod>({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...metadata, name, namespace },
      spec,
    });
    const own = pod.spec.containers.find((each) => each.name === container);
    containers.push(new OperatorContainer(pod, must(own, 'the pod has the containers of its template'), history));
  }
  return { token, containers };
}

async function accountToken({ api }: Cluster, namespace: string, name: string): Promise<string> {
  if (name === 'default') await api.apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name, namespace } });
  const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds: 86_400 } };
  const accounts = { group: '', version: 'v1', resource: 'serviceaccounts', isNamespaced: true };
  const request = buildRequest('create', accounts, { namespace }, { name, subresource: 'token', body });
  const { status } = await api.request(request).catch((error: unknown) => {
    throw new ClusterOptionsError(`the operator cannot run as its ServiceAccount in ${namespace}: ${errorText(error)}`);
  });
  return (status as { readonly token: string }).token;
}
