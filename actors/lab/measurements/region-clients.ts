/**
 * Clients in several regions that all do the same. Each of them uses the nearest master that answers, and its messages
 * travel as long as those between the regions.
 */

import type { Random } from '../../../src/base/random.ts';
import type { SiteLayout } from '../../../src/tools/lab/designs/places.ts';
import type { DesignRun, FailedOperation, Operation } from '../../../src/tools/lab/designs/run.ts';
import type { FaultPlan } from '../../../src/tools/lab/faults/plan.ts';
import { LongestGap } from '../../../src/tools/lab/stress/longest-gap.ts';
import type { OutcomeKind } from '../../../src/tools/lab/stress/meter.ts';
import { type Cluster, clientOf, runningOf } from '../../cluster/cluster.ts';
import { attempt } from '../attempt.ts';
import { runClient } from '../stress/clients.ts';
import type { OwnWorkload } from '../stress/workloads/own.ts';

export interface DesignLoad {
  readonly workload: OwnWorkload;
  /** The number of clients in each region. */
  readonly clients: Readonly<Record<string, number>>;
  /** Operations a second of each client. */
  readonly rate: number;
  readonly timeoutMs: number;
  readonly durationMs: number;
  readonly faults: readonly FaultPlan[];
}

type Measured = Pick<DesignRun, 'lastedMs' | 'operations' | 'failed' | 'failures' | 'withoutServiceMs'>;

export class RegionClients {
  readonly #cluster: Cluster;
  readonly #places: SiteLayout;
  readonly #load: DesignLoad;
  readonly #random: Random;
  readonly #signal: AbortSignal;
  readonly #operations: Record<string, Operation[]> = {};
  readonly #startMs: number;
  readonly #gap: LongestGap;
  readonly #failures: FailedOperation[] = [];

  constructor(cluster: Cluster, places: SiteLayout, load: DesignLoad, random: Random, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#places = places;
    this.#load = load;
    this.#random = random;
    this.#signal = signal;
    this.#startMs = cluster.nowMs();
    this.#gap = new LongestGap(this.#startMs);
    for (const region of Object.keys(load.clients)) this.#operations[region] = [];
  }

  /**
   * Resolves when the time is over and all clients have their answers. Rejects with an error that no cluster causes.
   */
  async run(): Promise<Measured> {
    const { clients, durationMs } = this.#load;
    const all = Object.entries(clients).flatMap(([region, count]) => Array.from({ length: count }, () => region));
    await Promise.all(all.map((region, index) => this.#work(region, index, all.length)));
    return {
      lastedMs: durationMs,
      operations: this.#operations,
      failed: this.#failures.length,
      failures: this.#failures,
      withoutServiceMs: this.#gap.upTo(this.#startMs + durationMs),
    };
  }

  async #work(region: string, index: number, count: number): Promise<void> {
    const { client, close } = runningOf(this.#cluster).openClient({
      place: { delayMs: (path) => this.#places.delayMs(region, path), number: index, timeoutMs: this.#load.timeoutMs },
    });
    const cluster = clientOf(this.#cluster, client);
    const random = this.#random.fork(`client ${index}`);
    const pace = { endMs: this.#startMs + this.#load.durationMs, rate: this.#load.rate * count };
    const operate = () => this.#operate(region, { cluster, client: index, random });
    try {
      await runClient(cluster, operate, pace, { client: index, clients: count });
    } finally {
      close();
    }
  }

  async #operate(
    region: string,
    own: { readonly cluster: Cluster; readonly client: number; readonly random: Random },
  ): Promise<OutcomeKind> {
    const { cluster } = own;
    const beganMs = cluster.nowMs();
    const outcome = await attempt(() =>
      this.#load.workload({ ...own, signal: this.#signal, record: (_call, run) => run() }),
    );
    const nowMs = cluster.nowMs();
    const operation = { atMs: beganMs - this.#startMs, ms: nowMs - beganMs };
    if (outcome.type === 'done') {
      this.#operations[region]?.push(operation);
      if (nowMs <= this.#startMs + this.#load.durationMs) this.#gap.note(nowMs);
    } else if (outcome.type === 'failed') throw outcome.error;
    else this.#failures.push({ ...operation, isUnclear: outcome.type === 'unclear' });
    return outcome.type;
  }
}
