/** The backend of each request to an ingress, and the responses if there is none. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { backendRoutes } from '../../../src/node/network/ingress/backends.ts';
import { IngressExchanges } from '../../../src/node/network/ingress/exchanges.ts';
import { IngressRoutes } from '../../../src/node/network/ingress/routes.ts';
import { servedIngresses, statusChange } from '../../../src/node/network/ingress/served.ts';
import { RouteTable } from '../../../src/node/network/route-table.ts';

const ingress = (name, service, port = { number: 80 }, spec = {}) => ({
  metadata: { name, namespace: 'shop' },
  spec: {
    rules: [
      {
        host: `${name}.example`,
        http: { paths: [{ pathType: 'Prefix', backend: { service: { name: service, port } } }] },
      },
    ],
    ...spec,
  },
});

const state = {
  key: 'shop/web',
  service: { metadata: { name: 'web', namespace: 'shop' }, spec: { ports: [{ name: 'http', port: 80 }] } },
  slices: [
    {
      metadata: {},
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
      endpoints: [
        { addresses: ['127.64.0.2'], conditions: { ready: true } },
        { addresses: ['127.64.0.3'], conditions: { ready: true } },
        { addresses: ['127.64.0.4'], conditions: { ready: false } },
      ],
    },
  ],
};

function exchanges(...ingresses) {
  const table = new RouteTable(new Random(1));
  table.apply({ isWhole: true, set: backendRoutes(state), removed: [] });
  const missing = (key) => ({ key, service: null, slices: [] });
  return new IngressExchanges(new IngressRoutes(ingresses), table, (key) => (key === state.key ? state : missing(key)));
}

const requested = (exchange, host) => ({ type: 'requested', exchange, host, path: '/', client: '127.0.0.1' });

test('a request is sent to one ready pod after another, and then answered', () => {
  const all = exchanges(ingress('a', 'web', { name: 'http' }));
  const first = all.take(requested(1, 'a.example'), 0);
  const second = all.take({ type: 'unreached', exchange: 1, message: '' }, 0);
  expect([first.host, second.host].toSorted()).toEqual(['127.64.0.2', '127.64.0.3']);
  expect([first.type, first.port]).toEqual(['forward', 8080]);
  expect(all.take({ type: 'unreached', exchange: 1, message: '' }, 0)).toMatchObject({ type: 'answer', status: 503 });
});

test.each([
  ['b.example', 404, 'no Ingress has a rule for this host and path\n'],
  ['lost.example', 503, 'Service shop/gone has no port 80, or is not there\n'],
  ['port.example', 503, 'Service shop/web has no port 81, or is not there\n'],
])('%s is answered with %d', (host, status, text) => {
  const all = exchanges(ingress('lost', 'gone'), ingress('port', 'web', { number: 81 }));
  expect(all.take(requested(1, host), 0)).toEqual({ type: 'answer', exchange: 1, status, text });
});

test('ignores Ingresses of other controllers, and serves those with an undefined class', () => {
  const classes = [
    { metadata: { name: 'threemaster' }, spec: { controller: 'threemaster.dev/ingress' } },
    { metadata: { name: 'nginx' }, spec: { controller: 'k8s.io/ingress-nginx' } },
  ];
  const of = (name, ingressClassName) => ingress(name, 'web', undefined, { ingressClassName });
  const served = servedIngresses([of('a', 'threemaster'), of('b', 'nginx'), of('c', 'traefik'), of('d')], classes);
  expect(served.map(({ metadata }) => metadata.name)).toEqual(['a', 'c', 'd']);
});

test('the status of an Ingress is written once', () => {
  const ports = [{ port: 80, protocol: 'TCP' }];
  const change = statusChange(ingress('a', 'web'), '127.200.0.20', ports);
  expect(change).toEqual({ status: { loadBalancer: { ingress: [{ ip: '127.200.0.20', ports }] } } });
  expect(statusChange({ ...ingress('a', 'web'), ...change }, '127.200.0.20', ports)).toBeNull();
  const showing = (address) => ({ ...ingress('a', 'web'), status: { loadBalancer: { ingress: [address] } } });
  expect(statusChange(showing({ ip: '127.200.0.9' }), '127.200.0.20', ports)).toEqual(change);
  for (const other of [{ ip: '169.1.1.1' }, { hostname: 'lb.example' }]) {
    expect(statusChange(showing(other), '127.200.0.20', ports)).toBeNull();
  }
});
