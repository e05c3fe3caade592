/**
 * Prepares the new cluster of an operator run: applies the operator's manifests and the user's `prepare`, and creates a
 * Pod object and a token for each local process that will run in place of a pod.
 */

import { must } from '../../../base/assert.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { type AnyObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { errorText } from '../../../lab/reports/core/format.ts';
import type { Operator } from '../core/installation.ts';
import type { ScenarioCommand } from '../program-options.ts';
import { OperatorContainer } from './pod/container.ts';
import { type RunContext, throwIfEnded, untilReturned } from './run-context.ts';

/**
 * A local process that runs in place of a pod: a replica of the operator, or a companion such as its webhook server.
 */
export interface Member {
  /** The number of a replica, from 1. A companion has 0. */
  readonly number: number;
  /** Its name in a report. */
  readonly title: string;
  readonly program: ScenarioCommand;
  /** The token of its ServiceAccount, or that of the administrator. */
  readonly token: string;
  readonly namespace: string;
  /** Both are null if the manifests have no workload for it. */
  readonly workload: Deployment | null;
  readonly container: OperatorContainer | null;
}

/** Rejects with ClusterOptionsError if the cluster refuses an object. */
export async function install(context: RunContext): Promise<readonly Member[]> {
  const { setup, cluster, warnings } = context;
  const { prepare, installation } = setup;
  const { definitions, objects, namespace } = installation;
  await applyAll(context, definitions, namespace);
  if (typeof prepare === 'function') await untilReturned(context, () => prepare(cluster));
  else await applyAll(context, prepare, setup.namespace);
  const foreign = await withoutDefinition(cluster, objects);
  for (const { kind, apiVersion } of foreign)
    if (!apiVersion.startsWith('cert-manager.io/')) warnings.add(`${kind} has no CRD, so its objects are skipped`);
  const known = objects.filter((object) => !foreign.includes(object));
  await applyAll(
    context,
    known.filter((object) => !('webhooks' in object)),
    namespace,
  );
  const members = await createMembers(context);
  // Webhooks come last, because nobody responds to them yet.
  await applyAll(
    context,
    known.filter((object) => 'webhooks' in object),
    namespace,
  );
  return members;
}

async function applyAll(context: RunContext, objects: readonly AnyObject[], namespace: string): Promise<void> {
  const { cluster } = context;
  for (const object of objects) {
    throwIfEnded(context);
    await cluster.api.apply(object, { namespace }).catch((cause: Error) => {
      throw new ClusterOptionsError(cause.message, { cause });
    });
    if (object.kind === 'CustomResourceDefinition')
      await cluster.waitFor(`customresourcedefinition/${nameOf(object)}`, 'Established');
  }
}

/** Resolves with the objects for add-ons that the cluster lacks, such as a ServiceMonitor. */
async function withoutDefinition(cluster: Cluster, objects: readonly AnyObject[]): Promise<readonly AnyObject[]> {
  const custom = objects.filter(({ apiVersion }) => apiVersion.includes('.') && !apiVersion.includes('.k8s.io/'));
  if (custom.length === 0) return [];
  const names = (await cluster.api.list('customresourcedefinitions')).map(({ metadata }) => String(metadata.name));
  return custom.filter(({ apiVersion }) => !names.some((name) => name.endsWith(`.${apiVersion.split('/')[0]}`)));
}

async function createMembers(context: RunContext): Promise<readonly Member[]> {
  const { program, programs, replicas, installation } = context.setup;
  const members: Member[] = [];
  for (let number = 1; number <= replicas; number += 1) {
    const title = replicas === 1 ? 'the operator' : `replica ${number}`;
    members.push({ number, title, program, ...(await createPod(context, installation.operator, number)) });
  }
  for (const [name, companion] of installation.companions) {
    const own = must(programs[name], 'a companion has a program');
    members.push({
      number: 0,
      title: `the program for ${name}`,
      program: own,
      ...(await createPod(context, companion, 1)),
    });
  }
  return members;
}

/** The pod exists because some operators read their own. */
async function createPod(
  { setup, cluster, history }: RunContext,
  operator: Operator | null,
  number: number,
): Promise<Omit<Member, 'number' | 'title' | 'program'>> {
  const namespace = operator?.workload.metadata.namespace || setup.installation.namespace;
  if (operator === null) return { token: cluster.access.token, namespace, workload: null, container: null };
  const { workload, container } = operator;
  const { metadata, spec } = workload.spec.template;
  const token = await accountToken(cluster, namespace, spec.serviceAccountName || spec.serviceAccount || 'default');
  const name = `${nameOf(workload).slice(0, 50)}-replica-${number}`;
  const pod = await cluster.api.create<Pod>({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name, namespace },
    spec,
  });
  const own = must(
    pod.spec.containers.find((each) => each.name === container),
    'the pod has the containers of its template',
  );
  return { token, namespace, workload, container: new OperatorContainer(pod, own, history) };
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
