/**
 * Records the coverage of a simulated run, and messages at which a fault could be injected. A coverage point is a kind
 * of message that an actor sends, with the kind of input that it was handling and the state of the cluster.
 */

import { fnv1a } from '../../../base/hash.ts';
import { Random } from '../../../base/random.ts';
import type { InputBody } from '../../../runtime/actor/input.ts';
import { bodyTypeOf, operation } from '../../../runtime/host/envelope.ts';
import type { Disturbance } from '../../../runtime/host/faults.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import type { Message } from '../../../store/raft/message.ts';
import { raftMessageOf } from '../engine/flood.ts';
import { Recorder } from '../engine/recorder.ts';
import type { FaultName } from '../faults/kinds.ts';
import { faultLabel, targetType } from './draw-faults.ts';
import type { RareSituation } from './rare-situations.ts';
import { rareInput, rareMessage } from './rare-situations.ts';

export interface Coverage {
  /** The number of messages. It stands for the CPU time, and is the same on every machine. */
  readonly messages: number;
  readonly points: readonly number[];
  readonly rare: readonly RareSituation[];
  /** The faults that happened; see `faultLabel`. */
  readonly faults: readonly string[];
  readonly injectionPoints: readonly InjectionPoint[];
  /** The clients that can have faults of their own. */
  readonly clients: readonly string[];
}

/** A message at which a fault can be injected. */
export interface InjectionPoint {
  readonly number: number;
  /** Messages of one kind are alike, so one kind is not chosen more often because it has more messages. */
  readonly kind: string;
  /** The members and clients at both ends. */
  readonly members: readonly string[];
}

/** The number of injection points that are kept for each kind of message. */
const keptMax = 4;
/** After this time, an election does not count as recent any more. */
const recentMs = 300;

export class CoverageRecorder extends Recorder {
  readonly #random: Random;
  readonly #points = new Set<number>();
  readonly #rare = new Set<RareSituation>();
  readonly #faults = new Set<string>();
  readonly #clients = new Set<string>();
  readonly #injectionPoints = new Map<string, { seen: number; readonly kept: InjectionPoint[] }>();
  /** The kind of the last input of each actor. */
  readonly #inputs = new Map<string, string>();
  #term = 0;
  #electedMs = 0;
  /** The number of members that are killed or paused. */
  #down = 0;
  #messages = 0;

  /** `random` chooses the injection points. */
  constructor(random: Random) {
    super();
    this.#random = random;
  }

  coverage(): Coverage {
    return {
      messages: this.#messages,
      points: [...this.#points],
      rare: [...this.#rare],
      faults: [...this.#faults],
      injectionPoints: [...this.#injectionPoints.values()].flatMap(({ kept }) => kept),
      clients: [...this.#clients],
    };
  }

  /** Must be called with each event of the cluster. */
  happened(event: { readonly type: string; readonly fault?: unknown; readonly targets?: readonly string[] }): void {
    const { type, fault, targets = [] } = event;
    if (type === 'killed' || type === 'paused') this.#down += 1;
    if (type === 'restarted' || type === 'resumed') this.#down = Math.max(0, this.#down - 1);
    if (type === 'faultBegan') this.#faults.add(faultLabel(fault as FaultName, targetType(targets[0] ?? '')));
  }

  override sends(message: SentMessage, planned: Disturbance): Disturbance {
    const { envelope, from, to, atMs } = message;
    this.#messages = message.number;
    const raft = raftMessageOf(envelope);
    const kind = raft === null ? `${envelope[0]} ${bodyTypeOf(envelope)}` : kindOfRaft(raft);
    if (raft?.type === 'append' && raft.term > this.#term) {
      this.#term = raft.term;
      this.#electedMs = atMs;
    }
    this.#noteRare(rareMessage(envelope, raft));
    const isRecent = atMs - this.#electedMs < recentMs;
    const state = `${Math.min(this.#down, 2)} ${isRecent ? 'new leader' : ''}`;
    this.#points.add(fnv1a(`${partOf(from)} ${partOf(to)} ${kind} ${this.#inputs.get(from)} ${state}`));
    if (this.isOpen) this.#noteInjectionPoint(message, `${partOf(from)} ${kind} ${isRecent}`);
    return super.sends(message, planned);
  }

  override handles(path: string, input: InputBody): void {
    const body = 'body' in input ? (input.body as { readonly type?: string } | null) : null;
    this.#inputs.set(path, `${input.type} ${body?.type ?? ''}`);
    this.#noteRare(rareInput(input));
  }

  #noteRare(rare: RareSituation | null): void {
    if (rare !== null) this.#rare.add(rare);
  }

  /** Keeps some messages of each kind, all with the same probability. */
  #noteInjectionPoint(message: SentMessage, kindOfMessage: string): void {
    const { number, from, to } = message;
    const client = this.clientOf(message);
    if (client !== undefined) this.#clients.add(client);
    const members = [client ?? memberOf(from), memberOf(to)].filter((member) => /^(master|node|client)-/.test(member));
    if (members.length === 0) return;
    const kind = client === undefined ? kindOfMessage : `${kindOfMessage} ${kindOfRequest(message)}`;
    const points = this.#injectionPoints.get(kind) ?? { seen: 0, kept: [] };
    this.#injectionPoints.set(kind, points);
    points.seen += 1;
    const index = points.kept.length < keptMax ? points.kept.length : this.#random.integer(0, points.seen - 1);
    if (index < keptMax) points.kept[index] = { number, kind, members };
  }
}

function kindOfRaft(raft: Message): string {
  if (raft.type === 'append') return raft.entries.length > 0 ? 'append' : 'commit';
  if (raft.type === 'appendReply') return raft.rejection === null ? 'appended' : 'refused append';
  return 'granted' in raft ? `${raft.type} ${raft.granted}` : raft.type;
}

/** A client that is paused after a read does something else than one that is paused after a write. */
function kindOfRequest({ envelope }: SentMessage): string {
  const request = envelope[0] === operation.ask ? envelope[6].request : null;
  const { type, verb } = (request ?? {}) as { readonly type?: string; readonly verb?: string };
  return verb ?? type ?? '';
}

function memberOf(path: string): string {
  return path.split('/', 1)[0] ?? '';
}

/** Returns the role of an actor: `store` for `master-0/store`. */
function partOf(path: string): string {
  return path.slice(memberOf(path).length + 1);
}
