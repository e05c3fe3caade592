/**
 * The extension point through which higher layers add services, such as clients and locks, to the context of a user's
 * actor. It exists because the runtime must not import those layers.
 */
import type { Observable } from 'rxjs';
import type { StreamContext } from '../actor/actor.ts';
import type { Effect } from '../actor/effect.ts';
import type { Body } from '../actor/protocol.ts';
import type { SpawnedArgs } from './spawned-args.ts';

/** The added members of the context. The module that implements them declares them, by declaration merging. */
// biome-ignore lint/suspicious/noEmptyInterface: a type alias cannot be merged.
export interface ContextServices {}

export interface BuiltIns {
  /** Returns whether a path belongs to an actor of the cluster itself, and not to a spawned one. */
  readonly isBuiltIn: (path: string) => boolean;
}

export interface Services extends BuiltIns {
  /** Its getters are copied to the context, so a service that is never used costs nothing. */
  readonly members: ContextServices;
  /** Returns why a built-in actor would not understand a request, or null. */
  requestProblem(to: string, body: Body): string | null;
  /** Releases what the actor holds, as the last step of its stop. Completes when that is done. */
  release$(): Observable<unknown>;
}

export interface ServicesHost {
  readonly emit: (effect: Effect) => void;
  /** Subscribes for as long as the actor runs. An error crashes it. */
  readonly keep: (work$: Observable<unknown>) => void;
}

/** Is called once for each incarnation. */
export type OpenServices = (context: StreamContext<SpawnedArgs>, host: ServicesHost) => Services;
