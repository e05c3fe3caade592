/**
 * Functions of a program that replace the servers of webhooks and extension API servers in a simulated cluster. They
 * are outside the simulation, so their responses are recorded. A fork that repeats the simulation uses the recorded
 * responses and calls no function.
 */
import type {
  ForwardedAnswer,
  ForwardedRequest,
  SimulatedExtension,
  WatchFeed,
} from '../../kubernetes/simulated-ports/simulated-extensions.ts';
import type { SimulatedWebhook } from '../../kubernetes/simulated-ports/simulated-webhooks.ts';

/** The handlers inside the simulation. */
export interface ServersWorld {
  /** By URL; see openSimulatedWebhooks. */
  readonly webhooks: Map<string, SimulatedWebhook>;
  /** By origin; see openSimulatedExtensions. */
  readonly extensions: Map<string, SimulatedExtension>;
  /**
   * For each watch at an extension API server, in the order in which the watches began: the function that receives its
   * events, or null if the watch has ended.
   */
  readonly watches: (((event: unknown) => void) | null)[];
}

/** The methods of src/runtime/sim/outside.ts that are used here. */
export interface ServersOutside {
  perform(act: (world: ServersWorld, outside: ServersOutside) => void): void;
  ask<T>(reply: () => T): T;
}

export function emptyServersWorld(): ServersWorld {
  return { webhooks: new Map(), extensions: new Map(), watches: [] };
}

export class SimulatedServers {
  readonly #outside: ServersOutside;
  /** The functions of the program, unchanged, by the URL or origin that they serve. */
  readonly #given = new Map<string, unknown>();

  constructor(outside: ServersOutside) {
    this.#outside = outside;
  }

  /**
   * Lets a function respond for the webhook at `url`, until the returned function is called or another function
   * replaces it.
   */
  handleWebhook(url: string, webhook: SimulatedWebhook): () => void {
    this.#outside.perform(({ webhooks }, outside) => {
      // The response is copied, because the function may change its object later.
      webhooks.set(url, (review) => outside.ask(() => copyOf(webhook(review))));
    });
    return this.#untilReplaced(`webhook ${url}`, webhook, ({ webhooks }) => webhooks.delete(url));
  }

  /** Lets a function respond for the extension API server at `origin`, in the same way. */
  handleExtension(origin: string, extension: SimulatedExtension): () => void {
    this.#outside.perform((world, outside) => {
      world.extensions.set(origin, (request) => answered(world, outside, extension, request));
    });
    return this.#untilReplaced(`extension ${origin}`, extension, ({ extensions }) => extensions.delete(origin));
  }

  #untilReplaced(address: string, given: unknown, end: (world: ServersWorld) => void): () => void {
    this.#given.set(address, given);
    return () => {
      if (this.#given.get(address) !== given) return;
      this.#given.delete(address);
      this.#outside.perform(end);
    };
  }
}

function answered(
  world: ServersWorld,
  outside: ServersOutside,
  extension: SimulatedExtension,
  request: ForwardedRequest,
): ForwardedAnswer | null {
  let watch: WatchFeed | undefined;
  const reply = outside.ask(() => {
    const given = extension(request);
    if (given === null || !('watch' in given)) return copyOf(given) as ForwardedAnswer | null;
    watch = given.watch;
    return 'watch';
  });
  if (reply !== 'watch') return reply;
  return {
    watch: (send) => {
      const number = world.watches.push(send) - 1;
      // When a fork repeats this simulation, `watch` is undefined. The events of the watch are then repeated from the
      // history.
      let end: (() => void) | undefined;
      outside.ask(() => {
        end = watch?.((event) => {
          const copy = copyOf(event);
          outside.perform(({ watches }) => watches[number]?.(copy));
        });
      });
      return () => {
        world.watches[number] = null;
        outside.ask(() => end?.());
      };
    },
  };
}

function copyOf(value: unknown): unknown {
  const text = JSON.stringify(value);
  return text === undefined ? undefined : JSON.parse(text);
}
