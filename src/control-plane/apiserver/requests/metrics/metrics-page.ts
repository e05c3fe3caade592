/**
 * The text of `/metrics`. The metrics have the names, labels and buckets of kube-apiserver, so that its dashboards and
 * alerts can be used. Only `apiserver_cache_revision` and the labels of `apiserver_storage_objects` differ.
 */

import { labelText, metricText, type Sample } from '../../../../base/metric-text.ts';
import type { RequestEnvironment } from '../environment.ts';
import { bucketSeconds, type RequestLabels, type Series } from './series.ts';

export function metricsPage(environment: RequestEnvironment): string {
  const { cache, requestMetrics } = environment;
  const all = requestMetrics.all();
  const { reads, writes } = requestMetrics.inflight();
  const objects = storedObjects(environment);
  return [
    metricText('apiserver_cache_revision', 'gauge', 'Store revision up to which the cache is complete.', [
      { labels: '', value: cache.revision },
    ]),
    metricText('apiserver_storage_objects', 'gauge', 'Number of stored objects by resource.', objects),
    metricText('apiserver_resource_objects', 'gauge', 'Number of stored objects by resource.', objects),
    metricText(
      'apiserver_current_inflight_requests',
      'gauge',
      'Highest number of requests in progress at the same time in the last second, without watches and sessions.',
      [
        { labels: labelText({ request_kind: 'mutating' }), value: writes },
        { labels: labelText({ request_kind: 'readOnly' }), value: reads },
      ],
    ),
    metricText(
      'apiserver_longrunning_requests',
      'gauge',
      'Number of open watches, logs and sessions.',
      openRequests(all),
    ),
    metricText('apiserver_watch_events_total', 'counter', 'Number of events sent to clients of watches.', events(all)),
    metricText('apiserver_request_total', 'counter', 'Number of answered requests by status code.', totals(all)),
    metricText(
      'apiserver_request_duration_seconds',
      'histogram',
      'Time from the arrival of a request to its response in seconds. Watches and sessions count until their end.',
      all.flatMap(durations),
    ),
  ].join('');
}

function storedObjects({ cache, catalog }: RequestEnvironment): readonly Sample[] {
  return [...catalog.stored()].flatMap((stored) => {
    const { group, resource } = stored.info;
    const value = cache.count(stored);
    return value === 0 ? [] : [{ labels: labelText({ group, resource }), value }];
  });
}

function openRequests(all: readonly Series[]): readonly Sample[] {
  return all
    .filter(({ labels: { verb } }) => verb === 'WATCH' || verb === 'CONNECT')
    .map(({ labels, open }) => ({ labels: textOf(labels), value: open }));
}

/** The labels of events do not contain the scope, so one sample can be the sum of several series. */
function events(all: readonly Series[]): readonly Sample[] {
  const sums = new Map<string, number>();
  for (const { labels, events: count } of all) {
    if (count === 0) continue;
    const { group, resource, version } = labels;
    const text = labelText({ group, resource, version });
    sums.set(text, (sums.get(text) ?? 0) + count);
  }
  return [...sums].map(([labels, value]) => ({ labels, value }));
}

function totals(all: readonly Series[]): readonly Sample[] {
  return all.flatMap(({ labels, codes }) => {
    const text = textOf(labels, { dry_run: labels.dryRun });
    return [...codes].map(([code, value]) => ({ labels: `code="${code}",${text}`, value }));
  });
}

function durations({ labels, buckets, totalSeconds }: Series): readonly Sample[] {
  const text = textOf(labels, { dry_run: labels.dryRun });
  let count = 0;
  const cumulative = buckets.map((requests, index): Sample => {
    count += requests;
    return { suffix: '_bucket', labels: `${text},le="${bucketSeconds[index] ?? '+Inf'}"`, value: count };
  });
  if (count === 0) return [];
  return [
    ...cumulative,
    { suffix: '_sum', labels: text, value: totalSeconds },
    { suffix: '_count', labels: text, value: count },
  ];
}

function textOf(labels: RequestLabels, more: Readonly<Record<string, string>> = {}): string {
  const { component, group, resource, scope, subresource, verb, version } = labels;
  return labelText({ component, ...more, group, resource, scope, subresource, verb, version });
}
