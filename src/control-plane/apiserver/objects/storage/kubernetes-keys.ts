/** Translates the keys of objects from the store of the masters to those of kube-apiserver. */
import { builtInRegistry } from '../../../../kubernetes/kinds/registry.ts';
import { kubernetesPrefix, storagePrefix } from './storage-prefix.ts';

type Translate = (key: string) => string;

/** Events of this group are stored as those of the core group. */
const shownElsewhere = 'events.k8s.io';

/** Returns a function that translates a key of the store. Keys of custom resources are the same in both. */
export function kubernetesKeys(): Translate {
  return translated(pairs());
}

/** Returns a function that translates a key of kube-apiserver. */
export function ownKeys(): Translate {
  return translated(pairs().map(([own, kubernetes]) => [kubernetes, own]));
}

/** Returns the prefixes of each built-in resource: the own one, and that of Kubernetes. */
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
