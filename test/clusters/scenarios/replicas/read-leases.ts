/**
 * Checks the promise on which `readMode: 'lease'` rests: a replica that answers a heartbeat helps no election for an
 * election timeout from its arrival, unless the leader has died or has asked for it. A broken promise gives an old
 * reply only with several further faults at the right times, so the messages themselves are checked.
 */
import type { StoreState } from '../../../../actors/store/step-machine.ts';
import type { Effect } from '../../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../../src/runtime/actor/input.ts';
import type { StoreProtocol } from '../../../../src/store/protocol/store.ts';
import { noRound } from '../../../../src/store/raft/read-rounds.ts';
import type { PeerMessage } from '../../../../src/store/replica/peer-message.ts';
import type { Evidence } from './evidence.ts';

export class ReadLeases {
  readonly #evidence: Evidence;
  /** The last reply of each replica, also from its former lives. */
  readonly #granted = new Map<number, { leader: number; term: number; atMs: number }>();
  /** When each heartbeat first arrived, by `leader replica term round`. A disk can hold the reply back. */
  readonly #heardAtMs = new Map<string, number>();
  /** The terms whose leaders have asked for a successor. */
  readonly #handedOver = new Set<number>();
  /** The replicas whose death the current turn has reported. */
  readonly #dead = new Set<number | undefined>();

  constructor(evidence: Evidence) {
    this.#evidence = evidence;
  }

  take({ idOf, args: { id } }: StoreState, input: Input<StoreProtocol>, nowMs: number): void {
    if (input.type === 'watched' && input.status === 'terminated') {
      const peer = idOf.get(input.path);
      this.#dead.add(peer);
      for (const key of this.#heardAtMs.keys()) if (key.startsWith(`${peer} ${id} `)) this.#heardAtMs.delete(key);
    }
    const message = input.type === 'tell' && input.body.message.type === 'raft' ? input.body.message.message : null;
    if (message?.type !== 'heartbeat') return;
    const key = `${message.from} ${id} ${message.term} ${message.readContext}`;
    if (!this.#heardAtMs.has(key)) this.#heardAtMs.set(key, nowMs);
  }

  /** Takes the effects of a turn. */
  check({ args: { id, timing, tickMs } }: StoreState, effects: readonly Effect[], nowMs: number): void {
    if (timing.settings?.readMode !== 'lease') return;
    const messages = effects.flatMap((effect) => {
      const sent = effect.type === 'send' ? (effect.body as { message: PeerMessage }).message : null;
      return sent?.type === 'raft' ? [sent.message] : [];
    });
    for (const message of messages) {
      const { type, to: leader, term } = message;
      if (type === 'timeoutNow') this.#handedOver.add(term);
      if (type !== 'heartbeatReply' || message.readContext === noRound) continue;
      const atMs = this.#heardAtMs.get(`${leader} ${id} ${term} ${message.readContext}`);
      if (atMs !== undefined && atMs >= (this.#granted.get(id)?.atMs ?? 0))
        this.#granted.set(id, { leader, term, atMs });
    }
    if (this.#dead.has(this.#granted.get(id)?.leader)) this.#granted.delete(id);
    this.#dead.clear();
    const granted = this.#granted.get(id);
    if (granted === undefined) return;
    for (const message of messages) {
      const isVote = message.type === 'vote' || (message.type === 'voteReply' && message.granted);
      if (!isVote || message.term <= granted.term || this.#handedOver.has(message.term - 1)) continue;
      this.#evidence.marks.add('vote with a read lease');
      const afterMs = Math.round(nowMs - granted.atMs);
      if (afterMs >= (timing.electionTicks - 1) * tickMs || this.#handedOver.has(granted.term)) continue;
      this.#evidence.violations.push(`replica ${id} breaks the read lease of term ${granted.term} after ${afterMs} ms`);
    }
  }
}
