/**
 * The server of etcd's API uses the Passwords port to hash and verify the passwords of its users. Hashing is slow on
 * purpose. A port is an actor's interface to I/O: the actor sends it commands and receives events from it.
 */

/** The event has the same `id`. */
export type PasswordCommand =
  | { readonly type: 'hash'; readonly id: number; readonly password: string }
  | { readonly type: 'verify'; readonly id: number; readonly password: string; readonly hash: string };

export type PasswordEvent =
  | { readonly type: 'hashed'; readonly id: number; readonly hash: string }
  | { readonly type: 'verified'; readonly id: number; readonly isRight: boolean };
