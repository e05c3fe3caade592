/**
 * One instance of a user's file: one evaluation of its compiled code, with its own module-level variables. Each start
 * of an actor gets new instances, which a `ModuleGraph` links and runs.
 */
import type { CompiledFile, Evaluation } from '../../../runtime/ports/modules-port.ts';
import { evaluate, evaluateAsync } from './evaluation.ts';
import { type FileScope, type Importer, scopeOf } from './file-scope.ts';
import { asNamespace, asNodeNamespace, asRequired, asRequiredByNode, type Exports, exportAll } from './interop.ts';
import { type FileFunction, functionOf, withoutCommonJs } from './module-files.ts';

type Steps = Iterator<unknown> | AsyncIterator<unknown>;

export class FileInstance implements Evaluation {
  readonly file: CompiledFile;
  readonly definitions: unknown[] = [];
  /** `started` lasts from the visit of its first import to the end of its own code. */
  state: 'new' | 'started' | 'finished' | { readonly error: unknown } = 'new';
  /** Set while the file or one of its imports is in a top-level await. */
  pending: Promise<void> | undefined;
  readonly #scope: FileScope;
  readonly #imports: Record<string, Exports> = {};
  readonly #steps: Steps | undefined;
  /** Whether to follow the ESM/CommonJS interop rules of Node.js. Otherwise those of tsx apply. */
  readonly #followsNode: boolean;
  #nodeNamespace: Exports | undefined;
  #required: unknown;

  constructor(file: CompiledFile, importer: Importer) {
    this.file = file;
    this.#followsNode =
      (importer.isOfPackages || importer.container !== undefined) && !/\.[cm]?tsx?(\?|$)/.test(file.url);
    this.#scope = scopeOf(file, importer);
    if (file.format === 'commonjs') return;
    const isStrict = this.#followsNode && importer.container !== undefined && !file.hasCommonJsImports;
    this.#steps = (
      functionOf(isStrict ? withoutCommonJs(file) : file)(...this.#scope.values, this.#imports) as () => Steps
    )();
    void this.#steps.next();
  }

  get url(): string {
    return this.file.url;
  }

  /** What `require` returns for this file. */
  get required(): unknown {
    const { module, host } = this.#scope;
    if (this.file.format === 'commonjs') return module.exports;
    if (!this.#followsNode) return asRequired(host.exports);
    this.#required ??= asRequiredByNode(host.exports);
    return this.#required;
  }

  /** What its code knows as `module`. */
  get module(): object {
    return this.#scope.module;
  }

  /** Returns what `import` gives for this file. */
  namespace(asCommonJs: boolean): Exports {
    if (this.file.format !== 'commonjs') return this.#scope.host.exports;
    if (asCommonJs) return asNamespace(this.required);
    if (this.state !== 'finished') return asNodeNamespace(this.required);
    this.#nodeNamespace ??= asNodeNamespace(this.required);
    return this.#nodeNamespace;
  }

  /** Connects the import statement with this index. */
  bind(index: number, namespace: Exports): void {
    this.#imports[`m${index}`] = namespace;
    if (this.file.imports[index]?.exportsAll) exportAll(this.#scope.host.exports, namespace);
  }

  /** Runs the top-level code. Returns a Promise if that awaits. */
  run(): Promise<void> | undefined {
    if (this.file.format === 'async module') return evaluateAsync(this, () => this.#steps?.next());
    const { host, module, values } = this.#scope;
    if (this.file.format === 'module') evaluate(this, () => this.#steps?.next());
    else
      evaluate(this, () =>
        (functionOf(this.file)(host) as FileFunction).call(module.exports, ...values, module.exports),
      );
    module.loaded = true;
    return undefined;
  }
}
