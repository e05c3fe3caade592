/**
 * Servers of agnhost for other components: external metrics for autoscalers, and a receiver for audit events. Models
 * test/images/agnhost.
 */
import type { AsyncCall } from '../async-tool.ts';
import { bodyOf, type Handler, respond, serve, serveUntilEnd } from '../http-serving.ts';
import { selfSigned } from '../self-signed.ts';
import { command, refuse, route } from './command.ts';
import { int, text } from './flags.ts';
import { goJson, parseInteger } from './go.ts';

interface Metric {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  value: number;
  fails: boolean;
}

const group = 'external.metrics.k8s.io';
const version = `${group}/v1beta1`;

export const externalMetrics = command({
  summary: 'Serves metrics for autoscalers, as it is told them',
  flags: {
    port: int(6_443, 'Port for HTTPS'),
    'service-name': text('external-metrics-server', 'Its service'),
    'service-namespace': text('default', 'The namespace of that'),
  },
  async run(call, { port }) {
    const server = await serve(call.container, port, handlerOf(), selfSigned(call.container));
    return serveUntilEnd(call, [server]);
  },
});

/** Parses labels such as `a=1,b=2`. */
function labelsOf(given: string | null): Readonly<Record<string, string>> {
  const pairs = (given ?? '').split(',').map((pair) => pair.split('='));
  return Object.fromEntries(pairs.flatMap(([name = '', value]) => (value === undefined ? [] : [[name, value]])));
}

function handlerOf(): Handler {
  const metrics: Metric[] = [
    { name: 'queue_messages_ready', labels: {}, value: 100, fails: false },
    { name: 'http_requests_total', labels: {}, value: 500, fails: false },
  ];
  const same = (metric: Metric, name: string, labels: Metric['labels']): boolean =>
    metric.name === name && goJson(metric.labels) === goJson(labels);
  const change =
    (isNew: boolean): Handler =>
    (_request, { pathname, searchParams }, response) => {
      const name = pathname.split('/')[2] ?? '';
      const labels = labelsOf(searchParams.get('labels'));
      const given = searchParams.get('value');
      const fails = searchParams.get('fail') === 'true';
      if (name === '') return refuse(response, 400, 'metric name required');
      const isFail = pathname.startsWith('/fail/');
      const value = parseInteger(given ?? '');
      if (!isFail && value === null)
        return refuse(response, 400, given === null ? 'value param required' : 'value param must be an integer');
      if (isFail && !/^(true|false)$/.test(searchParams.get('fail') ?? ''))
        return refuse(response, 400, 'fail param should be true or false');
      const found = metrics.find((metric) => same(metric, name, labels));
      if (found === undefined && !isNew) return refuse(response, 404, `metric ${name} not found`);
      if (found === undefined) metrics.push({ name, labels, value: value ?? 0, fails });
      else [found.value, found.fails] = [value ?? found.value, isFail || isNew ? fails : found.fails];
      return respond(
        response,
        isNew ? 201 : 200,
        goJson({ status: isNew ? 'created' : 'success', metric: name, labels }),
        'application/json',
      );
    };
  const well: Handler = (_request, _url, response) => respond(response, 200, 'ok');
  const read: Handler = (_request, { pathname, searchParams }, response) => {
    const [, , , , kind, , name = ''] = pathname.split('/');
    if (kind !== 'namespaces') return respond(response, 200, goJson(discovery(pathname)), 'application/json');
    const labels = Object.entries(labelsOf(searchParams.get('labelSelector')));
    const found = metrics.filter(
      (metric) => metric.name === name && labels.every(([key, value]) => metric.labels[key] === value),
    );
    if (found.length === 0) return refuse(response, 404, `no metric name called ${name}`);
    if (found.some(({ fails }) => fails)) return refuse(response, 500, `metric ${name} is configured to fail`);
    const timestamp = new Date().toISOString().replace(/\.\d+/, '');
    const items = found.map((metric) => ({
      metricName: metric.name,
      metricLabels: metric.labels,
      timestamp,
      value: String(metric.value),
    }));
    return respond(
      response,
      200,
      goJson({ kind: 'ExternalMetricValueList', apiVersion: version, metadata: {}, items }),
      'application/json',
    );
  };
  return route({
    [`/apis/${group}`]: read,
    [`/apis/${group}/`]: read,
    '/healthz': well,
    '/readyz': well,
    '/create/': change(true),
    '/set/': change(false),
    '/fail/': change(false),
  });
}

function discovery(pathname: string): object {
  const own = { groupVersion: version, version: 'v1beta1' };
  if (!pathname.includes('v1beta1'))
    return { kind: 'APIGroup', apiVersion: 'v1', name: group, versions: [own], preferredVersion: own };
  const resource = { name: '*', singularName: '', namespaced: true, kind: 'ExternalMetricValueList', verbs: ['get'] };
  return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: version, resources: [resource] };
}

export const auditProxy = command({
  summary: 'Prints the audit events that it is sent',
  flags: {},
  async run(call: AsyncCall, _flags, log) {
    const server = await serve(call.container, 8_080, async (request, _url, response) => {
      const body = (await bodyOf(request)).toString('utf8');
      try {
        const { kind, apiVersion, items } = JSON.parse(body) as {
          readonly kind?: string;
          readonly apiVersion?: string;
          readonly items?: readonly object[];
        };
        if (kind !== 'EventList' || items === undefined) throw new Error('no EventList');
        for (const item of items)
          await call.stdout.write(`${JSON.stringify({ kind: 'Event', apiVersion, ...item })}\n`);
        response.writeHead(200).end();
      } catch (error) {
        log.print(`failed decoding buf: ${(error as Error).message}`);
        response.writeHead(500).end();
      }
    });
    return serveUntilEnd(call, [server]);
  },
});
