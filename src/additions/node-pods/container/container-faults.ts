/**
 * Enforces the injected faults of a pod inside the worker thread of one of its containers: the delay and loss on its
 * network links, and its pause. The node sends the current faults over the thread's message port.
 */
import { randomInt } from 'node:crypto';
import type { MessagePort } from 'node:worker_threads';
import { Random } from '../../../base/random.ts';
import {
  type ContainerStartup,
  type FromContainer,
  runStates,
  type ToContainer,
} from '../../../kubernetes/ports/container-thread.ts';
import {
  isBroken,
  isHealthy,
  type Link,
  type PacketFault,
  PodLinks,
  type PodLocation,
} from '../../../kubernetes/ports/pod-faults.ts';
import { datagramDelayMs, segmentDelayMs } from '../../../node/network/packet-times.ts';

/** A request that needs a reply: the handshake of a connection, or a DNS query. */
interface RoundTrip {
  readonly linkOf: (links: PodLinks) => Link;
  readonly timeoutMs: number;
  /** Is called with true when the round trip has succeeded, or with false after the timeout. */
  readonly go: (isThrough: boolean) => void;
}

export class ContainerFaults {
  readonly #random = new Random(randomInt(2 ** 32));
  readonly #location: PodLocation;
  readonly #state: Int32Array;
  readonly #port: MessagePort;
  /** The round trips that wait for the end of a cut. */
  readonly #waiting = new Set<() => void>();
  #links: PodLinks;

  constructor(
    { location, faults, runState }: Pick<ContainerStartup, 'location' | 'faults' | 'runState'>,
    port: MessagePort,
  ) {
    this.#location = location;
    this.#state = new Int32Array(runState);
    this.#port = port;
    this.#links = new PodLinks(faults, location);
    port.on('message', (message: ToContainer) => {
      if (message.type !== 'faults') return;
      this.#links = new PodLinks(message.faults, this.#location);
      port.postMessage({ type: 'faultsApplied' } satisfies FromContainer);
      this.blockWhilePaused();
      for (const retry of this.#waiting) retry();
    });
    port.unref();
  }

  get links(): PodLinks {
    return this.#links;
  }

  /** Blocks the thread while its pod is paused. Ends it if it is killed meanwhile. */
  blockWhilePaused(): void {
    for (;;) {
      const state = Atomics.compareExchange(this.#state, 0, runStates.paused, runStates.blocked);
      if (state === runStates.running) return;
      if (state === runStates.killed) break;
      if (state === runStates.paused) this.#port.postMessage({ type: 'blocked' } satisfies FromContainer);
      Atomics.wait(this.#state, 0, runStates.blocked);
    }
    process.removeAllListeners('exit');
    process.exit();
  }

  /** Returns the delay of a datagram, or null if it is lost. */
  datagramDelayMs(fault: PacketFault): number | null {
    return datagramDelayMs(fault, this.#random);
  }

  /**
   * Calls `go` when a packet could have crossed a link in both directions, which is at once without faults. The wait
   * keeps the thread alive. Returns the function that cancels it.
   */
  roundTrip({ linkOf, timeoutMs, go }: RoundTrip): () => void {
    if (isHealthy(linkOf(this.#links))) {
      go(true);
      return () => {};
    }
    let inFlight: NodeJS.Timeout | undefined;
    const cancel = (): void => {
      clearTimeout(timeout);
      clearTimeout(inFlight);
      this.#waiting.delete(attempt);
    };
    const finish = (isThrough: boolean): void => {
      cancel();
      go(isThrough);
    };
    const attempt = (): void => {
      const link = linkOf(this.#links);
      if (isBroken(link)) return void this.#waiting.add(attempt);
      this.#waiting.delete(attempt);
      const delayMs = segmentDelayMs(link.out, this.#random) + segmentDelayMs(link.back, this.#random);
      inFlight = setTimeout(() => (isBroken(linkOf(this.#links)) ? attempt() : finish(true)), delayMs);
    };
    const timeout = setTimeout(finish, timeoutMs, false);
    attempt();
    return cancel;
  }
}
