/** The client of the demo's shop: sends one purchase after another, and counts failures. */

import { setTimeout as delay } from 'node:timers/promises';
import { directFetch } from '../../platform/system/direct-fetch.ts';
import { Deadline, realTime } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';

export interface Purchases {
  readonly made: number;
  /** The reasons of failed purchases. */
  readonly failures: readonly string[];
}

const products = ['apple', 'bread', 'cheese'];
/** The pause between two purchases. */
const pauseMs = 5;
const maxWaitMs = 10_000;

export class Customer {
  readonly #shop: string;
  readonly #failures: string[] = [];
  #made = 0;
  #isLeaving = false;
  readonly #visit: Promise<void>;

  /** Starts to buy at once. `shop` is the URL of the shop's page. */
  constructor(shop: string) {
    this.#shop = shop;
    this.#visit = this.#buy();
  }

  /** Stops after the current purchase. */
  async leave(): Promise<Purchases> {
    this.#isLeaving = true;
    await this.#visit;
    return { made: this.#made, failures: this.#failures };
  }

  async #buy(): Promise<void> {
    for (let turn = 0; !this.#isLeaving; turn += 1) {
      const failure = await failureOf('POST', new URL(`/buy?product=${products[turn % products.length]}`, this.#shop));
      if (failure === null) this.#made += 1;
      else this.#failures.push(failure);
      await delay(pauseMs);
    }
  }
}

/** Resolves when all parts of the shop respond. Proxies learn of a pod a moment after it has become ready. */
export async function untilOpen(shop: string): Promise<void> {
  const deadline = new Deadline(realTime, maxWaitMs);
  for (const path of ['/prices', '/sold']) {
    let failure: string | null = null;
    const isOpen = await waitUntil(deadline, async () => {
      failure = await failureOf('GET', new URL(path, shop));
      return failure === null;
    });
    if (!isOpen) throw new Error(`${path} of the shop is not responding: ${failure}`);
  }
}

/** Sends a request. Returns the reason of a failure, or null. */
async function failureOf(method: string, url: URL): Promise<string | null> {
  try {
    const response = await directFetch(url, {
      method,
      // With a kept connection, all purchases would go to the same pod.
      headers: { connection: 'close' },
      signal: AbortSignal.timeout(maxWaitMs),
    });
    const text = await response.text();
    return response.ok ? null : `${response.status} ${text.trim()}`;
  } catch (error) {
    const { cause, message } = error as Error;
    return cause instanceof Error ? cause.message : message;
  }
}

/** Returns the number of orders that the shop has. */
export async function ordersKept(shop: string): Promise<number> {
  return Number(await (await directFetch(new URL('/sold', shop))).text());
}
