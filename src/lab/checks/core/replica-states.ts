/**
 * Checks that store replicas which have applied the same entries have the same state: keys with their history, the
 * compaction, leases, sessions and members. That also holds for one replica before and after a restart or a snapshot.
 * `ModelCheck` calls this during a simulated run.
 */
import { everyKey } from '../../../store/mvcc/key-range.ts';
import type { Keyspace } from '../../../store/mvcc/keyspace.ts';
import type { Replica } from '../../../store/replica/replica.ts';

type AppliedState = Pick<Replica, 'appliedIndex' | 'keyspace' | 'leases' | 'status'>;

/** A replica that is further behind is not compared. */
const statesMax = 10_000;

export class ReplicaStates {
  /** The first state that was seen after each entry. */
  readonly #states = new Map<number, Readonly<Record<string, unknown>>>();
  /** A restart or a snapshot gives a replica another keyspace. */
  readonly #compared = new WeakMap<Keyspace, number>();
  #epoch = 0;

  /** Returns how the replica differs, or null. `epoch` changes when a recovery has rewritten the log. */
  compare(replica: AppliedState, epoch: number): string | null {
    const { appliedIndex: index, keyspace } = replica;
    const compared = this.#compared.get(keyspace);
    if (compared === index || index === 0) return null;
    this.#compared.set(keyspace, index);
    if (epoch !== this.#epoch || this.#states.size >= statesMax) this.#states.clear();
    this.#epoch = epoch;
    const {
      revision,
      compactRevision,
      keys,
      bytes,
      leases,
      membership: { voters, learners },
      hashes,
    } = replica.status();
    const state = {
      revision,
      compactRevision,
      keys,
      bytes,
      leases,
      voters: `[${voters}]`,
      learners: `[${learners}]`,
      hash: hashes?.at(-1)?.hash,
    };
    const first: Readonly<Record<string, unknown>> = this.#states.get(index) ?? state;
    this.#states.set(index, first);
    const [name, value] = Object.entries(state).find((field) => first[field[0]] !== field[1]) ?? [];
    if (name !== undefined) return `has ${name} ${value} after entry ${index}, where a replica had ${first[name]}`;
    return compared === undefined ? attachmentProblem(replica) : null;
  }
}

/** A lease must know exactly its keys, because it deletes them. */
function attachmentProblem({ keyspace, leases }: AppliedState): string | null {
  const attached = leases.all().flatMap(({ id }) => leases.keysOf(id).map((key) => `${key} to lease ${id}`));
  const unmatched = new Set(attached);
  keyspace.scan(everyKey, null, ({ key, lease }) => {
    const attachment = `${key} to lease ${lease}`;
    if (lease !== 0 && !unmatched.delete(attachment)) unmatched.add(attachment);
    return true;
  });
  const [odd] = unmatched;
  return odd === undefined ? null : `has keys and leases that differ in the attachment of ${odd}`;
}
