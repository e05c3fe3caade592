/** Ties the code of a spawned actor to that actor, as far as the platform can follow code across callbacks. */

export interface ScopeOwner {
  /** Runs the timers that the code starts. Returns a function that cancels the call. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Takes the uncaught errors and unhandled rejections of the code. */
  readonly onError: (error: unknown) => void;
}

export interface ActorScope {
  /** Runs code in this scope, with everything that it starts. */
  run<T>(work: () => T): T;
  /** Must be called when the actor's module has loaded. Until then, its timers also run in real time. */
  loaded(): void;
  /** Ends the timers. Later errors still go to the owner. */
  close(): void;
}

export interface ActorScopes {
  open(owner: ScopeOwner): ActorScope;
  /** Runs code of the runtime that an actor has caused, outside of its scope. */
  unscoped<T>(work: () => T): T;
  /** Must be called after the last actor has ended. */
  close(): void;
}

/** For platforms that cannot follow code. */
export const noActorScopes: ActorScopes = {
  open: () => ({ run: (work) => work(), loaded: () => {}, close: () => {} }),
  unscoped: (work) => work(),
  close: () => {},
};
