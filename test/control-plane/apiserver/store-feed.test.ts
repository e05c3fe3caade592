/** The feed of the watch cache: how it converts the store's watch. */
import { expect, test } from 'vitest';
import type { MonotonicMs, WallMs } from '../../../src/base/brand.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { admitFaultPlan } from '../../../src/cluster/faults/core/plan-objects/admission.ts';
import { makeEnvironment } from '../../../src/control-plane/apiserver/background/make-environment.ts';
import { StoreFeed } from '../../../src/control-plane/apiserver/objects/cache/store-feed.ts';
import type { ApiServerSettings } from '../../../src/control-plane/apiserver/objects/settings.ts';
import { Exchanges } from '../../../src/runtime/actor/exchanges.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';
import { noLease, type Revision } from '../../../src/store/mvcc/key-value.ts';

const settings: ApiServerSettings = {
  replicas: ['master-0/store', 'master-1/store'],
  tokens: [],
  address: '',
  tolerationSeconds: 1,
  tokenKey: { id: '', privateKey: '', x: '', y: '' },
  rootCertificate: '',
};

function created(name: string, revision: number): Event {
  const keyValue = {
    key: `/registry/configmaps/default/${name}`,
    value: utf8(`{"metadata":{"name":"${name}","namespace":"default"}}`),
    createRevision: revision as Revision,
    modRevision: revision as Revision,
    version: 1,
    lease: noLease,
  };
  return { type: 'put', keyValue, previous: null };
}

test('a fragmented revision is published once complete, and restarts after a replica switch', () => {
  const stamp = { monotonicMs: 0 as MonotonicMs, wallMs: 0 as WallMs };
  const environment = makeEnvironment(settings, new Random(1), stamp, admitFaultPlan);
  const { cache, catalog } = environment;
  cache.replace([], 4);
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'configmaps' });
  const feed = new StoreFeed(environment, new Exchanges());
  const reader = { item: () => [], ended: () => [] };
  const shown = (): string =>
    `${cache
      .entriesOf(stored)
      .map(({ name }) => name)
      .join()} at ${cache.revision}`;
  const take = (events: Event[], through: number, fragment: boolean): void => {
    feed.take({ type: 'events', events, throughRevision: through as Revision, fragment });
  };
  feed.follow(reader);
  take([created('a', 5), created('b', 6)], 5, true);
  expect(shown()).toBe('a at 5');
  take([created('c', 6)], 5, true);
  expect(shown()).toBe('a at 5');
  feed.follow(reader);
  take([created('b', 6), created('c', 6)], 5, true);
  expect(shown()).toBe('a at 5');
  take([created('d', 6), created('e', 7)], 7, false);
  expect(shown()).toBe('a,b,c,d,e at 7');
});
