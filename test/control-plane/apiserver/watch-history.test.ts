/** The length of the history from which a watch of an API server can start. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { selectionOf, selects } from '../../../src/control-plane/apiserver/objects/cache/selection.ts';
import { WatchCache } from '../../../src/control-plane/apiserver/objects/cache/watch-cache.ts';
import { Catalog } from '../../../src/control-plane/apiserver/objects/catalog/catalog.ts';
import {
  historyAgeMs,
  historyBytesMax,
  historyEventsMin,
} from '../../../src/control-plane/apiserver/objects/limits.ts';
import { parseFieldSelector } from '../../../src/kubernetes/api/selectors/field-selector.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';

const count = historyEventsMin + 100;
const text = 'x'.repeat(Math.ceil(historyBytesMax / historyEventsMin));

function eventOf(type: Event['type'], index: number, revision: number): Event {
  const object = { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name: `a${index}` }, data: { text } };
  const value = utf8(type === 'put' ? JSON.stringify(object) : '');
  const key = `/registry/configmaps/default/a${index}`;
  const keyValue = { key, value, createRevision: revision, modRevision: revision, version: 1, lease: 0 };
  return { type, keyValue, previous: null } as unknown as Event;
}

test('deletions count towards the history limit like creations', () => {
  const catalog = new Catalog(builtInRegistry());
  const cache = new WatchCache(catalog);
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'configmaps' });
  for (let index = 0; index < count; index += 1) cache.apply([eventOf('put', index, index + 1)], 0);
  for (let index = 0; index < count; index += 1) {
    cache.apply([eventOf('delete', index, count + index + 1)], 2 * historyAgeMs);
  }
  expect(cache.historySince(stored, count)).toBeUndefined();
  expect(cache.historySince(stored, 2 * count - historyEventsMin)).toHaveLength(historyEventsMin);
});

test('a cache that is filled in slices has its revision only when it has all objects', () => {
  const catalog = new Catalog(builtInRegistry());
  const cache = new WatchCache(catalog);
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'configmaps' });
  const keyValues = [1, 2, 3].map((index) => eventOf('put', index, index).keyValue);
  const seen = Array.from(cache.replaceInSlices(keyValues, 7), () => [cache.count(stored), cache.revision].join());
  expect(seen).toEqual(['1,0', '2,0', '3,0']);
  expect(cache.revision).toBe(7);
});

test('a kubelet gets its pods and their history without those of other nodes, while old events are dropped', () => {
  const random = new Random(1);
  const catalog = new Catalog(builtInRegistry());
  const cache = new WatchCache(catalog);
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'pods' });
  const selection = selectionOf('', '', { requirements: [] }, parseFieldSelector('spec.nodeName=a'));
  const isOwn = (entry) => entry !== null && selects(selection, entry);
  for (let revision = 1; revision <= 2 * historyEventsMin; revision += 1) {
    const name = `p${random.integer(0, 60)}`;
    const pod = { kind: 'Pod', metadata: { name }, spec: { nodeName: random.pick(['', 'a', 'b']) } };
    const keyValue = { key: `/registry/pods/default/${name}`, value: utf8(JSON.stringify(pod)), modRevision: revision };
    cache.apply([{ type: random.chance(0.8) ? 'put' : 'delete', keyValue }], revision * historyAgeMs);
    if (revision % 500 !== 0) continue;
    const listed = [];
    cache.scan(stored, selection, null, (entry) => listed.push(entry) > 0);
    expect(listed.map((entry) => entry.revision)).toEqual(
      cache
        .entriesOf(stored)
        .filter(isOwn)
        .map((entry) => entry.revision),
    );
    const since = Math.max(0, revision - historyEventsMin);
    const own = cache.historySince(stored, since).filter(({ entry, previous }) => isOwn(entry) || isOwn(previous));
    expect(own.length).toBeGreaterThan(100);
    expect(cache.historySince(stored, since, selection).map((event) => event.revision)).toEqual(
      own.map((event) => event.revision),
    );
  }
});
