/**
 * Decides which keys a store gets when it is restored from an etcd snapshot. A file that `etcdctl` has saved from
 * Threemaster's masters has their keys unchanged. A file from another etcd has the keys and values of kube-apiserver
 * below a prefix, which must be translated, and can have any other keys outside of it.
 */
import { binaryText } from '../../base/bytes.ts';
import { kubernetesKeys, ownKeys } from '../../control-plane/apiserver/objects/storage/kubernetes-keys.ts';
import { registryPrefix } from '../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { readStoredValue } from '../../kubernetes/kinds/decoding/foreign-value.ts';
import { builtInSchemas } from '../../kubernetes/kinds/decoding/schema.ts';
import { defaultEtcdPrefix, KeySpace } from '../../store/etcd/client/key-space.ts';
import { ownerKey, readOwner } from '../../store/etcd/client/suitability.ts';
import type { KeyValue } from '../../store/mvcc/key-value.ts';
import { isElectionOfMasters } from '../topology/names.ts';

export interface RestoredKeys {
  readonly keyValues: readonly KeyValue[];
  /** The id of the cluster that owns the prefix, or null. */
  readonly clusterId: string | null;
  readonly leftOut: readonly { readonly key: string; readonly reason: string }[];
}

/** Every cluster has this key below its prefix. */
const clusterMark = '/namespaces/kube-system';
/** The first bytes of the values that kube-apiserver encrypts or stores as protobuf. */
const kubernetesMagic = 'k8s';

/** Returns null if the prefix must be a mistake. A file without any cluster can be restored with the default one. */
export function restoredKeys(saved: readonly KeyValue[], prefix: string): RestoredKeys | null {
  const space = new KeySpace(prefix);
  const isDefault = prefix === defaultEtcdPrefix;
  const isPrefixUsed = saved.some(({ key }) => space.inside(key) !== null);
  if (!isPrefixUsed && (!isDefault || saved.some(({ key }) => key.endsWith(clusterMark)))) return null;
  const owner = saved.find(({ key }) => key === space.outside(ownerKey));
  const { keyValues, leftOut } =
    isDefault && owner === undefined && hasOwnLayout(saved)
      ? { keyValues: saved, leftOut: [] }
      : translate(
          saved.filter((keyValue) => keyValue !== owner),
          space,
        );
  const clusterId = owner === undefined ? null : (readOwner(owner.value)?.clusterId ?? null);
  return { keyValues: keyValues.filter(({ key }) => !isElectionOfMasters(key)), clusterId, leftOut };
}

/**
 * Returns whether the snapshot has Threemaster's own key layout: some object has a key that kube-apiserver would not
 * use.
 */
function hasOwnLayout(saved: readonly KeyValue[]): boolean {
  const toOwn = ownKeys();
  const toKubernetes = kubernetesKeys();
  return saved.some(({ key }) => toOwn(key) === key && toKubernetes(key) !== key);
}

function translate(saved: readonly KeyValue[], space: KeySpace): Omit<RestoredKeys, 'clusterId'> {
  const toOwn = ownKeys();
  const kept = new Map<string, KeyValue>();
  const leftOut: { key: string; reason: string }[] = [];
  const isInside = ({ key }: KeyValue): boolean => space.inside(key) !== null;
  for (const keyValue of [...saved.filter(isInside), ...saved.filter((one) => !isInside(one))]) {
    const key = toOwn(space.inside(keyValue.key) ?? keyValue.key);
    const isObject = key.startsWith(registryPrefix);
    const value = isObject ? readObject(keyValue.value) : keyValue.value;
    if (isObject && !isInside(keyValue)) leftOut.push({ key: keyValue.key, reason: 'belongs to another cluster' });
    else if (kept.has(key)) leftOut.push({ key: keyValue.key, reason: 'has the name of a key of the cluster' });
    else if (value === null) leftOut.push({ key: keyValue.key, reason: 'cannot be read' });
    else kept.set(key, { ...keyValue, key, value });
  }
  return { keyValues: [...kept.values()], leftOut };
}

/** Returns null for an object that is encrypted, or of an unknown kind. A value that is no object stays as it is. */
function readObject(value: Uint8Array): Uint8Array | null {
  const isOfKubernetes = binaryText(value.subarray(0, kubernetesMagic.length)) === kubernetesMagic;
  return readStoredValue(value, builtInSchemas) ?? (isOfKubernetes ? null : value);
}
