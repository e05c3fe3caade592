/**
 * Translates object keys between the layout of Threemaster's store and the one that kube-apiserver uses in etcd. For
 * example, `/registry/nodes/node-1` here is `/registry/minions/node-1` there, and
 * `/registry/apps/deployments/default/web` is `/registry/deployments/default/web`.
 */
import { builtInRegistry } from '../../../../kubernetes/kinds/registry.ts';
import { kubernetesPrefix, storagePrefix } from './storage-prefix.ts';

type Translate = (key: string) => string;

/** Events of this group are stored as those of the core group. */
const shownElsewhere = 'events.k8s.io';

/** Returns a function that translates a Threemaster key to kube-apiserver's. Keys of custom resources stay the same. */
export function kubernetesKeys(): Translate {
  return translated(pairs());
}

/** Returns a function that translates a key of kube-apiserver to Threemaster's. */
export function ownKeys(): Translate {
  return translated(pairs().map(([own, kubernetes]) => [kubernetes, own]));
}

/** Returns the key prefixes of each built-in resource as a pair: Threemaster's, then kube-apiserver's. */
function pairs(): (readonly [string, string])[] {
  const stored = builtInRegistry({ includesUnstable: true }).resources.filter(({ group }) => group !== shownElsewhere);
  return stored.map((info) => [storagePrefix(info), kubernetesPrefix(info)]);
}

function translated(prefixes: readonly (readonly [string, string])[]): Translate {
  const known = new Map(prefixes);
  return (key) => {
    const group = key.indexOf('/', 1) + 1;
    const resource = key.indexOf('/', group) + 1;
    const ends = [key.indexOf('/', resource) + 1, resource];
    const found = ends.map((end) => key.slice(0, end)).find((prefix) => known.has(prefix));
    return found === undefined ? key : `${known.get(found)}${key.slice(found.length)}`;
  };
}
