/**
 * The metrics of requests at `/metrics`: their names, labels and values, compared with the text of kube-apiserver 1.36.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { configMap, Harness, pod, resourceRequest } from './harness.ts';

const maps = 'core/v1/default/configmaps';

/** Returns the lines of `/metrics` that contain all these texts, without the requests of the cluster itself. */
function lines(harness: Harness, ...texts: readonly string[]): readonly string[] {
  const all: string[] = harness.path('/metrics').body.text.split('\n');
  return all.filter((line) => !line.startsWith('#') && texts.every((text) => line.includes(text)));
}

function labels(verb: string, scope: string, { dryRun = '', subresource = '' } = {}): string {
  const middle = `group="",resource="configmaps",scope="${scope}",subresource="${subresource}"`;
  return `component="apiserver",dry_run="${dryRun}",${middle},verb="${verb}",version="v1"`;
}

test('requests are counted by their labels and their status code', () => {
  const harness = new Harness();
  harness.create(maps, configMap('a'));
  harness.create(maps, configMap('b'));
  harness.create(maps, configMap('a'));
  harness.create(maps, configMap('c'), { parameters: { dryRun: 'All' } });
  harness.create(maps, configMap('c'), { parameters: { dryRun: 'Some' } });
  harness.get(`${maps}/a`);
  harness.get(`${maps}/missing`);
  harness.get(`${maps}/a`, { credentials: { type: 'component', user: 'ann', groups: [] } });
  harness.list(maps);
  harness.list('core/v1/-/configmaps');
  harness.update(`${maps}/a`, configMap('a', { key: 'value' }));
  harness.patch(`${maps}/a`, 'merge', { data: {} });
  const applied = { apiVersion: 'v1', kind: 'ConfigMap', ...configMap('a') };
  harness.patch(`${maps}/a`, 'apply', applied, { parameters: { fieldManager: 'test', force: 'true' } });
  harness.delete(`${maps}/a`);
  harness.call(resourceRequest('deletecollection', maps));
  expect(lines(harness, 'apiserver_request_total', '"configmaps"')).toEqual([
    `apiserver_request_total{code="201",${labels('POST', 'resource')}} 2`,
    `apiserver_request_total{code="409",${labels('POST', 'resource')}} 1`,
    `apiserver_request_total{code="201",${labels('POST', 'resource', { dryRun: 'All' })}} 1`,
    `apiserver_request_total{code="422",${labels('POST', 'resource', { dryRun: 'invalid' })}} 1`,
    `apiserver_request_total{code="200",${labels('GET', 'resource')}} 1`,
    `apiserver_request_total{code="404",${labels('GET', 'resource')}} 1`,
    `apiserver_request_total{code="403",${labels('GET', 'resource')}} 1`,
    `apiserver_request_total{code="200",${labels('LIST', 'namespace')}} 1`,
    `apiserver_request_total{code="200",${labels('LIST', 'cluster')}} 1`,
    `apiserver_request_total{code="200",${labels('PUT', 'resource')}} 1`,
    `apiserver_request_total{code="200",${labels('PATCH', 'resource')}} 1`,
    `apiserver_request_total{code="200",${labels('APPLY', 'resource')}} 1`,
    `apiserver_request_total{code="200",${labels('DELETE', 'resource')}} 1`,
    `apiserver_request_total{code="200",${labels('DELETE', 'namespace')}} 1`,
  ]);
});

test('the buckets of the duration are cumulative', () => {
  const harness = new Harness();
  harness.create(maps, configMap('a'));
  const watch = harness.watch(maps, { timeoutSeconds: '7' });
  harness.settle(8_000);
  expect(watch.endReason).toBe('completed');
  harness.watch(maps, { timeoutSeconds: '1' });
  harness.settle(2_000);
  const found = lines(harness, 'apiserver_request_duration_seconds', 'verb="WATCH"', '"configmaps"');
  expect(found.map((line) => line.replace(labels('WATCH', 'namespace'), '…'))).toEqual([
    ...['0.005', '0.025', '0.05', '0.1', '0.2', '0.4', '0.6', '0.8', '1'].map((le) => bucket(le, 0)),
    ...['1.25', '1.5', '2', '3', '4', '5', '6'].map((le) => bucket(le, 1)),
    ...['8', '10', '15', '20', '30', '45', '60', '+Inf'].map((le) => bucket(le, 2)),
    expect.stringMatching(/^apiserver_request_duration_seconds_sum\{…\} 8\.\d+$/),
    'apiserver_request_duration_seconds_count{…} 2',
  ]);
});

function bucket(le: string, count: number): string {
  return `apiserver_request_duration_seconds_bucket{…,le="${le}"} ${count}`;
}

test('a watch is open until its client closes it, and its events are counted', () => {
  const harness = new Harness();
  const names = 'group="",resource="configmaps"';
  const open = (count: number): string =>
    `apiserver_longrunning_requests{component="apiserver",${names},scope="namespace",subresource="",verb="WATCH",version="v1"} ${count}`;
  harness.watch(maps);
  const id = harness.lastId;
  harness.watch(maps);
  harness.create(maps, configMap('a'));
  harness.settle();
  expect(lines(harness, 'longrunning', names)).toEqual([open(2)]);
  expect(lines(harness, 'apiserver_request_total', names, 'WATCH')).toEqual([]);
  harness.close(id);
  harness.create(maps, configMap('b'));
  harness.settle();
  expect(lines(harness, 'longrunning', names)).toEqual([open(1)]);
  expect(lines(harness, 'apiserver_request_total', names, 'WATCH')).toEqual([
    `apiserver_request_total{code="200",${labels('WATCH', 'namespace')}} 1`,
  ]);
  expect(lines(harness, 'watch_events', names)).toEqual([`apiserver_watch_events_total{${names},version="v1"} 3`]);
});

test('logs are counted as connections, with the response of the kubelet', () => {
  const counted = (status: number): readonly string[] => {
    const harness = new Harness({ logs: [{ bytes: utf8('text'), status }] });
    harness.create('core/v1/default/pods', pod('web', { nodeName: 'node-0' }));
    harness.open(resourceRequest('get', 'core/v1/default/pods/web/log'));
    return lines(harness, 'CONNECT', 'subresource="log"').filter((line) => !line.includes('duration'));
  };
  const names = 'group="",resource="pods",scope="resource",subresource="log",verb="CONNECT",version="v1"';
  expect(counted(200)).toEqual([
    `apiserver_longrunning_requests{component="apiserver",${names}} 0`,
    `apiserver_request_total{code="200",component="apiserver",dry_run="",${names}} 1`,
  ]);
  expect(counted(400)).toContain(`apiserver_request_total{code="400",component="apiserver",dry_run="",${names}} 1`);
});

test('names that are not served create no series', () => {
  const harness = new Harness();
  const count = (): number => lines(harness, 'apiserver_request_total').length;
  harness.path('/healthz');
  const before = count();
  expect(harness.get('core/v1/default/unknown/a').status).toBe(404);
  expect(harness.get('example.com/v1/default/unknown/a').status).toBe(404);
  expect(harness.get(`${maps}/a/unknown`).status).toBe(404);
  expect(harness.path('/unknown').status).toBe(404);
  expect(harness.path('/constructor').status).toBe(404);
  expect(count()).toBe(before);
  expect(lines(harness, 'subresource="/healthz"', '_total')).toEqual([
    'apiserver_request_total{code="200",component="",dry_run="",group="",resource="",scope="",subresource="/healthz",verb="GET",version=""} 1',
  ]);
});

test('the series of a custom resource end with its definition', () => {
  const harness = new Harness();
  const definitions = 'apiextensions.k8s.io/v1/-/customresourcedefinitions';
  const define = (plural: string): void => {
    const schema = { openAPIV3Schema: { type: 'object' } };
    harness.create(definitions, {
      metadata: { name: `${plural}.example.com` },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural, singular: plural, kind: plural, listKind: `${plural}List` },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    });
    harness.settle(1_000);
  };
  define('cars');
  harness.list('example.com/v1/default/cars');
  expect(lines(harness, 'apiserver_request_total', '"cars"')).toHaveLength(1);
  harness.delete(`${definitions}/cars.example.com`);
  harness.settle(1_000);
  define('ships');
  harness.list('example.com/v1/default/ships');
  expect(lines(harness, 'apiserver_request_total', '"cars"')).toEqual([]);
  expect(lines(harness, 'apiserver_request_total', '"ships"')).toHaveLength(1);
});

test('requests in progress are reported with their highest number in the last second', () => {
  const harness = new Harness();
  harness.settle(2_000 - (harness.universe.nowMs % 1_000));
  const ids = [1, 2, 3].map((number) =>
    harness.begin(resourceRequest('create', maps, { body: configMap(`${number}`) })),
  );
  for (const id of ids) harness.finish(id);
  const writes = (): readonly string[] => lines(harness, 'current_inflight', 'mutating');
  harness.settle(1_000);
  expect(writes()).toEqual(['apiserver_current_inflight_requests{request_kind="mutating"} 3']);
  harness.settle(2_000);
  expect(writes()).toEqual(['apiserver_current_inflight_requests{request_kind="mutating"} 0']);
});
