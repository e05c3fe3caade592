/**
 * Compares the replicas of the store: at one revision, all must have the same keys. Clients seldom notice a replica
 * that has lost something in a restart or with a snapshot, as long as it does not lead.
 */
import type { Revision } from '../../../../src/store/mvcc/key-value.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

/** The time for followers to reach a revision, and to answer. */
const followMs = 200;

export class Replicas implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariant: WorkloadInvariant;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariant = context.invariant('all replicas have the same keys at one revision');
  }

  async operate(): Promise<OutcomeKind> {
    const { cluster } = this.#context;
    const read = await this.#context.measure(() => cluster.store.revision());
    if (read.type !== 'done') return read.type;
    await cluster.sleep(followMs);
    await this.#compare(read.value);
    return read.type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster } = this.#context;
    const read = await this.#context.read(() => cluster.store.revision());
    const doubt =
      read === null ? 'the store does not answer' : await this.#context.settle(() => this.#compare(read.value));
    return [this.#invariant.finding(doubt)];
  }

  /** Compares the replicas that answer. Resolves with the reason why one of them did not, or null. */
  async #compare(revision: Revision): Promise<string | null> {
    const { cluster } = this.#context;
    const asked = cluster.masters().map(async (master) => {
      const options = { replica: storePath(master), timeoutMs: followMs };
      return {
        master,
        answer: await attempt(() => cluster.store.request({ type: 'hash', revision }, 'hash', options)),
      };
    });
    let first: { readonly master: string; readonly digest: string } | undefined;
    let doubt: string | null = null;
    for (const { master, answer } of await Promise.all(asked)) {
      if (answer.type !== 'done') {
        doubt = `${master}: ${answer.error.message}`;
        continue;
      }
      const { digest } = answer.value;
      first ??= { master, digest };
      if (digest !== first.digest) this.#invariant.note(`${first.master} and ${master} differ at revision ${revision}`);
    }
    return doubt;
  }
}
