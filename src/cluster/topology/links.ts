/**
 * Says which threads of a cluster get a direct message channel (a link) between them, by the kind of each thread. The
 * `Launcher` asks this when it starts a thread.
 */

/** Kinds of threads that combine several others. */
const kindsOf: Readonly<Record<string, readonly string[]>> = {
  master: ['store', 'api', 'control'],
  masters: ['store', 'api', 'control', 'balancer'],
  'serving-master': ['store', 'api', 'control', 'etcd'],
  'etcd-master': ['store', 'api', 'control'],
  'etcd-store': ['store'],
};

/**
 * Kinds of threads that are linked with each other; `main` is the thread of user code. The fabric itself links the
 * threads of spawned actors with each other.
 */
const linkedKinds: readonly (readonly [string, string])[] = [
  ['store', 'store'],
  ['store', 'api'],
  ['store', 'control'],
  ['control', 'control'],
  ['api', 'api'],
  ['api', 'control'],
  ['api', 'node'],
  ['api', 'balancer'],
  ['balancer', 'node'],
  ['etcd', 'store'],
  ['spawned', 'store'],
  ['spawned', 'api'],
  ['main', 'spawned'],
  ['main', 'store'],
  ['main', 'api'],
  ['main', 'control'],
  ['main', 'node'],
  ['main', 'balancer'],
  ['main', 'registry'],
  ['main', 'etcd'],
];

export function areLinked(left: string, right: string): boolean {
  const lefts = kindsOf[left] ?? [left];
  const others = kindsOf[right] ?? [right];
  const isPair = (one: string, other: string): boolean =>
    (lefts.includes(one) && others.includes(other)) || (lefts.includes(other) && others.includes(one));
  return linkedKinds.some(([one, other]) => isPair(one, other));
}
