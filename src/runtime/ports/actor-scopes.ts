/** Ties the code of a spawned actor to that actor, as far as the platform can follow code across callbacks. */

import type { Random } from '../../base/random.ts';
import type { HostAccess } from '../actor/actor.ts';

export interface ScopeOwner {
  readonly host: HostAccess;
  readonly random: Random;
  /** Calls `run` in a step of the actor, after a delay on its clock. Returns a function that cancels the call. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Takes the uncaught errors and unhandled rejections of the code. */
  readonly onError: (error: unknown) => void;
}

export interface ActorScope {
  /** Runs code in this scope, with everything that it starts. */
  run<T>(work: () => T): T;
  /** Must be called when the actor's module has loaded. */
  loaded(): void;
  /** Ends the timers of the user's files. Later errors still go to the owner. */
  close(): void;
}

export interface ActorScopes {
  open(owner: ScopeOwner): ActorScope;
  /** Runs code of the runtime that an actor has caused, outside of its scope. */
  unscoped<T>(work: () => T): T;
  /** Must be called after the last actor has ended. */
  close(): void;
}

/** What a simulation offers to the scopes of its actors. */
export interface ScopeSimulation {
  /** Calls `run` after virtual time, outside of any actor. Returns a function that cancels the call. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Takes a warning about code that the seed does not control. */
  readonly warn: (text: string) => void;
}

/** For platforms that cannot follow code. */
export const noActorScopes: ActorScopes = {
  open: () => ({ run: (work) => work(), loaded: () => {}, close: () => {} }),
  unscoped: (work) => work(),
  close: () => {},
};
