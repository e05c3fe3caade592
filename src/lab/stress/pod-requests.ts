/** Records each 5xx reply from one pod to another as an incident. Only a simulation shows these requests. */
import { Subscription } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import { nameOfTraffic } from '../../cluster/faults/core/requests.ts';
import { operation } from '../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../runtime/host/inspector.ts';
import { trafficOf } from '../../runtime/host/traffic.ts';
import type { Incident, Topic } from './core/incidents.ts';
import type { IncidentLog } from './incident-log.ts';

const topic: Topic = { about: 'pods', claim: 'only faults make their requests fail', outcome: 'unknown' };
/** A kind of request is not awaited if it has not failed for this time. */
const quietMs = 7_000;

export class PodRequests {
  readonly #cluster: Cluster;
  readonly #log: IncidentLog;
  /** The kinds of the requests without a reply, by their numbers. */
  readonly #open = new Map<unknown, string>();
  /** These two are by kind: the time of the last success, and the last failure since then. */
  readonly #servedMs = new Map<string, number>();
  readonly #failing = new Map<string, Incident>();

  constructor(cluster: Cluster, log: IncidentLog) {
    this.#cluster = cluster;
    this.#log = log;
  }

  /** The last failure of each kind of request that is still failing. */
  get failing(): readonly Incident[] {
    return [...this.#failing.values()].filter(({ atMs }) => atMs > this.#cluster.nowMs() - quietMs);
  }

  /** Must be called when the clients start. */
  watch(): Subscription {
    const { inspection } = this.#cluster;
    const listeners = inspection.universe?.messages.listeners;
    if (listeners === undefined || inspection.sockets() === undefined) return Subscription.EMPTY;
    const listener = (message: SentMessage): void => this.#take(message);
    listeners.add(listener);
    return new Subscription(() => listeners.delete(listener));
  }

  #take({ from, to, envelope }: SentMessage): void {
    const traffic = from.startsWith('pod/') && to.startsWith('pod/') ? trafficOf(envelope) : undefined;
    if (traffic === undefined) return;
    if (envelope[0] === operation.ask) this.#open.set(envelope[4], nameOfTraffic(traffic) ?? '');
    const kind = envelope[0] === operation.reply ? this.#open.get(envelope[1]) : undefined;
    if (kind === undefined) return;
    this.#open.delete(envelope[1]);
    const atMs = this.#cluster.nowMs();
    if (!/^5\d\d$/.test(traffic.head)) {
      this.#servedMs.set(kind, atMs);
      this.#failing.delete(kind);
      return;
    }
    const name = `${kind} between pods ended with HTTP status ${traffic.head}`;
    const healthyMs = this.#servedMs.get(kind) ?? -Infinity;
    const incident = { topic, name, place: from, error: '', atMs, healthyMs, excuse: 'fault' } as const;
    this.#log.add(incident);
    if (!this.#log.isAllowed(incident) && this.#log.faults.lastMs > -Infinity) this.#failing.set(kind, incident);
  }
}
