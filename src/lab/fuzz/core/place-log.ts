/**
 * Records the places of a simulated run for `fuzz`. A place is where a fault can hit the user's code: a kind of request
 * that its clients, actors or pods send, or one of these members itself. The requests arrive here already named by the
 * protocol parsers, and only the TTLs of leases are read from their bodies.
 */

import { utf8Text } from '../../../base/bytes.ts';
import {
  isFileOperation,
  nameOfMessage,
  nameOfRequest,
  nameOfTraffic,
  senderOfTraffic,
} from '../../../cluster/faults/core/requests.ts';
import { requestForm } from '../../../cluster/faults/core/triggers.ts';
import { isServerRead } from '../../../kubernetes/ports/server-catalog.ts';
import type { ApiResponse, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { memberOf } from '../../../runtime/actor/address.ts';
import { operation, sentBody } from '../../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import type { Traffic } from '../../../runtime/host/traffic.ts';
import { isSpawned } from '../../replay/core/participants.ts';
import { isActor, isOfClients, isToCluster, isWrite, type Place, type PlaceType, placeOf, roleOf } from './places.ts';

export interface SeenPlaces {
  readonly places: readonly Place[];
  /** The TTLs of the leases and Lease objects of the user's code. */
  readonly ttlsMs: readonly number[];
  /** The run had more kinds of requests than a log keeps. */
  readonly isTruncated: boolean;
}

/** A request as a trigger names it. */
export interface SentRequest {
  readonly sender: string;
  readonly name: string;
}

interface Kind {
  type: PlaceType;
  readonly atMs: number;
  readonly isRead: boolean;
  count: number;
  readonly senders: Set<string>;
  readonly receivers: Set<string>;
  readonly repliesMs: number[];
}

type MemberPlace = (type: PlaceType, member: string, details: Partial<Place>) => Place;

interface LeaseTerms {
  readonly ttlSeconds?: number;
  readonly spec?: { readonly leaseDurationSeconds?: number };
}

export const kindsMax = 200;
const repliesMax = 20;
const rivalsMax = 10;
const readRequest = /^(?:GET|etcd Range|etcd Watch|get|list|watch)\b/;
const watchRequest = /^(?:etcd Watch|watch)\b|^GET \S*[?&]watch=(?:true|1)\b/;
/**
 * The file operations worth a fault: a crash just before one leaves a file half rewritten, unsynced or not yet
 * replaced.
 */
const aimedFileOperations: ReadonlySet<string> = new Set(['write', 'rename', 'sync', 'truncate', 'delete']);
/** Matches generated pod name suffixes, such as `-7d4b9c8f6-x2k9p`. Kubernetes uses no vowels in them. */
const generatedSuffix = /(?:-[^\Waeiou]{6,10})?-[^\Waeiou]{5}(?= |$)/;
const ordinal = /-\d+(?= |$)/;

export class PlaceLog {
  readonly #noteTimeout: (timeoutMs: number) => void;
  readonly #kinds = new Map<string, Kind>();
  readonly #pods = new Map<string, Pick<Place, 'nodes' | 'isServer'>>();
  /** The number of running containers of each pod. */
  readonly #running = new Map<string, number>();
  /** The first start of each pod's containers during the period in which faults can be injected. */
  readonly #startsMs = new Map<string, number>();
  readonly #watchers = new Map<string, string>();
  /** The TTLs that each member has asked for. */
  readonly #ttlsMs = new Map<string, Set<number>>();
  /** What to do with the reply to a request, by the ID of the request. */
  readonly #awaited = new Map<string, (reply: unknown, atMs: number) => void>();
  readonly #servers = new Set<string>();
  #isTruncated = false;
  #beganMs: number | null = null;
  #isOver = false;

  /** `noteTimeout` takes the time that each write may last. */
  constructor(noteTimeout: (timeoutMs: number) => void) {
    this.#noteTimeout = noteTimeout;
  }

  setFaultTime(isOpen: boolean, nowMs: number): void {
    if (isOpen) this.#beganMs = nowMs;
    this.#isOver = !isOpen;
  }

  /** Takes a message among actors, and returns it if the user's code has sent it. `client` may be that sender. */
  takeMessage(message: SentMessage, client: string | undefined): SentRequest | null {
    const { from, to, envelope, thread, peer } = message;
    if (envelope[0] === operation.reply) return this.#replied(`${peer} ${envelope[1]}`, envelope[2], message);
    const sent = client !== undefined || isSpawned(from) ? sentBody(envelope) : null;
    const name = sent && (isSpawned(to) ? nameOfMessage(sent.way, sent.body) : nameOfRequest(sent.body));
    if (sent === null || name === null || from === to || this.#isOver) return null;
    const sender = client ?? `actor ${from}`;
    const receiver = isSpawned(to) ? `actor ${to}` : to.replace(/^[^/]+/, 'every master');
    const id = envelope[0] === operation.ask ? `${thread} ${envelope[4]}` : null;
    const request = (isSpawned(to) ? {} : sent.body.request) as Partial<ResourceRequest>;
    if (name === 'grant lease') this.#noteLease(sender, request);
    if (envelope[0] === operation.ask && isWrite(name) && this.#beganMs !== null) this.#noteTimeout(envelope[5]);
    if (!isSpawned(to)) this.#noteClusterRequest(sender, name, receiver);
    // An actor and its children can rely on at-most-once delivery among themselves.
    const isDatagram = sent.way === 'tell' && memberOf(from) !== memberOf(to);
    this.#count(isDatagram ? 'tell' : 'ask', { sender, name }, receiver, id, message);
    if (id !== null && request.resource === 'leases') this.#awaitLease(sender, id);
    return { sender, name };
  }

  /** Takes what a pod or its client has sent or done. */
  takeTraffic(message: SentMessage, traffic: Traffic): void {
    const { from, to, envelope } = message;
    if (this.#isOver) return;
    if (traffic.type === 'note') this.#noteContainer(message, traffic);
    if (envelope[0] === operation.reply) this.#replied(String(envelope[1]), null, message);
    const sender = senderOfTraffic(from);
    const name = nameOfTraffic(traffic);
    const isOfFile = isFileOperation(traffic);
    if (sender === null || name === null || (isOfFile && !aimedFileOperations.has(traffic.head))) return;
    const server = name.startsWith('etcd ') ? 'store' : to.endsWith('/gateway') ? 'apiserver' : null;
    const receiver = server === null || this.#pods.has(to) ? to : `every master/${server}`;
    if (receiver !== to) this.#noteClusterRequest(sender, traffic.head, receiver);
    if (receiver !== to && /^etcd LeaseGrant|\/leases/.test(name)) this.#noteLease(sender, traffic.payload?.());
    const id = envelope[0] === operation.ask ? String(envelope[4]) : null;
    const isMember = receiver !== to || this.#pods.has(to);
    this.#count(isOfFile ? 'file' : 'socket', { sender, name }, isMember ? receiver : null, id, message);
  }

  /** `paths` are those of the actors that the test has spawned, and of their descendants. */
  seen(paths: readonly string[]): SeenPlaces {
    const actors = paths.map((path) => `actor ${path}`);
    const existing = new Set(actors);
    const exists = (member: string): boolean => !isActor(member) || existing.has(member);
    const requests = [...this.#kinds].flatMap(([name, { senders, receivers, ...kind }]) => {
      const roles = new Set([...receivers].filter(isActor).map(roleOf));
      const members = [...new Set([...receivers, ...actors.filter((actor) => roles.has(roleOf(actor)))])];
      const details = { ...kind, members, senders: [...senders], nodes: this.#nodesOf(members) };
      return [...senders].some(exists) ? [placeOf(kind.type, name, details)] : [];
    });
    const spawned = paths.filter((path) => memberOf(path) === path).map((path) => `actor ${path}`);
    const hasClients = requests.some((place) => isOfClients(place) && isToCluster(place));
    const watchers = [...this.#watchers].filter(([member]) => exists(member));
    const holders = [...this.#ttlsMs.keys()].filter(exists);
    const rivals = holders.slice(0, rivalsMax + 1);
    const servers = [...this.#servers];
    const names = stableNames([...this.#pods.keys()]);
    const memberPlace: MemberPlace = (type, member, details) =>
      placeOf(type, names.get(member) ?? member, { members: [member], nodes: this.#nodesOf([member]), ...details });
    const places = [
      ...requests,
      ...this.#podPlaces(memberPlace),
      ...[...spawned, ...(actors.length > spawned.length ? ['random child'] : [])].map((name) =>
        placeOf('actor', name),
      ),
      ...(hasClients ? [placeOf('client', 'random client')] : []),
      ...watchers.map(([member, server]) => memberPlace('watcher', member, { servers: [server] })),
      ...holders.map((member) =>
        memberPlace('holder', member, {
          others: rivals.filter((other) => other !== member).slice(0, rivalsMax),
        }),
      ),
      ...(servers.length > 0
        ? ['leader', 'every master'].map((name) => placeOf('master', name, { servers, others: [...this.#pods.keys()] }))
        : []),
    ];
    return {
      places,
      ttlsMs: [...new Set([...this.#ttlsMs.values()].flatMap((all) => [...all]))],
      isTruncated: this.#isTruncated,
    };
  }

  #podPlaces(memberPlace: MemberPlace): readonly Place[] {
    const pods = [...this.#pods].toSorted(([left], [right]) => (left < right ? -1 : 1));
    const members = pods.map(([pod]) => pod);
    const firstPods = this.#firstPods(members);
    const places = pods.flatMap(([pod, details]) => {
      const atMs = this.#startsMs.get(pod);
      const place = memberPlace('pod', pod, { others: members, atMs: atMs ?? 0, ...details });
      const start = { ...place, type: 'start', name: `start of ${place.name}` } as const;
      return [{ ...place, isOfRoutine: firstPods.has(pod) }, ...(atMs === undefined ? [] : [start])];
    });
    const groupOf = (type: PlaceType, name: string, group: typeof pods): Place => {
      const names = group.map(([pod]) => pod);
      const nodes = this.#nodesOf(names);
      const isServer = group.some(([, pod]) => pod.isServer);
      const isOfRoutine = type === 'workload' && names.some((pod) => firstPods.has(pod));
      return placeOf(type, name, { members: type === 'node' ? nodes : names, nodes, isServer, isOfRoutine });
    };
    const nodes = [...Map.groupBy(pods, ([, pod]) => pod.nodes.join())];
    const workloads = [...Map.groupBy(pods, ([pod]) => workloadOf(pod))];
    return [
      ...places,
      ...workloads.flatMap(([name, group]) => (name.includes('*') ? [groupOf('workload', name, group)] : [])),
      ...(pods.length > 1 ? [groupOf('pod', 'every pod', pods)] : []),
      ...nodes.map(([node, group]) => groupOf('node', node, group)),
      ...(nodes.length > 1 ? [groupOf('node', 'every node', pods)] : []),
    ];
  }

  /**
   * Returns the first pod of each workload. Workloads that start during the run count as one if their names differ only
   * in numbers, because a test can create a Job for each operation.
   */
  #firstPods(pods: readonly string[]): ReadonlySet<string> {
    const early = new Set(pods.filter((pod) => !this.#startsMs.has(pod)).map(workloadOf));
    const keyOf = (pod: string): string => (early.has(workloadOf(pod)) ? workloadOf(pod) : roleOf(workloadOf(pod)));
    return new Set([...Map.groupBy(pods, keyOf).values()].flatMap((group) => group.slice(0, 1)));
  }

  #nodesOf(members: readonly string[]): readonly string[] {
    return [...new Set(members.flatMap((member) => this.#pods.get(member)?.nodes ?? []))];
  }

  #count(type: PlaceType, request: SentRequest, receiver: string | null, id: string | null, sent: SentMessage): void {
    const when = `any ${/^[a-z]+/.exec(request.sender)?.[0]} sends ${request.name}`;
    if (this.#beganMs === null || !requestForm.test(when)) return;
    let kind = this.#kinds.get(when);
    if (kind === undefined) {
      this.#isTruncated ||= this.#kinds.size >= kindsMax;
      if (this.#isTruncated) return;
      const atMs = sent.atMs - this.#beganMs;
      const isRead = readRequest.test(request.name) || isServerRead(request.name);
      kind = { type, atMs, isRead, count: 0, senders: new Set(), receivers: new Set(), repliesMs: [] };
      this.#kinds.set(when, kind);
    }
    const { senders, receivers, repliesMs } = kind;
    kind.count += 1;
    if (type === 'ask' && kind.type === 'tell') kind.type = type;
    senders.add(request.sender);
    if (receiver !== null) receivers.add(receiver);
    if (id !== null && kind.count <= repliesMax) this.#awaited.set(id, (_, atMs) => repliesMs.push(atMs - sent.atMs));
  }

  #replied(id: string, reply: unknown, { atMs }: SentMessage): null {
    this.#awaited.get(id)?.(reply, atMs);
    this.#awaited.delete(id);
    return null;
  }

  /**
   * Tracks container starts and exits. A pod that has completed before faults can begin, such as a migration, is
   * dropped.
   */
  #noteContainer({ from, atMs }: SentMessage, { head, payload, isServer = false }: Traffic): void {
    if (head !== 'start' && head !== 'exit') return;
    const running = (this.#running.get(from) ?? 0) + (head === 'start' ? 1 : -1);
    this.#running.set(from, running);
    if (running === 0 && this.#beganMs === null && payload?.() === 'with code 0') this.#pods.delete(from);
    if (head === 'exit') return;
    const nodes = [String(payload?.()).replace('on ', '')];
    this.#pods.set(from, { nodes, isServer: isServer || this.#pods.get(from)?.isServer === true });
    if (this.#beganMs !== null && !this.#startsMs.has(from)) this.#startsMs.set(from, atMs - this.#beganMs);
  }

  #noteClusterRequest(sender: string, request: string, server: string): void {
    this.#servers.add(server);
    if (watchRequest.test(request)) this.#watchers.set(sender, server);
  }

  /** Reads the duration of a Lease from the reply, because a patch request need not contain it. */
  #awaitLease(sender: string, id: string): void {
    const other = this.#awaited.get(id);
    this.#awaited.set(id, (reply, atMs) => {
      other?.(reply, atMs);
      const text = utf8Text((reply as ApiResponse).bytes);
      if (text.startsWith('{')) this.#noteLease(sender, JSON.parse(text));
    });
  }

  #noteLease(sender: string, terms: unknown): void {
    const { ttlSeconds, spec } = (terms ?? {}) as LeaseTerms;
    const seconds = Number(ttlSeconds ?? spec?.leaseDurationSeconds);
    if (seconds > 0) this.#ttlsMs.set(sender, (this.#ttlsMs.get(sender) ?? new Set<number>()).add(1_000 * seconds));
  }
}

/** Returns for each pod with a generated name one that is the same for every seed, such as `pod/web-* #2`. */
function stableNames(pods: readonly string[]): ReadonlyMap<string, string> {
  const generated = pods.filter((pod) => generatedSuffix.test(pod)).sort();
  const groups = [...Map.groupBy(generated, (pod) => pod.replace(generatedSuffix, '-*'))];
  return new Map(
    groups.flatMap(([pattern, replicas]) =>
      replicas.map((pod, index) => [pod, replicas.length === 1 ? pattern : `${pattern} #${index + 1}`] as const),
    ),
  );
}

/** Returns a name that the pods of one controller share, such as `pod/web-*`. A bare pod keeps its own. */
function workloadOf(pod: string): string {
  return pod.replace(generatedSuffix, '-*').replace(ordinal, '-*');
}
