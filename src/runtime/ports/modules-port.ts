/**
 * The types of the Modules port, through which an actor loads code. It imports modules of the user on the thread of the
 * actor whose arguments name them. Its event contains functions, so it never leaves the thread. This is the only port
 * with such events.
 */

/** A module of the user with all the user's modules that it imports, as plain data that any thread can run. */
export interface CompiledModule {
  readonly url: string;
  /** Absent on a platform without a compiler, which imports the URL. */
  readonly script?: ModuleScript;
}

export interface ModuleScript {
  /** Differs for each version of the code. */
  readonly name: string;
  /** What was compiled. The `url` of the module can be replaced with that of any other file. */
  readonly entry: Link;
  readonly files: readonly CompiledFile[];
  /** Where a thread sends its counts, if Vitest is measuring coverage. */
  readonly coverageChannel?: string;
}

/** Where a specifier leads: to a file of the user, or to one that Node.js loads with `import` or `require`. */
export interface Link {
  readonly specifier: string;
  readonly loader: 'own' | 'import' | 'require';
  readonly url: string;
  /** Set for a file of a package of which each simulated thread has its own instance. */
  readonly isPerSimulation?: true;
  /** Set for a file of one of the user's `sharedPackages`. */
  readonly isShared?: true;
  /** Set for a file of a package that simulated threads share, but simulated processes do not. */
  readonly isPerProcess?: true;
}

/** One file of the user, as the source of a function that creates an instance of it. */
export interface CompiledFile {
  readonly url: string;
  /** The name of its script. Only code that Vitest's coverage can read has the path of the file. */
  readonly name: string;
  readonly format: 'module' | 'async module' | 'commonjs';
  /** Whether TypeScript would turn its `import` statements into `require` calls. */
  readonly hasCommonJsImports: boolean;
  readonly code: string;
  /** Empty if the code is the source, after one line. */
  readonly sourceMap: string;
  readonly imports: readonly StaticImport[];
  /** The `import()` calls with a literal that could be resolved. */
  readonly dynamicImports: readonly Link[];
  /** The `require` calls with a literal that could be resolved. */
  readonly requires: readonly Link[];
}

export interface StaticImport extends Link {
  /** The exports that the file reads. `*` stands for the namespace. */
  readonly names: readonly string[];
  /** Whether the statement is `export * from`. */
  readonly exportsAll: boolean;
  /** Set if the machine has no such module. The volume of a container can still have it. */
  readonly problem?: { readonly message: string; readonly code: string | undefined };
}

export interface ImportedModule {
  readonly url: string;
  readonly exports: Readonly<Record<string, unknown>>;
  /** The actors that this instance has defined, in order. Absent if the whole thread shares the instance. */
  readonly definitions?: readonly unknown[];
}

/** The instance of a file whose top-level code is running. */
export interface Evaluation {
  readonly url: string;
  readonly definitions: unknown[];
}

/**
 * The key under which the loader publishes `() => Evaluation | undefined` on the global object, because a thread can
 * have several copies of this package.
 */
export const currentEvaluationKey = Symbol.for('threemaster.currentEvaluation');

/** The part of the actor's arguments that the port needs. */
export interface ModulesArgs {
  readonly modules?: readonly CompiledModule[];
}

/** The result of the import. It is sent once, soon after the start, if there are modules. */
export type ModulesEvent =
  | { readonly type: 'imported'; readonly modules: readonly ImportedModule[] }
  | { readonly type: 'failed'; readonly url: string; readonly message: string };
