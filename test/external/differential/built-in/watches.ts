/** Generates the watches at the end of a case. The first one reads all changes that the case has made. */
import type { Random } from '../../../../src/base/random.ts';
import { type Case, patchTypes, type Request, type Tree } from '../request.ts';
import { acceptHeader, choose } from './options.ts';

/** A watch ends when it shows this annotation. The timeout is for cases in which the object cannot get it. */
const mark = 'example.com/last';
const timeoutSeconds = '5';

/** Returns requests that mark `object` in `collection`, and watch until they see the mark. */
export function watches(random: Random, collection: string, object: Tree): Case {
  const { name } = object.metadata;
  const path = `${collection}/${name}`;
  const metadata = { labels: { app: 'web', tier: null, other: null }, annotations: { [mark]: 'true' } };
  const watch = (query: Tree, isLast = hasMark): Request => {
    const selection = {
      labelSelector: random.pick(['app', 'app', 'app=web', 'app,tier notin (a,b)', 'app in (web),!tier']),
      ...choose(random, { fieldSelector: [0.3, `metadata.name=${name}`, 'metadata.name!=b'] }),
    };
    const options = { timeoutSeconds, ...selection, ...choose(random, { allowWatchBookmarks: [0.3, 'true'] }) };
    const oldPath = random.pick([collection, path]).replace(/\/v\d\w*\//, '$&watch/');
    const target = random.chance(0.1)
      ? { path: oldPath, query: { ...options, ...query } }
      : { path: collection, query: { watch: random.pick(['true', 'true', '1']), ...options, ...query } };
    return { method: 'GET', ...target, headers: random.chance(0.4) ? choose(random, acceptHeader) : {}, isLast };
  };
  const initial = { sendInitialEvents: 'true', resourceVersionMatch: 'NotOlderThan', allowWatchBookmarks: 'true' };
  const further = random.pick([
    () => watch(choose(random, { resourceVersion: [0.5, '0', ''] })),
    () => ({ ...watch({ ...initial, ...choose(random, { resourceVersion: [0.5, '0'] }) }, isInitialEnd), headers: {} }),
    () => watch(random.pick(wrongOptions)),
  ]);
  return [
    { method: 'POST', path: collection, body: object },
    { method: 'PATCH', path, headers: { 'Content-Type': patchTypes.merge }, body: { metadata }, isNeeded: true },
    watch({ resourceVersion: '$firstVersion' }),
    further(),
  ];
}

const wrongOptions: readonly Tree[] = [
  { resourceVersion: 'x' },
  { resourceVersion: '-1' },
  { resourceVersionMatch: 'NotOlderThan' },
  { resourceVersionMatch: 'Exact', resourceVersion: '$resourceVersion' },
  { sendInitialEvents: 'true' },
  { sendInitialEvents: 'false' },
  { sendInitialEvents: 'true', resourceVersionMatch: 'Exact' },
  { sendInitialEvents: 'true', resourceVersionMatch: 'NotOlderThan', continue: 'x' },
  { continue: 'x' },
  { limit: '1' },
  { limit: 'x' },
  { timeoutSeconds: 'x' },
  { labelSelector: 'app=(' },
  { fieldSelector: 'other=a' },
  { fieldSelector: 'metadata.name' },
  { includeObject: 'Other' },
];

function hasMark({ object }: Tree): boolean {
  return (object?.rows?.[0]?.object ?? object)?.metadata?.annotations?.[mark] !== undefined;
}

/** Returns whether an event is the bookmark after the initial events. Other bookmarks come when a server likes. */
export function isInitialEnd({ object }: Tree): boolean {
  return object?.metadata?.annotations?.['k8s.io/initial-events-end'] === 'true';
}
