/** The answers for all names of the cluster. The expected ones are those of CoreDNS, sorted, in the format of `dig`. */
import { expect, test } from 'vitest';
import type { NameRecord } from '../../../../src/kubernetes/ports/name-server-port.ts';
import { ask, directoryOf, service, slice } from './directory-builder.ts';

const directory = directoryOf({
  services: [
    service('shop/web', { clusterIP: '10.96.1.1', clusterIPs: ['10.96.1.1'] }),
    service('shop/two', {
      clusterIP: '10.96.1.2',
      ports: [
        { name: 'http', port: 80, protocol: 'TCP' },
        { name: 'dns', port: 53, protocol: 'UDP' },
      ],
    }),
    service('shop/db', { clusterIP: 'None' }),
    service('shop/six', { clusterIP: 'None', ports: [] }),
    service('shop/empty', { clusterIP: 'None' }),
    service('shop/out', { type: 'ExternalName', externalName: 'example.org.' }),
    service('shop/near', { type: 'ExternalName', externalName: 'web.shop.svc.cluster.local' }),
    service('shop/gone', { type: 'ExternalName', externalName: 'nothing.shop.svc.cluster.local' }),
    service('shop/circle', { type: 'ExternalName', externalName: 'circle.shop.svc.cluster.local' }),
    service('shop/number', { type: 'ExternalName', externalName: '10.1.2.3' }),
  ],
  slices: [
    slice('shop/web', [{ addresses: ['10.244.0.9'] }]),
    slice('shop/db', [
      { addresses: ['10.244.0.2'], hostname: 'db-0' },
      { addresses: ['10.244.0.3'], hostname: 'db-1', conditions: { ready: false } },
    ]),
    slice('shop/db', [{ addresses: ['10.244.0.4'], conditions: { ready: true } }]),
    slice('shop/six', [{ addresses: ['fd00::4'] }], { addressType: 'IPv6', ports: [] }),
    slice('shop/empty', [{ addresses: ['10.244.0.5'], conditions: { ready: false } }]),
  ],
});

function textOf(record: NameRecord): string {
  const { name, type, data } = record;
  return `${name} ${type} ${typeof data === 'string' ? data : Object.values(data).join(' ')}`;
}

/** Returns the code and the records; `+` marks additional ones. */
function told(text: string): readonly string[] {
  const [name = '', type = 'A'] = text.split(' ');
  const verdict = ask(directory, { name, type });
  if (verdict.type === 'forward') {
    const where = verdict.isLocal ? 'hosts' : 'outside';
    return [...verdict.before.map(textOf), `${where} ${verdict.question.name} ${verdict.question.type}`];
  }
  const { code, answers, additionals, authorities } = verdict.answer;
  const end = authorities.map(({ type: each, ttl }) => `${each} ${ttl}`);
  return [code, ...answers.map(textOf).sort(), ...additionals.map((each) => `+ ${textOf(each)}`).sort(), ...end];
}

const absent = ['NXDOMAIN', 'SOA 5'];
const empty = ['NOERROR', 'SOA 5'];

test.each<[string, string, readonly string[]]>([
  ['a Service', 'web.shop.svc.cluster.local', ['web.shop.svc.cluster.local A 10.96.1.1']],
  ['capitals', 'Web.Shop.SVC.Cluster.Local', ['Web.Shop.SVC.Cluster.Local A 10.96.1.1']],
  ['a port of it', '_http._tcp.web.shop.svc.cluster.local', ['_http._tcp.web.shop.svc.cluster.local A 10.96.1.1']],
  [
    'a headless Service, with all endpoints that are ready',
    'db.shop.svc.cluster.local',
    ['db.shop.svc.cluster.local A 10.244.0.2', 'db.shop.svc.cluster.local A 10.244.0.4'],
  ],
  ['a pod of a stateful set', 'db-0.db.shop.svc.cluster.local', ['db-0.db.shop.svc.cluster.local A 10.244.0.2']],
  [
    'an endpoint without a host name',
    '10-244-0-4.db.shop.svc.cluster.local',
    ['10-244-0-4.db.shop.svc.cluster.local A 10.244.0.4'],
  ],
  [
    'an endpoint of a Service that has an address',
    '10-244-0-9.web.shop.svc.cluster.local',
    ['10-244-0-9.web.shop.svc.cluster.local A 10.244.0.9'],
  ],
  ['an address of IPv6', 'six.shop.svc.cluster.local AAAA', ['six.shop.svc.cluster.local AAAA fd00::4']],
  ['a pod by its address', '10-244-0-9.shop.pod.cluster.local', ['10-244-0-9.shop.pod.cluster.local A 10.244.0.9']],
  [
    'a pod by its address of IPv6',
    'fd00--4.shop.pod.cluster.local AAAA',
    ['fd00--4.shop.pod.cluster.local AAAA fd00::4'],
  ],
  ['the version', 'dns-version.cluster.local TXT', ['dns-version.cluster.local TXT 1.1.0']],
  ['the name server', 'ns.dns.cluster.local', ['ns.dns.cluster.local A 10.96.0.10']],
  [
    'the zone',
    'cluster.local SOA',
    ['cluster.local SOA ns.dns.cluster.local hostmaster.cluster.local 7 7200 1800 86400 5'],
  ],
  [
    'who serves the zone',
    'cluster.local NS',
    [
      'cluster.local NS kube-dns.kube-system.svc.cluster.local',
      '+ kube-dns.kube-system.svc.cluster.local A 10.96.0.10',
    ],
  ],
  ['the address of a Service', '1.1.96.10.in-addr.arpa PTR', ['1.1.96.10.in-addr.arpa PTR web.shop.svc.cluster.local']],
  [
    'the address of an endpoint',
    '2.0.244.10.in-addr.arpa PTR',
    ['2.0.244.10.in-addr.arpa PTR db-0.db.shop.svc.cluster.local'],
  ],
  [
    'an alias within the cluster',
    'near.shop.svc.cluster.local',
    ['near.shop.svc.cluster.local CNAME web.shop.svc.cluster.local', 'web.shop.svc.cluster.local A 10.96.1.1'],
  ],
  ['an alias itself', 'out.shop.svc.cluster.local CNAME', ['out.shop.svc.cluster.local CNAME example.org']],
])('%s has its records', (_, question, records) => {
  expect(told(question)).toEqual(['NOERROR', ...records]);
});

test.each([
  ['an unknown Service', 'none.shop.svc.cluster.local', absent],
  ['an unknown namespace', 'web.none.svc.cluster.local', absent],
  ['something else of the zone', 'web.shop.cluster.local', absent],
  ['an unknown port', '_none._tcp.web.shop.svc.cluster.local SRV', absent],
  ['a port of another protocol', '_http._udp.web.shop.svc.cluster.local SRV', absent],
  ['too many labels', 'a._http._tcp.web.shop.svc.cluster.local', absent],
  ['an endpoint that is not ready', 'db-1.db.shop.svc.cluster.local', absent],
  ['a headless Service without any that is', 'empty.shop.svc.cluster.local', absent],
  ['a pod whose name is no address', '10-244-0-900.shop.pod.cluster.local', absent],
  ['an alias for an address', 'number.shop.svc.cluster.local', absent],
  ['the other family', 'web.shop.svc.cluster.local AAAA', empty],
  ['another type', 'web.shop.svc.cluster.local MX', empty],
  ['all types at once', 'web.shop.svc.cluster.local ANY', empty],
  ['the zone', 'cluster.local', empty],
  ['all Services', 'svc.cluster.local', empty],
  ['a namespace', 'shop.svc.cluster.local', empty],
  ['another type for an address', '1.1.96.10.in-addr.arpa TXT', empty],
  ['a transfer of the zone', 'cluster.local AXFR', ['REFUSED']],
  ['an alias for itself', 'circle.shop.svc.cluster.local', ['SERVFAIL']],
])('%s has no records', (_, question, expected) => {
  expect(told(question)).toEqual(expected);
});

test('an alias for a nonexistent name is returned with NXDOMAIN', () => {
  const alias = 'gone.shop.svc.cluster.local CNAME nothing.shop.svc.cluster.local';
  expect(told('gone.shop.svc.cluster.local')).toEqual(['NXDOMAIN', alias, 'SOA 5']);
});

test("SRV records have ports, targets and the targets' addresses", () => {
  const web = 'web.shop.svc.cluster.local';
  expect(told(`_http._tcp.${web} SRV`)).toEqual([
    'NOERROR',
    `_http._tcp.${web} SRV 0 100 80 ${web}`,
    `+ ${web} A 10.96.1.1`,
  ]);
  const two = 'two.shop.svc.cluster.local';
  expect(told(`${two} SRV`)).toEqual([
    'NOERROR',
    `${two} SRV 0 50 53 ${two}`,
    `${two} SRV 0 50 80 ${two}`,
    `+ ${two} A 10.96.1.2`,
  ]);
  const db = 'db.shop.svc.cluster.local';
  expect(told(`_http._tcp.${db} SRV`)).toEqual([
    'NOERROR',
    `_http._tcp.${db} SRV 0 50 8080 10-244-0-4.${db}`,
    `_http._tcp.${db} SRV 0 50 8080 db-0.${db}`,
    `+ 10-244-0-4.${db} A 10.244.0.4`,
    `+ db-0.${db} A 10.244.0.2`,
  ]);
  // Its endpoints declare no ports.
  expect(told('six.shop.svc.cluster.local SRV')).toEqual(empty);
});

test.each([
  ['a name of the world', 'example.org', ['outside example.org A']],
  [
    'what an alias leads to',
    'out.shop.svc.cluster.local MX',
    ['out.shop.svc.cluster.local CNAME example.org', 'outside example.org MX'],
  ],
  ['an address that nothing here has', '8.8.8.8.in-addr.arpa PTR', ['outside 8.8.8.8.in-addr.arpa PTR']],
  ['a name that only looks like the zone', 'notcluster.local', ['outside notcluster.local A']],
  ['one label', 'printer', ['hosts printer A']],
  ['the machine itself', 'localhost', ['hosts localhost A']],
  ['an invented name', 'a.invalid', ['hosts a.invalid A']],
  ['a loopback address that nothing here has', '9.0.0.127.in-addr.arpa PTR', ['hosts 9.0.0.127.in-addr.arpa PTR']],
])("%s is forwarded to the host's resolver", (_, question, expected) => {
  expect(told(question)).toEqual(expected);
});

test('an alias in a deleted namespace no longer resolves', () => {
  const bare = directoryOf({ namespaces: [], services: [service('shop/web', { clusterIP: '10.96.1.1' })] });
  const verdict = ask(bare, { name: 'web.shop.svc.cluster.local', type: 'A' });
  expect(verdict).toMatchObject({ type: 'answer', answer: { code: 'NXDOMAIN' } });
});
