/**
 * DNS requests about random clusters. The expected replies come from a search through all objects. Every other
 * request gets a reply, too, and none causes an exception.
 */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import type { Endpoint } from '../../../src/kubernetes/kinds/endpointslice/types.ts';
import type { NameDecision } from '../../../src/node/network/dns/answer-question.ts';
import { ask, directoryOf, type Known, service, slice } from './dns/directory-builder.ts';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);
const domain = 'cluster.local';

function randomCluster(random: Random): Required<Known> {
  const namespaces = ['a', 'b'];
  const services = namespaces.flatMap((namespace) =>
    ['web', 'db', 'out']
      .filter(() => random.chance(0.8))
      .map((name, index) => {
        const clusterIP = `10.96.${namespace.charCodeAt(0)}.${index}`;
        const kind = name === 'out' ? { type: 'ExternalName' as const, externalName: `web.a.svc.${domain}` } : {};
        return service(`${namespace}/${name}`, { clusterIP: random.chance(0.5) ? 'None' : clusterIP, ...kind });
      }),
  );
  let last = 0;
  const endpoint = (): Endpoint => {
    last += 1;
    return {
      addresses: [`10.244.0.${last}`],
      conditions: { ready: random.chance(0.7) },
      ...(random.chance(0.5) ? { hostname: `pod-${last}` } : {}),
    };
  };
  const slices = services.flatMap(({ metadata }) =>
    Array.from({ length: random.integer(0, 3) }, () =>
      slice(`${metadata.namespace}/${metadata.name}`, Array.from({ length: random.integer(1, 4) }, endpoint)),
    ),
  );
  return { namespaces, services, slices };
}

function dataOf(verdict: NameDecision): readonly unknown[] {
  return verdict.type === 'answer' ? verdict.answer.answers.map(({ data }) => data).sort() : [];
}

test.each(seeds)('seed %i: forward and reverse lookups of Services agree', (seed) => {
  const random = new Random(seed);
  const cluster = randomCluster(random);
  const directory = directoryOf(cluster);
  for (const { metadata, spec } of cluster.services.filter((each) => each.spec.type !== 'ExternalName')) {
    const name = `${metadata.name}.${metadata.namespace}.svc.${domain}`;
    const ready = cluster.slices
      .filter((each) => each.metadata.namespace === metadata.namespace)
      .filter((each) => each.metadata.labels?.['kubernetes.io/service-name'] === metadata.name)
      .flatMap(({ endpoints }) => endpoints.filter(({ conditions }) => conditions?.ready === true));
    const isHeadless = spec.clusterIP === 'None';
    const addresses = isHeadless ? ready.flatMap((each) => each.addresses) : [spec.clusterIP ?? ''];
    expect(dataOf(ask(directory, { name, type: 'A' }, seed))).toEqual([...addresses].sort());
    for (const address of addresses) {
      const reversed = `${address.split('.').reverse().join('.')}.in-addr.arpa`;
      const [back] = dataOf(ask(directory, { name: reversed, type: 'PTR' }));
      expect(dataOf(ask(directory, { name: String(back), type: 'A' }))).toEqual([address]);
    }
    const targets = ask(directory, { name: `_http._tcp.${name}`, type: 'SRV' });
    expect(dataOf(targets)).toHaveLength(addresses.length);
  }
});

test.each(seeds)('seed %i: any question has an answer', (seed) => {
  const random = new Random(seed, 'questions');
  const directory = directoryOf(randomCluster(random));
  const labels = [
    'a',
    'b',
    'web',
    'db',
    'out',
    'svc',
    'pod',
    '_http',
    '_tcp',
    '10-244-0-1',
    'pod-2',
    '',
    '*',
    '1',
    'dns',
    'ns',
  ];
  const ends = [domain, domain, 'local', 'in-addr.arpa', 'ip6.arpa', ''];
  for (let question = 0; question < 50; question += 1) {
    const parts = Array.from({ length: random.integer(0, 7) }, () => random.pick(labels));
    const type = random.pick(['A', 'AAAA', 'SRV', 'PTR', 'ANY', 'NS', 'SOA', 'TXT', 'CNAME', 'UNKNOWN_65']);
    const verdict = ask(directory, { name: [...parts, random.pick(ends)].join('.'), type }, seed);
    const isEmpty = verdict.type === 'answer' && verdict.answer.answers.length === 0;
    // Whoever gets nothing learns for how long that holds.
    if (isEmpty) expect(verdict.answer.authorities).toHaveLength(1);
  }
});
