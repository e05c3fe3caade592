/** Records which pods a run has, and what they and their clients send, so that later runs can aim faults at them. */
import {
  isFileOperation,
  nameOfTraffic,
  senderOfTraffic,
  withoutNumbers,
} from '../../../cluster/faults/core/requests.ts';
import { requestForm } from '../../../cluster/faults/core/triggers.ts';
import { operation } from '../../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import type { Traffic } from '../../../runtime/host/traffic.ts';

export interface ServiceRequest {
  /** Such as `any pod sends POST /charges`. */
  readonly when: string;
  count: number;
  /** Its receiver is the pod that makes it. */
  readonly isFileOperation: boolean;
  /** The pods and masters that have got it. */
  readonly receivers: string[];
  /** How long some of them have waited for their replies. */
  readonly repliesMs: number[];
}

export interface ServicePod {
  readonly name: string;
  readonly node: string;
  /** It runs a database. */
  readonly isServer?: boolean;
  /** The part of the masters that serves its watches, if it has any. */
  readonly watches?: 'store' | 'apiserver' | undefined;
}

export interface Services {
  /** Sorted by name. */
  readonly pods: readonly ServicePod[];
  /** The containers that have started in the time for faults, with the time since it began. */
  readonly starts: readonly (ServicePod & { readonly atMs: number })[];
  /** The distinct things that have happened in that time, such as a reply, a line of a log or a lost write. */
  readonly outcomes: readonly string[];
  readonly clients: readonly string[];
  readonly requests: readonly ServiceRequest[];
  readonly usesApi: boolean;
  /** The masters that have got requests to etcd's API. */
  readonly etcdMasters: readonly string[];
  /** The longest duration of a Lease that a pod has written, or of a lease that it has asked etcd for, or 0. */
  readonly leaseMs: number;
}

const requestsMax = 100;
const outcomesMax = 300;
const repliesMax = 20;
/** The beginning of a line of a log says what kind it is. */
const logCharacters = 24;
const watchRequest = /^etcd Watch\b|^GET \S*[?&]watch=(?:true|1)\b/;
const aimedFileOperations: ReadonlySet<string> = new Set(['write', 'rename', 'sync']);

export class ServiceLog {
  readonly #nodes = new Map<string, string>();
  readonly #servers = new Set<string>();
  readonly #watchers = new Map<string, ServicePod['watches']>();
  readonly #clients = new Set<string>();
  readonly #requests = new Map<string, ServiceRequest>();
  readonly #etcdMasters = new Set<string>();
  readonly #starts: Services['starts'][number][] = [];
  readonly #outcomes = new Set<string>();
  readonly #unanswered = new Map<number, { readonly request: ServiceRequest; readonly sentMs: number }>();
  #usesApi = false;
  #leaseMs = 0;
  #isFaultTime = false;
  #beganMs = 0;

  get services(): Services {
    return {
      pods: [...this.#nodes.keys()].sort().map((name) => ({
        name,
        node: this.#nodes.get(name) ?? '',
        isServer: this.#servers.has(name),
        watches: this.#watchers.get(name),
      })),
      starts: this.#starts,
      outcomes: [...this.#outcomes],
      clients: [...this.#clients],
      requests: [...this.#requests.values()],
      usesApi: this.#usesApi,
      etcdMasters: [...this.#etcdMasters].sort(),
      leaseMs: this.#leaseMs,
    };
  }

  setFaultTime(isOpen: boolean, nowMs: number): void {
    this.#isFaultTime = isOpen;
    if (isOpen) this.#beganMs = nowMs;
  }

  take({ from, to, atMs, envelope }: SentMessage, traffic: Traffic): void {
    if (traffic.head === 'start') this.#noteStart(from, String(traffic.payload?.()).replace('on ', ''), atMs);
    if (traffic.isServer === true) this.#servers.add(from);
    if (envelope[0] === operation.reply) this.#noteReply(envelope[1], atMs);
    const sender = senderOfTraffic(from);
    const name = nameOfTraffic(traffic);
    if (this.#isFaultTime && this.#outcomes.size < outcomesMax) this.#outcomes.add(name ?? outcomeOf(traffic));
    if (sender === null || name === null) return;
    // A crash before these shows a file that is half rewritten, or not yet durable.
    if (isFileOperation(traffic) && !aimedFileOperations.has(traffic.head)) return;
    const isToPod = this.#nodes.has(to);
    this.#usesApi ||= to.endsWith('/gateway');
    const isToEtcd = name.startsWith('etcd ');
    if (isToEtcd) this.#etcdMasters.add(to);
    if (!isToPod && watchRequest.test(traffic.head)) this.#watchers.set(from, isToEtcd ? 'store' : 'apiserver');
    if (!isToPod) this.#leaseMs = Math.max(this.#leaseMs, 1_000 * leaseSecondsIn(name, traffic));
    const when = `any ${sender === from ? 'pod' : 'client'} sends ${name}`;
    if (!this.#isFaultTime || !requestForm.test(when)) return;
    if (sender !== from) this.#clients.add(sender);
    const request = this.#requests.get(when) ?? {
      when,
      count: 0,
      isFileOperation: isFileOperation(traffic),
      receivers: [],
      repliesMs: [],
    };
    if (this.#requests.size < requestsMax) this.#requests.set(when, request);
    request.count += 1;
    if (envelope[0] === operation.ask && request.count <= repliesMax)
      this.#unanswered.set(envelope[4], { request, sentMs: atMs });
    if ((isToPod || isToEtcd) && !request.receivers.includes(to)) request.receivers.push(to);
  }

  #noteReply(number: number, nowMs: number): void {
    const asked = this.#unanswered.get(number);
    asked?.request.repliesMs.push(nowMs - asked.sentMs);
  }

  #noteStart(name: string, node: string, nowMs: number): void {
    this.#nodes.set(name, node);
    if (this.#isFaultTime) this.#starts.push({ name, node, atMs: nowMs - this.#beganMs });
  }
}

function outcomeOf({ type, head, payload }: Traffic): string {
  return type === 'note' && head === 'log'
    ? withoutNumbers(String(payload?.()).slice(0, logCharacters))
    : `${type} ${head}`;
}

/** Returns the duration of the lease that a request to a master asks for, or 0. */
function leaseSecondsIn(name: string, { payload }: Traffic): number {
  if (name !== 'etcd LeaseGrant' && !name.includes('/leases')) return 0;
  const lease = payload?.() as { ttlSeconds?: number; spec?: { leaseDurationSeconds?: number } } | undefined;
  return Number(lease?.ttlSeconds ?? lease?.spec?.leaseDurationSeconds) || 0;
}
