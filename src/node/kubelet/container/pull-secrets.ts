/**
 * Finds the credentials for an image's registry in the pull secrets of a pod. Those of the pod's service account are in
 * the pod's spec too: admission adds them.
 * Models kubernetes pkg/credentialprovider/secrets and pkg/kubelet getPullSecretsForPod.
 */

import { decodeBase64 } from '../../../base/base64.ts';
import { namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Secret } from '../../../kubernetes/kinds/secret/strategy.ts';
import type { Credential } from '../../images/content.ts';
import { credentialsFor, type RegistryEntry, registryEntries } from '../../images/docker-credentials.ts';
import { parseObject } from '../../images/json-object.ts';
import { parseReference, withRegistry } from '../../images/reference.ts';
import type { ObjectSource } from '../context/object-cache.ts';

export type PullSecrets =
  /** It is not known yet whether a secret exists. */
  | { readonly type: 'waiting' }
  /** `missing`: names of secrets that do not exist; the image is pulled without them. */
  | { readonly type: 'found'; readonly credentials: readonly Credential[]; readonly missing: readonly string[] };

/** Returns the credentials for the registry of an image, the most specific first. */
export function pullSecretsOf(pod: Pod, image: string, objects: ObjectSource): PullSecrets {
  const names = (pod.spec.imagePullSecrets ?? []).flatMap(({ name = '' }) => (name === '' ? [] : [name]));
  const found: Secret[] = [];
  const missing: string[] = [];
  for (const name of names) {
    const secret = objects.find<Secret>('secrets', namespaceOf(pod), name);
    if (secret === undefined) return { type: 'waiting' };
    if (secret === null) missing.push(name);
    else found.push(secret);
  }
  const reference = parseReference(withRegistry(image));
  const credentials = reference === null ? [] : credentialsFor(reference, found.flatMap(entriesOf));
  return { type: 'found', credentials, missing };
}

function entriesOf({ type, data = {} }: Secret): readonly RegistryEntry[] {
  const text = data[type === 'kubernetes.io/dockercfg' ? '.dockercfg' : '.dockerconfigjson'];
  const json = text === undefined ? null : parseObject(decodeBase64(text));
  return registryEntries(type === 'kubernetes.io/dockercfg' ? json : json?.['auths']);
}
