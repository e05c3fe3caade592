/**
 * Follows the leader election of an operator's replicas from their requests, and judges the writes of those that do not
 * lead.
 *
 * A former leader must stop one lease duration after its last renewal, because its own clock tells it that the Lease
 * has expired. A reply that names another holder does not yet require it to stop: the elector of client-go tries to
 * renew until its `renewDeadline` is over, whatever it reads, and the workers run until then. That time begins anew
 * when a paused process resumes, so the lease duration does, too. Models client-go tools/leaderelection.
 */
import { secondsText } from '../../../lab/reports/core/format.ts';

/** A write by a replica that does not hold the Lease. */
export interface UnleasedWrite {
  /**
   * - `inFlight`: it was sent while the replica was the leader, and reached the cluster later.
   * - `beforeDeadline`: it was sent after the Lease was lost, but before the replica's renew deadline.
   * - `late`: it was sent after that deadline. This is a failure.
   * - `standby`: the replica has never been the leader. This is a failure, unless the write is part of its startup.
   */
  readonly type: 'inFlight' | 'beforeDeadline' | 'late' | 'standby';
  /** The number of the replica, starting at 1. */
  readonly replica: number;
  /** Such as `create secrets default/web`. */
  readonly request: string;
  /** The time since the replica lost the Lease. 0 for `standby`. */
  readonly afterLossMs: number;
}

/** Failover times, counted from the start of a fault. */
export interface FailoverTimes {
  /** Until another replica held the Lease. Null if the leader kept it. */
  readonly takeoverMs: number | null;
  /** Until the cluster accepted a write from the leader. Null if there was none before the fault ended. */
  readonly firstWriteMs: number | null;
}

/** What a replica has written into a Lease. */
export interface LeaseRecord {
  /** Empty if the replica has released the Lease. */
  readonly holder: string;
  readonly durationMs: number;
  /** How old its `renewTime` was when the cluster answered. Default: 0. */
  readonly ageMs?: number;
}

/** The time in which one process of a replica has led. */
interface Term extends LeaseRecord {
  readonly renewedMs: number;
  resumedMs: number;
  lostMs: number | null;
}

/** Allows for the latency of a request, and for a process that has to wait for a CPU. */
const toleranceMs = 1_000;
const lateWritesMax = 5;

export class Election {
  readonly writes: UnleasedWrite[] = [];
  /** The Lease of the election, as `namespace/name`. Null until a replica holds one and another has asked for it. */
  lease: string | null = null;
  leader: number | null = null;
  /** Since when the leader holds the Lease. */
  acquiredMs = 0;
  /** The duration of the Lease at its last renewal. */
  durationMs = 0;
  readonly #askers = new Map<string, Set<number>>();
  readonly #terms = new Map<number, Term>();
  readonly #thefts = new Set<string>();
  /** The objects that replicas write when they start, such as the certificate of a webhook. */
  readonly #startObjects = new Set<string>();
  #hasStarted = false;

  /** The work that replicas have done although they have never led. */
  get standbyErrors(): readonly string[] {
    const work = this.writes.filter(
      ({ type, request }) => type === 'standby' && !this.#startObjects.has(objectOf(request)),
    );
    const texts = work.map(
      ({ replica, request }) => `replica ${replica} began to ${request} while the other one was the leader`,
    );
    return [...new Set(texts)].slice(0, lateWritesMax);
  }

  /** Takes note that the replicas have started, and that the scenario begins. */
  started(): void {
    this.#hasStarted = true;
  }

  /** The other violations so far. */
  get errors(): readonly string[] {
    const late = this.writes.filter(({ type }) => type === 'late');
    const texts = late.map(
      ({ replica, request, afterLossMs }) =>
        `replica ${replica} began to ${request} ${secondsText(afterLossMs)} after it had lost the Lease`,
    );
    const more = late.length > lateWritesMax ? [`and ${late.length - lateWritesMax} more such writes`] : [];
    return [...this.#thefts, ...texts.slice(0, lateWritesMax), ...more];
  }

  /** Takes note of a request for a Lease. A Lease that only one replica asks for is no election. */
  asked(replica: number, lease: string): void {
    this.#askers.set(lease, (this.#askers.get(lease) ?? new Set<number>()).add(replica));
  }

  /** Takes note of an accepted write of a Lease. */
  leaseWritten(replica: number, lease: string, record: LeaseRecord, atMs: number): void {
    // A list or a watch has no name, and can be meant for any Lease.
    const askers = [...this.#askers].flatMap(([name, some]) => (`${lease}/`.startsWith(`${name}/`) ? [...some] : []));
    if (record.holder !== '' && askers.some((other) => other !== replica)) this.lease ??= lease;
    if (lease !== this.lease) return;
    const former = this.#terms.get(this.leader ?? 0);
    // An elector can take over a little early: client-go compares renewals in whole seconds.
    if (former !== undefined && this.leader !== replica && atMs - former.renewedMs < former.durationMs / 3) {
      const cause = former.holder === record.holder ? `: both use the identity '${record.holder}'` : '';
      this.#thefts.add(`replica ${replica} took the Lease ${lease} while replica ${this.leader} held it${cause}`);
    }
    if (this.leader !== replica) this.acquiredMs = atMs;
    if (former !== undefined) former.lostMs = atMs;
    this.leader = record.holder === '' ? null : replica;
    if (this.leader === null) return;
    this.durationMs = record.durationMs;
    this.#terms.set(replica, { ...record, renewedMs: atMs - (record.ageMs ?? 0), resumedMs: atMs, lostMs: null });
  }

  resumed(replica: number, atMs: number): void {
    const term = this.#terms.get(replica);
    if (term !== undefined) term.resumedMs = atMs;
  }

  /** Takes note that the process of a replica has ended. The next one has never led. */
  ended(replica: number): void {
    this.#terms.delete(replica);
    if (this.leader === replica) this.leader = null;
  }

  /** Returns when a former leader must have stopped writing, or null if the replica is no former leader. */
  deadlineMs(replica: number): number | null {
    const term = this.#terms.get(replica);
    if (term === undefined || term.lostMs === null) return null;
    return Math.max(term.lostMs, term.resumedMs + term.durationMs) + toleranceMs;
  }

  /** Judges a write when it begins. Returns a function to call when the write is passed to the cluster. */
  writeBegun(replica: number, request: string, atMs: number): (sentMs: number) => void {
    const add = (type: UnleasedWrite['type'], nowMs: number): void => {
      const afterLossMs = Math.round(nowMs - (this.#terms.get(replica)?.lostMs ?? nowMs));
      this.writes.push({ type, replica, request, afterLossMs });
    };
    if (!this.#hasStarted) this.#startObjects.add(objectOf(request));
    const isLeader = this.leader === replica;
    const deadlineMs = this.deadlineMs(replica);
    if (deadlineMs !== null) add(atMs > deadlineMs ? 'late' : 'beforeDeadline', atMs);
    else if (!isLeader && this.leader !== null) add('standby', atMs);
    return (sentMs) => {
      if (isLeader && this.deadlineMs(replica) !== null) add('inFlight', sentMs);
    };
  }
}

/** Returns a request without its verb. */
function objectOf(request: string): string {
  return request.slice(request.indexOf(' ') + 1);
}
