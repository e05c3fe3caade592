/**
 * Answers queries for the cluster's DNS server. Queries about the cluster's zone and its addresses are answered from
 * the directory, a cache of Services and EndpointSlices. All others are forwarded to the machine's name servers.
 * Models the Kubernetes DNS-Based Service Discovery specification 1.1, and where that is silent coredns
 * plugin/kubernetes/handler.go and plugin/backend_lookup.go.
 */

import { assert } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import { clusterDomain } from '../../../kubernetes/kinds/service/domain.ts';
import type {
  NameAnswer,
  NameRecord,
  NameServerCommand,
  Question,
} from '../../../kubernetes/ports/name-server-port.ts';
import { type Directory, endpointsOf, serviceOf } from './directory.ts';
import { aliasesMax, answerTtlSeconds as ttl } from './limits.ts';
import { addressOfReverseName } from './reverse-name.ts';
import { hostnameOf, type NameTarget, targetsOf } from './targets.ts';

/** The addresses of the names that belong to the zone itself. */
export interface OwnAddresses {
  /** The address of the Service `kube-dns`. */
  readonly serverAddress: string;
  /** Absent unless the cluster serves etcd's API. */
  readonly etcdAddress?: string | undefined;
}

export interface AnswerContext extends OwnAddresses {
  readonly directory: Directory;
  readonly random: Random;
  /** It increases with each change. */
  readonly serial: number;
}

export type NameDecision = { readonly type: 'answer'; readonly answer: NameAnswer } | Forward;

/** The question is forwarded to the machine's name servers. */
type Forward = Omit<Extract<NameServerCommand, { type: 'forward' }>, 'query'>;

const versionTtl = 28_800;
const specificationVersion = '1.1.0';
const nameServer = `kube-dns.kube-system.svc.${clusterDomain}`;
/** Names that are not sent to external servers: those with one label, and those of RFC 6761 and 6303. */
const localNames = /^[^.]*$|\.(localhost|invalid|onion|127\.in-addr\.arpa)$/;

export function answerQuestion(question: Question, context: AnswerContext): NameDecision {
  return resolve(question, context, []);
}

function resolve(question: Question, context: AnswerContext, before: readonly NameRecord[]): NameDecision {
  assert(before.length <= aliasesMax, 'a question follows a limited number of aliases', { aliases: before.length });
  const name = question.name.toLowerCase();
  const address = addressOfReverseName(name);
  if (address !== undefined) return reverse(question, address, context);
  if (name !== clusterDomain && !name.endsWith(`.${clusterDomain}`)) return outside(question, name, before);
  if (question.type === 'AXFR' || question.type === 'IXFR') return answered('REFUSED', {});
  const labels = name === clusterDomain ? [] : name.slice(0, -clusterDomain.length - 1).split('.');
  const own = ownRecords(question, labels.join('.'), context);
  if (own !== null) return found(own, before, context);
  const targets = targetsOf(labels, context.directory);
  if (targets === null) return missing('NXDOMAIN', before, context);
  const [first] = targets;
  if (first?.type === 'alias') return follow(question, first.name, context, before);
  const addresses = targets.filter((target) => target.type === 'address');
  return found(recordsOf(question, addresses, context.random), before, context);
}

/** Follows the external name of a Service of the type ExternalName. */
function follow(question: Question, to: string, context: AnswerContext, before: readonly NameRecord[]): NameDecision {
  const alias: NameRecord = { name: question.name, ttl, type: 'CNAME', data: to };
  if (question.type === 'CNAME') return found({ answers: [alias] }, before, context);
  if (before.length >= aliasesMax) return answered('SERVFAIL', {});
  return resolve({ ...question, name: to }, context, [...before, alias]);
}

function outside(question: Question, name: string, before: readonly NameRecord[]): NameDecision {
  return { type: 'forward', question, before, isLocal: localNames.test(name) };
}

type Records = Partial<Pick<NameAnswer, 'answers' | 'additionals'>>;
type AddressTarget = Extract<NameTarget, { type: 'address' }>;

/** Returns the records of names that belong to the zone itself; null for any other name. */
function ownRecords({ name, type }: Question, label: string, context: AnswerContext): Records | null {
  const { serial, serverAddress, etcdAddress } = context;
  const isServer = type === 'A' && label === 'ns.dns';
  switch (label) {
    case '':
      if (type === 'SOA') return { answers: [authorityOf(serial)] };
      if (type !== 'NS') return {};
      return {
        answers: [{ name, ttl, type, data: nameServer }],
        additionals: [{ name: nameServer, ttl, type: 'A', data: serverAddress }],
      };
    case 'dns-version':
      return type === 'TXT' ? { answers: [{ name, ttl: versionTtl, type, data: [specificationVersion] }] } : {};
    case 'etcd':
      if (etcdAddress === undefined) return null;
      return type === 'A' ? { answers: [{ name, ttl, type, data: etcdAddress }] } : {};
    case 'dns':
    case 'ns.dns':
      return isServer ? { answers: [{ name, ttl, type: 'A', data: serverAddress }] } : {};
    default:
      return null;
  }
}

function recordsOf({ name, type }: Question, targets: readonly AddressTarget[], random: Random): Records {
  if (type === 'SRV') return serviceRecords(name, targets);
  if (type !== 'A' && type !== 'AAAA') return {};
  const addresses = new Set(targets.map(({ address }) => address));
  const ofFamily = [...addresses].filter((address) => familyOf(address) === type);
  return { answers: random.shuffle(ofFamily).map((data) => ({ name, ttl, type, data })) };
}

function serviceRecords(name: string, targets: readonly AddressTarget[]): Records {
  const declared = targets.filter(({ port }) => port !== null);
  const weight = Math.max(1, Math.floor(100 / declared.length));
  const answers = new Map<string, NameRecord>();
  const additionals = new Map<string, NameRecord>();
  for (const { name: owner, address, port } of declared) {
    const target = `${owner}.${clusterDomain}`;
    answers.set(`${target}:${port}`, {
      name,
      ttl,
      type: 'SRV',
      data: { priority: 0, weight, port: port ?? 0, target },
    });
    additionals.set(`${target} ${address}`, { name: target, ttl, type: familyOf(address), data: address });
  }
  return { answers: [...answers.values()], additionals: [...additionals.values()] };
}

function reverse(question: Question, address: string, context: AnswerContext): NameDecision {
  const names = namesAt(address, context.directory);
  if (names.length === 0) return outside(question, question.name.toLowerCase(), []);
  const { name, type } = question;
  if (type !== 'PTR') return found({}, [], context);
  return found({ answers: names.map((data) => ({ name, ttl, type, data })) }, [], context);
}

/**
 * Returns the names of an address: that of the Service for a cluster IP, otherwise those of all endpoints with the
 * address.
 */
function namesAt(address: string, directory: Directory): readonly string[] {
  const service = directory.serviceAt(address);
  if (service !== undefined) {
    return [`${service.metadata.name}.${service.metadata.namespace}.svc.${clusterDomain}`];
  }
  const names = directory.slicesWith(address).flatMap((slice) =>
    endpointsOf(slice)
      .filter(({ addresses }) => addresses.includes(address))
      .map((endpoint) => {
        const service = `${serviceOf(slice)}.${slice.metadata.namespace}.svc`;
        return `${hostnameOf(endpoint, address)}.${service}.${clusterDomain}`;
      }),
  );
  return [...new Set(names)];
}

function familyOf(address: string): 'A' | 'AAAA' {
  return address.includes(':') ? 'AAAA' : 'A';
}

function found(
  { answers = [], additionals = [] }: Records,
  before: readonly NameRecord[],
  context: AnswerContext,
): NameDecision {
  if (answers.length === 0) return missing('NOERROR', before, context);
  return answered('NOERROR', { answers: [...before, ...answers], additionals });
}

/**
 * Answers that there is no such name, or no record of that type, with the time for which clients may cache that (RFC
 * 2308).
 */
function missing(code: 'NXDOMAIN' | 'NOERROR', before: readonly NameRecord[], { serial }: AnswerContext): NameDecision {
  return answered(code, { answers: before, authorities: [authorityOf(serial)] });
}

function answered(code: NameAnswer['code'], records: Partial<NameAnswer>): NameDecision {
  const empty = { answers: [], authorities: [], additionals: [] };
  return { type: 'answer', answer: { code, isAuthoritative: code !== 'REFUSED', ...empty, ...records } };
}

function authorityOf(serial: number): NameRecord {
  const names = { mname: `ns.dns.${clusterDomain}`, rname: `hostmaster.${clusterDomain}` };
  const times = { refresh: 7_200, retry: 1_800, expire: 86_400, minimum: ttl };
  return { name: clusterDomain, ttl, type: 'SOA', data: { ...names, serial, ...times } };
}
