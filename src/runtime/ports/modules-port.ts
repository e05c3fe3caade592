/**
 * The Modules port: imports modules of the user on the thread of the actor whose arguments name them. Its event
 * contains functions, so it never leaves the thread. This is the only port with such events. To make simulated runs
 * repeatable, the modules must not read the clock or use random numbers of their own.
 */

/** A module of the user with all the user's modules that it imports, as plain data that any thread can run. */
export interface CompiledModule {
  readonly url: string;
  /** Absent on a platform without a compiler, which imports the URL. */
  readonly script?: ModuleScript;
}

export interface ModuleScript {
  /** The file name in stack traces. It differs for each version of the code. */
  readonly name: string;
  readonly code: string;
  readonly sourceMap: string;
  /** The URLs of the packages that the code imports. */
  readonly packages: readonly string[];
}

/** The part of the actor's arguments that the port needs. */
export interface ModulesArgs {
  readonly modules?: readonly CompiledModule[];
}

/** The result of the import. It is sent once, soon after the start, if there are modules. */
export type ModulesEvent =
  | {
      readonly type: 'imported';
      readonly modules: readonly { readonly url: string; readonly exports: Readonly<Record<string, unknown>> }[];
    }
  | { readonly type: 'failed'; readonly url: string; readonly message: string };
