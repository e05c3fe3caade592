/**
 * Reads the manifests that install an operator, and works out what the test cluster needs so that a local process can
 * run in place of the operator's pod. A companion is another workload for which the user gives a local program too,
 * such as a webhook server.
 */

import { encodeBase64 } from '../../../base/base64.ts';
import { utf8 } from '../../../base/bytes.ts';
import { type AnyObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { WebhookClientConfig } from '../../../kubernetes/kinds/webhookconfiguration/types.ts';
import { type Backend, backendsOf, clientsOf, workloadsIn } from './backends.ts';

export interface Installation {
  /** The operator's namespace. Objects without one go there. */
  readonly namespace: string;
  /** What other objects need: namespaces, CRDs and certificates. */
  readonly definitions: readonly AnyObject[];
  /** The other objects. Workloads with a program have no replicas. */
  readonly objects: readonly AnyObject[];
  /** Null if the manifests have no workload. */
  readonly operator: Operator | null;
  /** The other workloads that have a program, by the names that the user has given. */
  readonly companions: ReadonlyMap<string, Operator>;
  /** The host names at which API servers call webhooks and aggregated APIs. */
  readonly hosts: readonly string[];
  readonly backends: readonly Backend[];
  /** The backends for which the user has given no program. */
  readonly unserved: readonly Backend[];
}

export interface Operator {
  /** A Deployment, or a StatefulSet with the same fields. */
  readonly workload: Deployment;
  readonly container: string;
}

/** The files of a certificate as PEM. */
export type TlsFiles = Readonly<Record<'tls.crt' | 'tls.key' | 'ca.crt', string>>;

/**
 * `chosen` is the name of the operator's workload, or `WORKLOAD/CONTAINER`. Without it, the name of the operator
 * decides between several. `others` names the companions in the same way. Throws RangeError if a name leaves no
 * workload or several.
 */
export function installationOf(
  manifests: readonly AnyObject[],
  program: string,
  chosen?: string,
  others: readonly string[] = [],
): Installation {
  const all = manifests.filter(({ metadata }) => metadata.annotations?.['helm.sh/hook']?.includes('install') ?? true);
  const companions = new Map(others.map((name) => [name, findCompanion(all, name)]));
  const taken: AnyObject[] = Array.from(companions.values(), ({ workload }) => workload);
  const operator = findOperator(
    all.filter((object) => !taken.includes(object)),
    program,
    chosen,
  );
  if (new Set(taken).size < taken.length)
    throw new RangeError(`a workload can have only one program: ${others.join(', ')}`);
  if (operator !== null) taken.push(operator.workload);
  const namespace = operator === null ? 'default' : homeOf(operator.workload, all);
  const namespaces = [...new Set([namespace, ...all.flatMap(({ metadata }) => metadata.namespace || [])])]
    .filter((name) => name !== 'default' && !all.some((each) => each.kind === 'Namespace' && nameOf(each) === name))
    .map((name): AnyObject => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const isDefinition = ({ kind }: AnyObject): boolean => kind === 'Namespace' || kind === 'CustomResourceDefinition';
  const objects = all
    .filter((object) => !isDefinition(object))
    .map((object) =>
      taken.includes(object) ? { ...object, spec: { ...(object as Deployment).spec, replicas: 0 } } : object,
    );
  const hosts = all
    .flatMap(clientsOf)
    .flatMap(([, { service }]) => (service ? `${service.name}.${service.namespace}.svc` : []));
  const definitions = [...namespaces, ...all.filter(isDefinition)];
  const backends = backendsOf(all, namespace);
  const unserved = backends.filter(({ workloads }) => !workloads.some((each) => taken.includes(each)));
  return { namespace, definitions, objects, operator, companions, hosts: [...new Set(hosts)], backends, unserved };
}

/** Returns the workloads that have a program. The operator's comes first. */
export function workloadsWithProgram({ operator, companions }: Installation): readonly Operator[] {
  return [...(operator === null ? [] : [operator]), ...companions.values()];
}

/**
 * Does the work of cert-manager or of a chart's Job: webhooks without a CA get one, and Secrets for certificates that
 * the manifests lack are added. An operator that makes its own certificate replaces these.
 */
export function withCertificate(installation: Installation, files: TlsFiles): Installation {
  const { definitions, objects, hosts, namespace } = installation;
  const caBundle = encodeBase64(utf8(files['ca.crt']));
  const secret = (name: string, home: string, stringData: object): AnyObject =>
    ({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: home }, stringData }) as AnyObject;
  const issued = objects
    .filter(({ kind, apiVersion }) => kind === 'Certificate' && apiVersion.startsWith('cert-manager.io/'))
    .map(({ spec, metadata }) =>
      secret((spec as { secretName: string }).secretName, metadata.namespace ?? namespace, files),
    );
  const present = new Set(objects.filter(({ kind }) => kind === 'Secret').map(nameOf));
  // kube-webhook-certgen has other names for the files.
  const allFiles = { cert: files['tls.crt'], key: files['tls.key'], ca: files['ca.crt'], ...files };
  const mounted = workloadsWithProgram(installation).flatMap(({ workload: { metadata, spec } }) =>
    (spec.template.spec.volumes ?? [])
      .flatMap((volume) => volume.secret?.secretName ?? [])
      .filter((name) => hosts.length > 0 && issued.length === 0 && !present.has(name))
      .map((name) => secret(name, metadata.namespace || namespace, allFiles)),
  );
  const trusting = (object: AnyObject): AnyObject => withAuthority(object, caBundle);
  return {
    ...installation,
    definitions: [...definitions.map(trusting), ...issued, ...mounted],
    objects: objects.map(trusting),
  };
}

function findCompanion(objects: readonly AnyObject[], name: string): Operator {
  const [wanted, container = ''] = name.split('/');
  const workloads = workloadsIn(objects);
  const hasContainer = ({ spec }: Deployment): boolean =>
    spec.template.spec.containers.some((each) => container === '' || each.name === container);
  const workload = workloads.find((each) => nameOf(each) === wanted && hasContainer(each));
  const found = workload && findOperator([workload], '', name);
  if (found) return found;
  const names = workloads.map(nameOf).join(', ') || 'none';
  throw new RangeError(`a program was given for ${name}, which is not in the manifests; their workloads are: ${names}`);
}

function findOperator(objects: readonly AnyObject[], program: string, chosen: string | undefined): Operator | null {
  const workloads = workloadsIn(objects);
  const candidates = workloads.flatMap((workload) =>
    (workload.spec?.template?.spec?.containers ?? []).map(({ name, command = [], image = '' }) => {
      const preferred = workload.spec.template.metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
      const isNamed =
        program !== '' && [name, command[0] ?? '', image].some((text) => baseName(text) === baseName(program));
      const score = (isNamed ? 2 : 0) + (name === preferred || /manager|operator|controller/.test(name) ? 1 : 0);
      return { workload, container: name, path: `${nameOf(workload)}/${name}`, score };
    }),
  );
  if (candidates.length === 0 && chosen === undefined) return null;
  const [best, ...others] = candidates
    .filter(({ path }) => chosen === undefined || `${path}/`.startsWith(`${chosen}/`))
    .toSorted((one, other) => other.score - one.score);
  if (best !== undefined && others.every(({ score, workload }) => score < best.score || workload === best.workload))
    return { workload: best.workload, container: best.container };
  const problem = best === undefined ? `no workload ${chosen}` : 'several workloads that could be the operator';
  const names = candidates.map(({ path }) => path).join(', ') || 'there is none';
  throw new RangeError(`the manifests have ${problem}; name one with --deployment: ${names}`);
}

/** Returns `manager` for `./bin/manager.exe` and for `example.com/manager:1.0`. */
function baseName(path: string): string {
  return path.replace(/^.*[/\\]/, '').replace(/[.:@].*/, '');
}

/** `helm template` often names the namespace only in the subjects of bindings. */
function homeOf({ metadata, spec }: Deployment, objects: readonly AnyObject[]): string {
  type Binding = { readonly subjects?: readonly { readonly name?: string; readonly namespace?: string }[] };
  const subjects = objects.flatMap((object) => (object as Binding).subjects ?? []);
  const account = subjects.find(({ name, namespace }) => namespace && name === spec.template.spec.serviceAccountName);
  return metadata.namespace || account?.namespace || 'default';
}

function withAuthority(object: AnyObject, caBundle: string): AnyObject {
  // Older projects of kubebuilder have a line break in place of the CA.
  const untrusting = clientsOf(object)
    .map(([, client]) => client)
    .filter(
      (client) => client.service && !client.insecureSkipTLSVerify && ['', 'Cg=='].includes(client.caBundle ?? ''),
    );
  const trusting = (_key: string, value: WebhookClientConfig): unknown =>
    untrusting.includes(value) ? { ...value, caBundle } : value;
  return untrusting.length === 0 ? object : JSON.parse(JSON.stringify(object, trusting));
}
