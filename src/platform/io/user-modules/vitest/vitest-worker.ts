/**
 * Gives access to the internal state of Vitest in the thread of a test, so that the files of actors count in its
 * coverage report. None of it is public API, so callers expect it to fail.
 */
import { readFileSync } from 'node:fs';

interface WorkerState {
  readonly config: {
    readonly root: string;
    readonly coverage: { readonly enabled: boolean; readonly provider: string };
  };
  readonly ctx: { readonly projectName?: string };
  readonly environment: { readonly name: string; readonly viteEnvironment?: string };
  readonly filepath?: string;
  readonly moduleExecutionInfo: Map<string, { readonly startOffset: number; duration?: number; selfTime?: number }>;
  readonly rpc: {
    fetch(id: string, importer: undefined, environment: string): Promise<{ code?: string; tmp?: string }>;
    onAfterSuiteRun(report: object): unknown;
  };
}

let reports = 0;

export class VitestWorker {
  readonly #state: WorkerState;
  /** The length of the wrapper that Vitest puts before the code of each file. */
  readonly startOffset: number;

  private constructor(state: WorkerState, startOffset: number) {
    this.#state = state;
    this.startOffset = startOffset;
  }

  /** Returns the Vitest of this thread, if it is measuring coverage with V8. */
  static measuring(): VitestWorker | undefined {
    const state = (globalThis as { __vitest_worker__?: Partial<WorkerState> }).__vitest_worker__;
    if (state?.config?.coverage?.enabled !== true || state.config.coverage.provider !== 'v8') return undefined;
    const wrapped = [...(state.moduleExecutionInfo?.values() ?? [])].find(({ startOffset }) => startOffset > 0);
    return wrapped && new VitestWorker(state as WorkerState, wrapped.startOffset);
  }

  /** Returns the code that Vitest would run for a file, and makes Vitest expect its wrapper in that file's counts. */
  async codeOf(id: string): Promise<string | undefined> {
    const { rpc, moduleExecutionInfo } = this.#state;
    const { code, tmp } = await rpc.fetch(id, undefined, this.#environment);
    if (!moduleExecutionInfo.has(id))
      moduleExecutionInfo.set(id, { startOffset: this.startOffset, duration: 0, selfTime: 0 });
    return code ?? (tmp && readFileSync(tmp, 'utf8'));
  }

  /** Returns the path, or the name of the package, for which Vite has written this id. */
  specifierOf(id: string): string {
    if (id.startsWith('/@fs/')) return id.replace(/^\/@fs(\/(?=\w:))?/, '');
    return id.startsWith('/') ? this.#state.config.root + id : id;
  }

  /** Adds the counts of another thread to the report. */
  report(scripts: readonly object[]): void {
    const { rpc, ctx, filepath } = this.#state;
    const coverage = { result: scripts.map((script) => ({ ...script, startOffset: this.startOffset })) };
    reports += 1;
    // A report replaces an earlier one with the same test files.
    const testFiles = [filepath, `thread ${reports}`];
    rpc.onAfterSuiteRun({ coverage, testFiles, environment: this.#environment, projectName: ctx.projectName });
  }

  get #environment(): string {
    const { viteEnvironment, name } = this.#state.environment;
    return viteEnvironment ?? name;
  }
}
