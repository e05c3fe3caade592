/**
 * Raft's InstallSnapshot: streams the leader's state to a follower that needs entries which are already compacted.
 * Chunks are sent with a sliding window, and unacknowledged ones are retransmitted. If the transfer stalls, it is
 * abandoned, and Raft requests a new one.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { mark } from '../../base/marks.ts';
import type { Message, ReplicaId } from '../raft/message.ts';
import { firstAskNumber } from './ask-numbers.ts';
import { snapshotRetryMs, snapshotStallMs, snapshotWindowChunks } from './limits.ts';
import type { PeerMessage } from './peer-message.ts';
import { type StateExport, StateImport } from './state-snapshot.ts';

export type SnapshotMessage = Message & { readonly type: 'snapshot' };
type Chunk = PeerMessage & { readonly type: 'snapshotChunk' };

/** The sending side of a transfer. Its Raft message is changed to refer to the state that is actually sent. */
export class OutgoingSnapshot {
  readonly to: ReplicaId;
  readonly transfer: number;
  readonly #source: StateExport;
  readonly #message: SnapshotMessage;
  #next: Uint8Array | null;
  readonly #unacknowledged: Chunk[] = [];
  #received = 0;
  /** Null until the time is first looked at. */
  #progressAtMs: MonotonicMs | null = null;
  #retryAfterMs = snapshotRetryMs;

  constructor(message: SnapshotMessage, transfer: number, source: StateExport) {
    this.to = message.to;
    this.transfer = transfer;
    this.#source = source;
    this.#message = { ...message, snapshot: source.metadata };
    this.#next = source.next();
    assert(this.#next !== null, 'a state has a head');
  }

  /** Returns the next chunks that fit into the window. */
  takeChunks(): Chunk[] {
    const chunks: Chunk[] = [];
    const window = this.#unacknowledged;
    while (this.#next !== null && window.length < snapshotWindowChunks) {
      const bytes = this.#next;
      this.#next = this.#source.next();
      const last = this.#next === null ? this.#message : null;
      const { from, to } = this.#message;
      const sequence = this.#received + window.length;
      const chunk: Chunk = { type: 'snapshotChunk', from, to, transfer: this.transfer, sequence, bytes, last };
      chunks.push(chunk);
      window.push(chunk);
    }
    assert((window[0]?.sequence ?? this.#received) === this.#received, 'the window begins at the first missing chunk');
    return chunks;
  }

  /** Returns the chunks to send again. The pauses double, because the receiver may only be slow. */
  takeOverdue(nowMs: MonotonicMs): readonly Chunk[] {
    const waitedMs = this.#waitedMs(nowMs);
    if (waitedMs < this.#retryAfterMs) return [];
    this.#retryAfterMs = 2 * waitedMs;
    return [...this.#unacknowledged];
  }

  /** Notes that all chunks below `received` have arrived. Returns true if these are all chunks. */
  progress(received: number, nowMs: MonotonicMs): boolean {
    const count = received - this.#received;
    if (count > 0 && count <= this.#unacknowledged.length) {
      this.#unacknowledged.splice(0, count);
      this.#received = received;
      this.#progressAtMs = nowMs;
      this.#retryAfterMs = snapshotRetryMs;
    }
    return this.#next === null && this.#unacknowledged.length === 0;
  }

  /** Returns whether there was no acknowledgement for too long. */
  isStalled(nowMs: MonotonicMs): boolean {
    return this.#waitedMs(nowMs) >= snapshotStallMs;
  }

  /** Releases the state. */
  close(): void {
    this.#source.close();
  }

  #waitedMs(nowMs: MonotonicMs): number {
    this.#progressAtMs ??= nowMs;
    return nowMs - this.#progressAtMs;
  }
}

/** A completely received state. `chunks` are its bytes, for the disk. */
export interface ReceivedSnapshot {
  readonly message: SnapshotMessage;
  readonly state: StateImport;
  readonly chunks: readonly Uint8Array[];
}

/** The receiving side: the newest transfer from one sender. */
export class IncomingSnapshot {
  readonly transfer: number;
  #state = new StateImport();
  #chunks: Uint8Array[] = [];
  #received = 0;
  /** Chunks that arrived out of order. */
  readonly #early = new Map<number, Chunk>();
  #isDone = false;

  constructor(transfer: number) {
    this.transfer = transfer;
  }

  /** The number of chunks that arrived without a gap. */
  get received(): number {
    return this.#received;
  }

  /** Takes a chunk. Returns the state when it is complete and valid, once, and otherwise null. */
  take(chunk: Chunk): ReceivedSnapshot | null {
    assert(chunk.transfer === this.transfer, 'a chunk of this transfer', { transfer: this.transfer });
    if (this.#isDone || chunk.sequence < this.received) return null;
    this.#early.set(chunk.sequence, chunk);
    for (let next = this.#early.get(this.received); next !== undefined; next = this.#early.get(this.received)) {
      this.#early.delete(next.sequence);
      this.#state.push(next.bytes);
      this.#chunks.push(next.bytes);
      this.#received += 1;
      if (next.last !== null) return this.#finish(next.last);
    }
    return null;
  }

  #finish(message: SnapshotMessage): ReceivedSnapshot | null {
    const state = this.#state;
    const chunks = this.#chunks;
    assert(chunks.length === this.#received, 'a complete state has all its chunks', { received: this.#received });
    this.#isDone = true;
    this.#state = new StateImport();
    this.#chunks = [];
    const metadata = state.verify();
    return metadata?.index === message.snapshot.index ? { message, state, chunks } : null;
  }
}

/** All transfers of one replica, in both directions. For each peer and direction there is at most one, the newest. */
export class SnapshotTransfers {
  readonly #outgoing = new Map<ReplicaId, OutgoingSnapshot>();
  readonly #incoming = new Map<ReplicaId, IncomingSnapshot>();
  #nextTransfer: number;

  /**
   * `session` numbers this incarnation of the replica. Receivers rely on transfer numbers increasing across restarts.
   */
  constructor(session: number) {
    this.#nextTransfer = firstAskNumber(session);
  }

  /** Starts a transfer and returns its first chunks. Replaces an older transfer to the same peer. */
  start(message: SnapshotMessage, source: StateExport): Chunk[] {
    assert(message.to !== message.from, 'a state goes to another replica', { to: message.to });
    this.#outgoing.get(message.to)?.close();
    const outgoing = new OutgoingSnapshot(message, this.#nextTransfer, source);
    this.#nextTransfer += 1;
    mark('snapshotSent');
    this.#outgoing.set(message.to, outgoing);
    return outgoing.takeChunks();
  }

  /** Takes an acknowledgement. Returns the next chunks, and whether the transfer is complete. */
  onProgress(
    message: PeerMessage & { readonly type: 'snapshotProgress' },
    nowMs: MonotonicMs,
  ): { readonly isDone: boolean; readonly chunks: Chunk[] } {
    const outgoing = this.#outgoing.get(message.from);
    if (outgoing?.transfer !== message.transfer) return { isDone: false, chunks: [] };
    const isDone = outgoing.progress(message.received, nowMs);
    if (isDone) this.#outgoing.delete(message.from);
    return { isDone, chunks: outgoing.takeChunks() };
  }

  /**
   * Takes a chunk. Returns the acknowledgement, and the state after the last chunk. Ignores chunks of old transfers.
   */
  onChunk(chunk: Chunk): { readonly reply: PeerMessage; readonly received: ReceivedSnapshot | null } | null {
    let incoming = this.#incoming.get(chunk.from);
    if (incoming === undefined || incoming.transfer < chunk.transfer) {
      incoming = new IncomingSnapshot(chunk.transfer);
      this.#incoming.set(chunk.from, incoming);
    }
    if (incoming.transfer !== chunk.transfer) return null;
    const received = incoming.take(chunk);
    const reply: PeerMessage = {
      type: 'snapshotProgress',
      from: chunk.to,
      to: chunk.from,
      transfer: chunk.transfer,
      received: incoming.received,
    };
    return { reply, received };
  }

  /** Returns the chunks that may have been lost. */
  takeOverdue(nowMs: MonotonicMs): Chunk[] {
    return [...this.#outgoing.values()].flatMap((outgoing) => outgoing.takeOverdue(nowMs));
  }

  /** Gives up the transfers without progress, and returns their peers. */
  takeStalled(nowMs: MonotonicMs): ReplicaId[] {
    const stalled = [...this.#outgoing.values()].filter((outgoing) => outgoing.isStalled(nowMs)).map(({ to }) => to);
    for (const peer of stalled) this.giveUp(peer);
    return stalled;
  }

  /** Gives up the transfer to one peer. Returns whether there was one. */
  giveUp(peer: ReplicaId): boolean {
    this.#outgoing.get(peer)?.close();
    return this.#outgoing.delete(peer);
  }

  /** Gives up all outgoing transfers, when this replica no longer leads. */
  stopSending(): void {
    for (const peer of this.#outgoing.keys()) this.giveUp(peer);
  }
}
