/**
 * Gives what pods do the numbers of messages, so that triggers, traces and replays see it. The bytes stay in the
 * simulated network, and the inspectors get an envelope that describes them.
 */
import type { Fate, Station, TrafficObserver } from '../../node/network/simulated/network.ts';
import { type Envelope, operation } from '../../runtime/host/delivery/envelope.ts';
import { undisturbed } from '../../runtime/host/faults/link-faults.ts';
import { type Traffic, TrafficBody } from '../../runtime/host/traffic.ts';
import type { Universe } from '../../runtime/sim/universe.ts';
import { Secrets } from './secrets.ts';
import { TrafficReader } from './traffic-reader.ts';

const unchanged: Fate = { isLost: false, delayMs: 0 };

export class Announcer {
  readonly #universe: Universe;
  readonly #secrets = new Secrets();
  #lastRequest = 0;

  constructor(universe: Universe) {
    this.#universe = universe;
    universe.messages.listeners.add(this.#secrets.learn);
  }

  readonly observe = (): TrafficObserver => {
    const reader = new TrafficReader(this.#secrets);
    const unanswered: number[] = [];
    return {
      wrote: (from, to, bytes, isHeld) => {
        this.#universe.trace.addNumber(this.#universe.nowMs);
        this.#universe.trace.addBytes(bytes);
        const traffic = reader.read(bytes, from.isApi === true || to.isApi === true);
        if (traffic === null) return unchanged;
        if (traffic.type === 'request') unanswered.push(++this.#lastRequest);
        const request = traffic.type === 'response' ? unanswered.shift() : this.#lastRequest;
        return this.#announce(from, to, { isHeld, ...traffic }, request);
      },
      ended: (from, to, how) => {
        const head = how === 'close' && unanswered.length > 0 ? 'close without a reply' : how;
        this.#announce(from, to, { type: 'connection', head }).arrived?.();
      },
    };
  };

  /** Announces something that happens within a pod. */
  note(pod: Station | undefined, head: 'start' | 'exit' | 'log' | 'sync' | 'lost', text: string): void {
    if (pod !== undefined) this.#announce(pod, pod, { type: 'note', head, payload: () => this.#secrets.redact(text) });
  }

  #announce({ name: from }: Station, { name: to }: Station, traffic: Traffic, request = 0): Fate {
    if (from === null || to === null) return unchanged;
    const { messages } = this.#universe;
    const body = new TrafficBody(traffic);
    const envelope = envelopeOf(from, to, body, request);
    const { copies, delayMs } = messages.hostInspector(from).sends(to, from, to, envelope, undisturbed);
    const arrived = (): void => messages.hostInspector(to).handles?.(to, { type: 'tell', body } as never);
    return { isLost: copies === 0, delayMs, arrived };
  }
}

function envelopeOf(from: string, to: string, body: TrafficBody, request: number): Envelope {
  if (body.type === 'request') return [operation.ask, to, from, 0, request, Infinity, body];
  return body.type === 'response' ? [operation.reply, request, body] : [operation.tell, to, from, 0, body];
}
