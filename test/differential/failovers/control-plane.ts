/** What a scenario can do with a control plane, whether it consists of the real programs or is ours. */
import type { Observable } from 'rxjs';
import type { Tree } from '../request.ts';

export type Role = 'store' | 'controllers' | 'scheduler';

export interface Layout {
  readonly masters: number;
  readonly quotaBytes?: number;
  /** Each API server knows all replicas, as with an external etcd. Default: only its own, as with kubeadm. */
  readonly usesAllReplicas?: true;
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

/** A client that sends each request once, to the API server of one master. */
export interface Client {
  /** Emits the response in pieces, the first one without text. Fails if the connection is refused or breaks. */
  open$(master: string, call: Call): Observable<Answer>;
  nowMs(): number;
  sleep(durationMs: number): Promise<void>;
}

/** Parts have names such as `master-0/store`. The others of a master are `api`, `controllers` and `scheduler`. */
export interface ControlPlane extends Client, AsyncDisposable {
  readonly masters: readonly string[];
  leaderOf(role: Role): Promise<string>;
  kill(part: string): Promise<void>;
  pause(part: string): Promise<void>;
  restartGracefully(part: string): Promise<void>;
  /** Separates the replica of a master from the other replicas. */
  cutOff(master: string): Promise<void>;
  slowDisk(master: string, byMs: number): Promise<void>;
  /** Ends all faults. Resolves when all parts serve or stand by. */
  repair(): Promise<void>;
}

/** Resolves with the first result that is neither undefined nor false. */
export async function until<T>(client: Client, what: string, look: () => Promise<T | undefined | false>): Promise<T> {
  const endMs = client.nowMs() + 120_000;
  while (client.nowMs() < endMs) {
    const result = await look();
    if (result !== undefined && result !== false) return result;
    await client.sleep(100);
  }
  throw new Error(`waited two minutes for ${what}`);
}
