/**
 * The load balancer uses the Relay port to accept TCP connections and to forward each to a backend, without reading its
 * bytes. A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */

export type RelayCommand =
  /**
   * `also` is another address of this machine at which to listen, with the same port. With `waitsForPort`, the relay
   * retries until the port is free, and `failed` only says that this takes long.
   */
  | {
      readonly type: 'listen';
      readonly host: string;
      readonly port: number;
      readonly also?: string;
      readonly waitsForPort?: boolean;
    }
  /** Stops listening at `host`, but keeps the connections and the other addresses. `unlistened` follows. */
  | { readonly type: 'unlisten' }
  /** Listens at `host` again, as with `waitsForPort`. If the relay is waiting already, it retries at once. */
  | { readonly type: 'relisten' }
  /** After `listening`: the further addresses at which to listen, with the same port. `listeningAt` follows. */
  | { readonly type: 'listenAt'; readonly hosts: readonly string[] }
  /** Connects a client to a backend. `backend` is a name for `reset`. */
  | {
      readonly type: 'join';
      readonly connection: number;
      readonly backend: string;
      readonly host: string;
      readonly port: number;
    }
  /** Names the actors of each backend. A backend is silent while a fault cuts the relay off from one of them. */
  | { readonly type: 'backends'; readonly actors: Readonly<Record<string, readonly string[]>> }
  | { readonly type: 'refuse'; readonly connection: number }
  /** Resets all connections to a backend. */
  | { readonly type: 'reset'; readonly backend: string }
  /** Stops accepting connections. `drained` follows when all connections have ended. */
  | { readonly type: 'drain' };

export type RelayEvent =
  | { readonly type: 'listening'; readonly host: string; readonly port: number }
  | { readonly type: 'unlistened' }
  | { readonly type: 'failed'; readonly message: string }
  /** `failure` says why one of the `hosts` of a `listenAt` cannot be used. */
  | { readonly type: 'listeningAt'; readonly hosts: readonly string[]; readonly failure: string | null }
  /** A client has connected and waits for `join`. */
  | {
      readonly type: 'accepted';
      readonly connection: number;
      /** Present if it is one of `listenAt`. */
      readonly host?: string;
      /** The backends from which a fault separates this client. Absent if there are none. */
      readonly cutOff?: readonly string[];
    }
  | { readonly type: 'drained' };
