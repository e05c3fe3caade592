/**
 * The built-in stress workload `replicas`. Compares the replicas of the store: at one revision, all must have the same
 * keys. Clients seldom notice a replica that has lost something in a restart or with a snapshot, as long as it does not
 * lead.
 */

import { storePath } from '../../../cluster/topology/names.ts';
import type { Revision } from '../../../store/mvcc/key-value.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

/** The time for followers to reach a revision, and to respond. */
const followMs = 200;

export class Replicas extends Workload {
  readonly #invariant = this.invariant('all replicas have the same keys at one revision');

  async operate(): Promise<Attempt<Revision>> {
    const read = await this.measure(() => this.cluster.store.revision());
    if (read.type === 'done') await this.cluster.sleep(followMs).then(() => this.#compare(read.value));
    return read;
  }

  override async judge(): Promise<void> {
    const read = await this.read(() => this.cluster.store.revision());
    this.#invariant.doubt =
      read === null ? 'the store does not respond' : await this.settle(() => this.#compare(read.value));
  }

  /** Compares the replicas that respond. Resolves with the reason why one of them did not, or null. */
  async #compare(revision: Revision): Promise<string | null> {
    const mastersByDigest = new Map<string, string>();
    const doubts = this.cluster.inspection.roster.withPart('store').map(async (master) => {
      const options = { replica: storePath(master), timeoutMs: followMs };
      const reply = await attempt(() => this.cluster.store.request({ type: 'hash', revision }, 'hash', options));
      if (reply.type === 'done') mastersByDigest.set(reply.value.digest, master);
      return reply.type === 'done' ? [] : [`${master}: ${reply.error.message}`];
    });
    const [doubt = null] = (await Promise.all(doubts)).flat();
    const [one, other] = mastersByDigest.values();
    if (other !== undefined) this.#invariant.note(`${one} and ${other} differ at revision ${revision}`);
    return doubt;
  }
}
