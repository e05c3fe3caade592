/** The Passwords port: turns passwords into hashes that do not reveal them. Takes a while on purpose. */

/** The event has the same `id`. */
export type PasswordCommand =
  | { readonly type: 'hash'; readonly id: number; readonly password: string }
  | { readonly type: 'verify'; readonly id: number; readonly password: string; readonly hash: string };

export type PasswordEvent =
  | { readonly type: 'hashed'; readonly id: number; readonly hash: string }
  | { readonly type: 'verified'; readonly id: number; readonly isRight: boolean };
