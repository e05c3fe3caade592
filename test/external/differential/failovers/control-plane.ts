/** What a scenario can do with a control plane, whether it consists of the real programs or is ours. */
import type { Observable } from 'rxjs';
import type { Tree } from '../request.ts';

export type Role = 'store' | 'controllers' | 'scheduler';

export type Part = Role | 'api';

export interface Layout {
  /** The parts of `master-0`, `master-1` and so on. A master that was removed has none. */
  readonly masters: readonly (readonly Part[])[];
  /** A load balancer has the address `balancer`. */
  readonly hasBalancer?: boolean;
  readonly quotaBytes?: number;
  /** Each API server knows all replicas, as with an external etcd. Default: only its own, as with kubeadm. */
  readonly usesAllReplicas?: true;
}

export const allParts: readonly Part[] = ['store', 'api', 'controllers', 'scheduler'];

/** Targets and peers are masters, such as `master-0`, or their parts, such as `master-0/store`. */
export type Fault = { readonly target: string } & (
  | { readonly type: 'kill' | 'pause' | 'restart' | 'slow' }
  | { readonly type: 'slowDisk'; readonly byMs: number }
  | { readonly type: 'cut'; readonly peers: readonly string[] }
  | { readonly type: 'delay'; readonly peers: readonly string[]; readonly byMs: number }
);

/** The share of the time in which a slow part runs. */
export const slowness = { runMs: 100, ofMs: 500 } as const;

export function isWithin(part: string, target: string): boolean {
  return part === target || part.startsWith(`${target}/`);
}

export function mastersWith({ masters }: Layout, part: Part): readonly string[] {
  return masters.flatMap((parts, index) => (parts.includes(part) ? [`master-${index}`] : []));
}

/** Returns the layout in which a master, which can be a new one, has these parts. */
export function withMaster(layout: Layout, master: string, parts: readonly Part[]): Layout {
  const index = Number(master.split('-')[1]);
  return { ...layout, masters: layout.masters.toSpliced(index, 1, parts) };
}

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Path and query. */
  readonly target: string;
  readonly body?: Tree;
}

/** The code is `noAnswer` if the connection was refused or broken. */
export interface Answer {
  readonly code: number;
  readonly text: string;
}

/** A client that sends each request once, to the API server of one master or to the `balancer`. */
export interface Client {
  /** Emits the response in pieces, the first one without text. Fails if the connection is refused or breaks. */
  open$(master: string, call: Call): Observable<Answer>;
  nowMs(): number;
  sleep(durationMs: number): Promise<void>;
}

export interface ControlPlane extends Client, AsyncDisposable {
  readonly layout: Layout;
  leaderOf(role: Role): Promise<string>;
  moveStoreLeader(to: string): Promise<void>;
  /** Adds a replica as a learner, promotes it unless `isLearner`, and starts the other parts. Resolves with its name. */
  addMaster(parts: readonly Part[], options?: { readonly isLearner?: boolean }): Promise<string>;
  promoteMaster(master: string): Promise<void>;
  /** Stops the other parts of a master, and removes its replica from the members. */
  removeMaster(master: string): Promise<void>;
  /** Resolves with a function that ends the fault. A `restart` is graceful, and is over when this resolves. */
  inject(fault: Fault): Promise<() => Promise<void>>;
  /** Ends all faults. Resolves when all parts serve or stand by. */
  repair(): Promise<void>;
}

/** Resolves with the first result that is neither undefined nor false. */
export async function until<T>(
  client: Client,
  what: string,
  look: () => Promise<T | undefined | false>,
  pauseMs = 100,
): Promise<T> {
  const endMs = client.nowMs() + 120_000;
  while (client.nowMs() < endMs) {
    const result = await look();
    if (result !== undefined && result !== false) return result;
    await client.sleep(pauseMs);
  }
  throw new Error(`waited two minutes for ${what}`);
}
