/** The rules of nftables for Linux containers: which endpoint a connection gets, and which connections are dropped. */
import { describe, expect, test } from 'vitest';
import { type PacketRulesInput, packetRules } from '../../../../src/additions/containers/network/packet-rules.ts';
import { RefusedRules } from '../../../../src/additions/containers/network/refused-rules.ts';
import type { AllowedPeer, ConnectionRules } from '../../../../src/kubernetes/ports/connection-rules.ts';
import { noTunnels, type Route } from '../../../../src/kubernetes/ports/routes.ts';

const own = '127.70.0.2';
const [one, two] = ['127.70.0.3', '127.70.0.4'].map((host) => ({ host, port: 8080 }));

function route(rest: Partial<Route> = {}): Route {
  const endpoints = one === undefined || two === undefined ? [] : [one, two];
  return { protocol: 'tcp', host: '127.201.0.7', port: 80, endpoints, affinityMs: 0, ...rest };
}

/** Returns the rules of each chain. */
function chainsOf(rest: Partial<PacketRulesInput>): Record<string, string> {
  const pods = [{ link: 'tm1', address: own }];
  const input = {
    table: 't',
    linkPrefix: 'tm',
    nodeAddress: '127.9.0.1',
    pods,
    routes: [],
    limits: null,
    tunnels: noTunnels,
    ...rest,
  };
  const chains = packetRules(input).matchAll(/chain (\w+) \{ (?:type [^;]*; )?(.*?); \};/g);
  return Object.fromEntries(Array.from(chains, ([, name = '', rules = '']) => [name, rules]));
}

test('the rules are one line, which replaces the former ones', () => {
  const nothing = { pods: [], routes: [], limits: null, tunnels: noTunnels };
  const rules = packetRules({ table: 't', linkPrefix: 'tm', nodeAddress: own, ...nothing });
  expect(rules).toMatch(/^add table ip t \{ flags owner; \}; delete table ip t; table ip t \{[^\n]*\}$/);
});

describe('a Service', () => {
  test('chooses an endpoint at random', () => {
    const { services, service0 } = chainsOf({ routes: [route()] });
    expect(services).toContain('vmap { 127.201.0.7 . 80 : goto service0 }');
    expect(service0).toBe(
      'ip protocol tcp dnat to numgen random mod 2 map { 0 : 127.70.0.3 . 8080, 1 : 127.70.0.4 . 8080 }',
    );
  });

  test('with session affinity chooses by client', () => {
    expect(chainsOf({ routes: [route({ affinityMs: 1 })] })['service0']).toContain('jhash ip saddr mod 2');
  });

  test.each<[string, Partial<Route>]>([
    ['without endpoints', { endpoints: [] }],
    ['over UDP', { protocol: 'udp' }],
    ['for some clients only', { sources: ['127.0.0.0/8'] }],
    ['whose program listens at its address', { endpoints: [{ host: '127.201.0.7', port: 80 }] }],
  ])('%s is left to the proxy', (_name, rest) => {
    expect(chainsOf({ routes: [route(rest)] })).not.toHaveProperty('service0');
  });

  test('with an endpoint at the address of a node on another machine is left to the proxy', () => {
    const tunnels = { pods: {}, nodes: { '127.9.4.1': { host: '10.0.0.2', port: 9 } } };
    const endpoints = ['127.70.0.3', '127.9.4.1'].map((host) => ({ host, port: 8080 }));
    expect(chainsOf({ routes: [route({ endpoints })], tunnels })).not.toHaveProperty('service0');
    expect(chainsOf({ routes: [route()], tunnels })).toHaveProperty('service0');
  });
});

describe('NetworkPolicies', () => {
  const web = [{ protocol: 'TCP', first: 80, last: 90 }];

  function limited(rules: Partial<ConnectionRules>, routes: readonly Route[] = []): Record<string, string> {
    return chainsOf({
      routes,
      limits: { [own]: { egress: null, guarded: {}, ...rules }, '127.70.0.9': rules as never },
    });
  }

  test('only limit the pods of the node that they select', () => {
    expect(limited({})['limits']).toBe('ct state != new return; iifname vmap { "tm1" : goto limit0 }');
    expect(chainsOf({})['limits']).toBe('ct state != new return');
  });

  test('block ingress except on the allowed ports', () => {
    const { limit0, egress0 } = limited({ guarded: { '127.70.0.3': web, '127.70.0.4': [] } });
    expect(limit0?.split('; ')).toEqual([
      'ip daddr 127.70.0.3 tcp dport 80-90 goto egress0',
      'ip daddr 127.70.0.3 drop',
      'ip daddr 240.70.0.3 tcp dport 80-90 goto egress0',
      'ip daddr 240.70.0.3 drop',
      'ip daddr 127.70.0.4 drop',
      'ip daddr 240.70.0.4 drop',
      'goto egress0',
    ]);
    expect(egress0).toBe('accept');
  });

  test('restrict egress', () => {
    const egress = [{ block: '127.70.0.0/16', except: ['127.70.1.0/24'], ports: web }];
    expect(limited({ egress })['egress0']).toBe(
      'ip daddr 127.70.0.0/16 ip daddr != 127.70.1.0/24 ip daddr != 240.70.1.0/24 tcp dport 80-90 accept; drop',
    );
  });

  test('allow the address of a Service behind a proxy if they allow all of its endpoints', () => {
    const service = route({ protocol: 'udp' });
    const [three, four] = ['127.70.0.3', '127.70.0.4'].map((block) => ({ block, except: [], ports: null }));
    const rule = 'ip daddr 127.201.0.7 udp dport 80';
    const egress = [three, four] as AllowedPeer[];
    expect(limited({ egress }, [service])['limit0']).toContain(`${rule} accept`);
    expect(limited({ egress: egress.slice(1) }, [service])['limit0']).toBe(`${rule} drop; goto egress0`);
    expect(limited({ guarded: { '127.70.0.4': [] } }, [service])['limit0']).toContain(`${rule} drop`);
    expect(limited({ egress: [] }, [route({ protocol: 'udp', endpoints: [] })])['limit0']).toBe('goto egress0');
  });

  test('always allow the name server, which has no pod', () => {
    const names = { host: '127.201.0.10', port: 53 };
    const service = route({ protocol: 'udp', ...names, endpoints: [names] });
    expect(limited({ egress: [] }, [service])['limit0']).toContain('ip daddr 127.201.0.10 udp dport 53 accept');
  });

  test.each<[string, Partial<AllowedPeer>, string]>([
    [
      'a pod at both of its addresses',
      { block: '127.70.0.3' },
      'ip daddr 127.70.0.3 accept; ip daddr 240.70.0.3 accept; drop',
    ],
    ['a block without its host bits', { block: '10.1.2.3/8' }, 'ip daddr 10.0.0.0/8 accept; drop'],
    ['no IPv6 block', { block: '::/0' }, 'drop'],
    ['nothing that is no block', { block: '10.0.0.0/8 accept; }; flush ruleset' }, 'drop'],
    ['nothing with an exception that cannot be written', { block: '0.0.0.0/0', except: ['2001:db8::/32'] }, 'drop'],
  ])('allow %s', (_what, peer, rules) => {
    expect(limited({ egress: [{ block: '', except: [], ports: null, ...peer }] })['egress0']).toBe(rules);
  });

  test('allow a pod only DNS lookups until they are loaded', () => {
    const names = { host: '127.201.0.10', port: 53 };
    const routes = [route(), route({ protocol: 'udp', ...names, endpoints: [names] })];
    const { limit0, egress0, limits } = chainsOf({ routes, limits: {} });
    expect(limits).toBe(
      'ct state != new return; ip daddr { 127.70.0.2, 240.70.0.2 } drop; iifname vmap { "tm1" : goto limit0 }',
    );
    expect([limit0, egress0]).toEqual(['ip daddr 127.201.0.10 udp dport 53 accept; goto egress0', 'drop']);
  });

  test('isolate only the pod whose rules were rejected', () => {
    const rules = { egress: null, guarded: {} };
    const pods = [
      { link: 'tm1', address: own, isClosed: true },
      { link: 'tm2', address: '127.70.0.9' },
    ];
    const found = chainsOf({ pods, limits: { [own]: rules, '127.70.0.9': rules } });
    expect(found).toMatchObject({ limit0: 'drop', limit1: 'goto egress1', egress1: 'accept' });
  });

  test('apply by the address that CNI plugins gave to a pod, and close its link to the cluster for others', () => {
    const pods = [{ link: 'tm1', address: own, outerAddress: '10.0.0.7' }];
    const found = chainsOf({ pods, limits: { '10.0.0.7': { egress: [], guarded: {} } } });
    expect(found).toMatchObject({ egress0: 'drop', inward: 'ct state new oifname { "tm1" } drop' });
  });
});

describe('addresses that the containers do not have', () => {
  test('leave the other routes as they are', () => {
    const outer = route({ host: '2001:db8::5' });
    const mixed = route({
      host: '127.201.0.8',
      endpoints: [
        { host: '2001:db8::6', port: 80 },
        { host: '127.70.0.3', port: 80 },
      ],
    });
    const found = chainsOf({ routes: [outer, route(), mixed] });
    expect(found['services']).toContain('{ 127.201.0.7 . 80 : goto service0, 127.201.0.8 . 80 : goto service1 }');
    expect(found['service1']).toBe('ip protocol tcp dnat to 127.70.0.3:80');
  });

  test('two Services with the same external address do not make the rules invalid', () => {
    const { services } = chainsOf({ routes: [route(), route({ affinityMs: 1 })] });
    expect(services).toContain('vmap { 127.201.0.7 . 80 : goto service0 }');
  });
});

test('the refused parts of the rules are found, and tried again when they change', () => {
  const pods = Array.from({ length: 9 }, (_, index) => ({ link: `tm${index}`, address: `127.70.0.${index}` }));
  const rules = (port: number): ConnectionRules => ({
    egress: [],
    guarded: { a: [{ protocol: 'TCP', first: port, last: port }] },
  });
  const limits = Object.fromEntries(pods.map(({ address }, index) => [address, rules(index)]));
  const routes = [1, 2, 3].map((port) => route({ port }));
  const input = { table: 't', linkPrefix: 'tm', nodeAddress: own, pods, routes, limits, tunnels: noTunnels };
  const refused = new RefusedRules();
  let checks = 0;
  const isAccepted = (part: PacketRulesInput): boolean => {
    checks += 1;
    return !part.routes.some(({ port }) => port === 2) && !part.pods.some(({ link }) => link === 'tm7');
  };
  const found = (reply: (part: PacketRulesInput) => boolean): number => {
    const search = refused.find(input);
    let next = search.next();
    while (next.done !== true) next = search.next(reply(next.value));
    return next.value;
  };
  expect(found(isAccepted)).toBe(2);
  expect(checks).toBeLessThan(2 * (routes.length + pods.length));
  const rest = refused.without(input);
  expect(rest.routes.map(({ port }) => port)).toEqual([1, 3]);
  expect(rest.pods.filter(({ isClosed }) => isClosed).map(({ link }) => link)).toEqual(['tm7']);
  const changed = { ...input, limits: { ...limits, '127.70.0.7': rules(80) } };
  expect(refused.without(changed).pods.some(({ isClosed }) => isClosed)).toBe(false);
  expect(found(() => false)).toBe(0);
});
