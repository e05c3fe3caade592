/**
 * Counts the situations that a simulated run reaches, and notes messages at which a fault could be placed. A situation
 * is a kind of message that an actor sends, with the kind of input that it was handling and the state of the cluster.
 */
import { fnv1a } from '../../../base/hash.ts';
import type { Random } from '../../../base/random.ts';
import type { InputBody } from '../../../runtime/actor/input.ts';
import { bodyTypeOf, type Envelope, operation } from '../../../runtime/host/envelope.ts';
import type { Disturbance } from '../../../runtime/host/faults.ts';
import type { Inspector, SentMessage } from '../../../runtime/host/inspector.ts';
import type { Message } from '../../../store/raft/message.ts';
import type { PeerMessage } from '../../../store/replica/peer-message.ts';
import { type RareSituation, rareInput, rareMessage } from './rare-situations.ts';

/** A message at which a fault can be placed. */
export interface Place {
  readonly number: number;
  /** Messages of one kind are alike, so one kind is not chosen more often because it has more messages. */
  readonly kind: string;
  /** The members at both ends. */
  readonly members: readonly string[];
}

/** The number of places that are kept for each kind of message. */
const placesMax = 4;
/** After this time, an election does not count as recent any more. */
const recentMs = 300;

export class CoverageRecorder implements Inspector {
  readonly #way: Inspector;
  readonly #random: Random;
  readonly #situations = new Set<number>();
  readonly #rare = new Set<RareSituation>();
  readonly #places = new Map<string, { seen: number; readonly kept: Place[] }>();
  /** The kind of the last input of each actor. */
  readonly #inputs = new Map<string, string>();
  #term = 0;
  #electedMs = 0;
  /** The number of members that are killed or paused. */
  #down = 0;
  #isOpen = false;
  #messages = 0;

  /** `random` chooses the places. */
  constructor(way: Inspector, random: Random) {
    this.#way = way;
    this.#random = random;
  }

  get messages(): number {
    return this.#messages;
  }

  get situations(): readonly number[] {
    return [...this.#situations];
  }

  get rare(): readonly RareSituation[] {
    return [...this.#rare];
  }

  get places(): readonly Place[] {
    return [...this.#places.values()].flatMap(({ kept }) => kept);
  }

  /** From now on, faults can be placed. */
  open(): void {
    this.#isOpen = true;
  }

  /** Must be called with each event of the cluster. */
  happened(type: string): void {
    if (type === 'killed' || type === 'paused') this.#down += 1;
    if (type === 'restarted' || type === 'resumed') this.#down = Math.max(0, this.#down - 1);
  }

  sends(message: SentMessage, planned: Disturbance): Disturbance {
    const { envelope, from, to, atMs } = message;
    this.#messages = message.number;
    const kind = kindOf(envelope);
    const raft = raftMessageOf(envelope);
    if (raft?.type === 'append' && raft.term > this.#term) {
      this.#term = raft.term;
      this.#electedMs = atMs;
    }
    this.#noteRare(rareMessage(envelope, raft));
    const isRecent = atMs - this.#electedMs < recentMs;
    const state = `${Math.min(this.#down, 2)} ${isRecent ? 'new leader' : ''}`;
    this.#situations.add(fnv1a(`${partOf(from)} ${partOf(to)} ${kind} ${this.#inputs.get(from)} ${state}`));
    if (this.#isOpen) this.#notePlace(message, `${partOf(from)} ${kind} ${isRecent}`);
    return this.#way.sends(message, planned);
  }

  arrived(): void {}

  handles(path: string, input: InputBody): void {
    const body = 'body' in input ? (input.body as { readonly type?: string } | null) : null;
    this.#inputs.set(path, `${input.type} ${body?.type ?? ''}`);
    this.#noteRare(rareInput(input));
  }

  momentOf(number: number): number | null {
    return this.#way.momentOf(number);
  }

  latencyMs(...delay: Parameters<Inspector['latencyMs']>): number {
    return this.#way.latencyMs(...delay);
  }

  turnDelayMs(...delay: Parameters<Inspector['turnDelayMs']>): number {
    return this.#way.turnDelayMs(...delay);
  }

  #noteRare(rare: RareSituation | null): void {
    if (rare !== null) this.#rare.add(rare);
  }

  /** Keeps some messages of each kind, all with the same probability. */
  #notePlace({ number, from, to }: SentMessage, kind: string): void {
    const members = [memberOf(from), memberOf(to)].filter((member) => /^(master|node)-/.test(member));
    if (members.length === 0) return;
    const places = this.#places.get(kind) ?? { seen: 0, kept: [] };
    this.#places.set(kind, places);
    places.seen += 1;
    const index = places.kept.length < placesMax ? places.kept.length : this.#random.integer(0, places.seen - 1);
    if (index < placesMax) places.kept[index] = { number, kind, members };
  }
}

function kindOf(envelope: Envelope): string {
  const raft = raftMessageOf(envelope);
  if (raft === null) return `${envelope[0]} ${bodyTypeOf(envelope)}`;
  if (raft.type === 'append') return raft.entries.length > 0 ? 'append' : 'commit';
  if (raft.type === 'appendReply') return raft.rejection === null ? 'appended' : 'refused append';
  return 'granted' in raft ? `${raft.type} ${raft.granted}` : raft.type;
}

function raftMessageOf(envelope: Envelope): Message | null {
  if (envelope[0] !== operation.tell || envelope[4].type !== 'peer') return null;
  const message = envelope[4].message as PeerMessage;
  return message.type === 'raft' ? message.message : null;
}

function memberOf(path: string): string {
  return path.split('/', 1)[0] ?? '';
}

/** Returns the role of an actor: `store` for `master-0/store`. */
function partOf(path: string): string {
  return path.slice(memberOf(path).length + 1);
}
