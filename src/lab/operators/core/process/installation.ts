/** Reads from the manifests of an operator what a cluster needs, so that an operator can take the place of its pod. */

import { encodeBase64 } from '../../../../base/base64.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { type AnyObject, nameOf } from '../../../../kubernetes/api/object-meta.ts';
import type { CustomResourceDefinition } from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { Deployment } from '../../../../kubernetes/kinds/deployment/strategy.ts';
import type {
  WebhookClientConfig,
  WebhookConfiguration,
} from '../../../../kubernetes/kinds/webhookconfiguration/types.ts';

export interface Installation {
  /** The operator's namespace. Objects without one go there. */
  readonly namespace: string;
  /** What other objects need: namespaces, CRDs and certificates. */
  readonly definitions: readonly AnyObject[];
  /** The other objects. The operator's workload has no replicas. */
  readonly objects: readonly AnyObject[];
  /** Null if the manifests have no workload. */
  readonly operator: Operator | null;
  /** The host names at which API servers call webhooks. */
  readonly hosts: readonly string[];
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
 * decides between several. Throws RangeError if that leaves none or several.
 */
export function installationOf(manifests: readonly AnyObject[], program: string, chosen?: string): Installation {
  const all = manifests.filter(({ metadata }) => metadata.annotations?.['helm.sh/hook']?.includes('install') ?? true);
  const operator = findOperator(all, program, chosen);
  const namespace = operator === null ? 'default' : homeOf(operator.workload, all);
  const namespaces = [...new Set([namespace, ...all.flatMap(({ metadata }) => metadata.namespace || [])])]
    .filter((name) => name !== 'default' && !all.some((each) => each.kind === 'Namespace' && nameOf(each) === name))
    .map((name): AnyObject => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  const isDefinition = ({ kind }: AnyObject): boolean => kind === 'Namespace' || kind === 'CustomResourceDefinition';
  const objects = all
    .filter((object) => !isDefinition(object))
    .map((object) =>
      object === operator?.workload ? { ...object, spec: { ...operator.workload.spec, replicas: 0 } } : object,
    );
  const hosts = all
    .flatMap(clientsOf)
    .flatMap(({ service }) => (service ? `${service.name}.${service.namespace}.svc` : []));
  const definitions = [...namespaces, ...all.filter(isDefinition)];
  return { namespace, definitions, objects, operator, hosts: [...new Set(hosts)] };
}

/**
 * Does the work of cert-manager or of a chart's Job: webhooks without a CA get one, and Secrets for certificates that
 * the manifests lack are added. An operator that makes its own certificate replaces these.
 */
export function withCertificate(installation: Installation, files: TlsFiles): Installation {
  const { definitions, objects, operator, hosts, namespace } = installation;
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
  const mounted = (operator?.workload.spec.template.spec.volumes ?? [])
    .flatMap((volume) => volume.secret?.secretName ?? [])
    .filter((name) => hosts.length > 0 && issued.length === 0 && !present.has(name))
    .map((name) => secret(name, namespace, allFiles));
  const trusting = (object: AnyObject): AnyObject => withAuthority(object, caBundle);
  return {
    ...installation,
    definitions: [...definitions.map(trusting), ...issued, ...mounted],
    objects: objects.map(trusting),
  };
}

function findOperator(objects: readonly AnyObject[], program: string, chosen: string | undefined): Operator | null {
  const workloads = objects.filter(({ kind }) => kind === 'Deployment' || kind === 'StatefulSet') as Deployment[];
  const candidates = workloads.flatMap((workload) =>
    (workload.spec?.template?.spec?.containers ?? []).map(({ name, command = [], image = '' }) => {
      const preferred = workload.spec.template.metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
      const isNamed = [name, command[0] ?? '', image].some((text) => baseName(text) === baseName(program));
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

function clientsOf(object: AnyObject): readonly WebhookClientConfig[] {
  const { webhooks } = object as WebhookConfiguration;
  const conversion = (object as Partial<CustomResourceDefinition>).spec?.conversion?.webhook;
  return [...(webhooks ?? []), conversion].flatMap((webhook) => webhook?.clientConfig ?? []);
}

function withAuthority(object: AnyObject, caBundle: string): AnyObject {
  // Older projects of kubebuilder have a line break in place of the CA.
  const untrusting = clientsOf(object).filter(
    (client) => client.service && ['', 'Cg=='].includes(client.caBundle ?? ''),
  );
  const trusting = (_key: string, value: WebhookClientConfig): unknown =>
    untrusting.includes(value) ? { ...value, caBundle } : value;
  return untrusting.length === 0 ? object : JSON.parse(JSON.stringify(object, trusting));
}
