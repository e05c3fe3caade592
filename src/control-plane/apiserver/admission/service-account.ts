/**
 * Sets the service account of new pods. Adds a volume with a token of the account, the root certificate of the cluster
 * and the name of the namespace. Models kubernetes plugin/pkg/admission/serviceaccount.
 */

import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { generateName } from '../../../kubernetes/api/names.ts';
import { namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import type { Container, Pod, PodSpec, VolumeMount } from '../../../kubernetes/kinds/pod/types.ts';
import type { Volume } from '../../../kubernetes/kinds/pod/volume-types.ts';
import type { ServiceAccount } from '../../../kubernetes/kinds/serviceaccount/types.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import { defaultAccountWaitMs } from '../objects/limits.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { refusedName } from './refused-name.ts';

const podResource = { group: '', resource: 'pods' };
const accountResource = { group: '', version: 'v1', resource: 'serviceaccounts' };
const defaultAccount = 'default';
const retryMs = 50;
const mirrorAnnotation = 'kubernetes.io/config.mirror';
const volumePrefix = 'kube-api-access-';
const mountPath = '/var/run/secrets/kubernetes.io/serviceaccount';
/** The lifetime of the token. The kubelet renews it long before it expires. */
const tokenSeconds = 3_607;
const fileMode = 0o644;

/** Completes a pod. Throws StatusError Forbidden if its service account does not exist. */
export function* admitServiceAccount(environment: AdmissionEnvironment, pod: Pod): Flow<void> {
  const spec = pod.spec as Mutable<PodSpec>;
  // Mirror pods of static pods have no account.
  if (pod.metadata.annotations?.[mirrorAnnotation] !== undefined) return;
  const name = spec.serviceAccountName || spec.serviceAccount || defaultAccount;
  spec.serviceAccountName = name;
  spec.serviceAccount = name;
  const namespace = namespaceOf(pod);
  const account = yield* findAccount(environment, namespace, name);
  if (account === undefined) {
    const cause = `error looking up service account ${namespace}/${name}: serviceaccount ${JSON.stringify(name)} not found`;
    throw forbidden(podResource, refusedName({ name: '', object: pod }), cause);
  }
  if (spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true) mountToken(environment, spec);
  const secrets = account.imagePullSecrets ?? [];
  if ((spec.imagePullSecrets ?? []).length === 0 && secrets.length > 0) spec.imagePullSecrets = secrets;
}

/**
 * Returns a service account. Waits for the account `default`, which a controller creates shortly after the namespace.
 */
export function* findAccount(
  environment: AdmissionEnvironment,
  namespace: string,
  name: string,
): Flow<ServiceAccount | undefined> {
  const untilMs = environment.stamp.monotonicMs + (name === defaultAccount ? defaultAccountWaitMs : 0);
  for (;;) {
    const found = yield* readThrough(environment, accountResource, namespace, name);
    if (found !== undefined) return found as ServiceAccount;
    if (environment.stamp.monotonicMs >= untilMs) return undefined;
    yield* sleep(retryMs);
  }
}

function mountToken(environment: AdmissionEnvironment, spec: Mutable<PodSpec>): void {
  const volumes = spec.volumes ?? [];
  const present = volumes.find(({ name }) => name.startsWith(volumePrefix))?.name;
  const name = present ?? generateName(volumePrefix, environment.random);
  const mount: VolumeMount = { name, readOnly: true, mountPath };
  const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? [])];
  const unmounted = containers.filter(
    ({ volumeMounts = [] }) => !volumeMounts.some((each) => each.mountPath === mountPath),
  );
  for (const container of unmounted as readonly Mutable<Container>[]) {
    container.volumeMounts = [...(container.volumeMounts ?? []), mount];
  }
  if (present === undefined && unmounted.length > 0) spec.volumes = [...volumes, tokenVolume(name)];
}

function tokenVolume(name: string): Volume {
  const namespaceField = { apiVersion: 'v1', fieldPath: 'metadata.namespace' };
  return {
    name,
    projected: {
      sources: [
        { serviceAccountToken: { expirationSeconds: tokenSeconds, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        { downwardAPI: { items: [{ path: 'namespace', fieldRef: namespaceField }] } },
      ],
      defaultMode: fileMode,
    },
  };
}
