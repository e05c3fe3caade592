/**
 * Gives access to the internal state of Vitest in the thread of a test, so that the files of actors count in its
 * coverage report. None of it is public API, so callers expect it to fail.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

interface WorkerState {
  readonly config: {
    readonly root: string;
    readonly coverage: {
      readonly enabled: boolean;
      readonly provider: string;
      /** Vitest 5 takes counts as files in this folder, and Vitest 4 as objects. */
      readonly coverageFilesDirectory?: string;
    };
  };
  readonly ctx: { readonly projectName?: string };
  readonly environment: { readonly name: string; readonly viteEnvironment?: string };
  readonly filepath?: string;
  readonly moduleExecutionInfo: Map<string, { readonly startOffset: number; duration?: number; selfTime?: number }>;
  readonly rpc: {
    fetch(id: string, importer: undefined, environment: string): Promise<Partial<ViteCode> & { tmp?: string }>;
    onAfterSuiteRun(report: object): unknown;
  };
}

interface ViteCode {
  readonly code: string;
  /** As JSON. */
  readonly sourceMap: string | undefined;
}

/** Where Vitest 4 puts the source map in its code, and where Vitest 5 puts it in its temporary files. */
const inlineMap = /\/\/# sourceMappingURL=data:application\/json;.*?base64,(.*)/;
const mapSeparator = '\n//# vitestSourceMap=';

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
  async codeOf(id: string): Promise<ViteCode> {
    const { rpc, moduleExecutionInfo } = this.#state;
    const fetched = await rpc.fetch(id, undefined, this.#environment);
    if (!moduleExecutionInfo.has(id))
      moduleExecutionInfo.set(id, { startOffset: this.startOffset, duration: 0, selfTime: 0 });
    const text = fetched.code ?? (fetched.tmp === undefined ? '' : readFileSync(fetched.tmp, 'utf8'));
    const [code = '', appended] = text.split(mapSeparator);
    const inline = inlineMap.exec(code)?.[1];
    return { code, sourceMap: fetched.sourceMap ?? appended ?? (inline && Buffer.from(inline, 'base64').toString()) };
  }

  /** Returns the path, or the name of the package, for which Vite has written this id. */
  specifierOf(id: string): string {
    if (id.startsWith('/@fs/')) return id.replace(/^\/@fs(\/(?=\w:))?/, '');
    return id.startsWith('/') ? this.#state.config.root + id : id;
  }

  /** Adds the counts of another thread to the report. */
  report(scripts: readonly object[]): void {
    const { rpc, ctx, filepath, config } = this.#state;
    const counts = { result: scripts.map((script) => ({ ...script, startOffset: this.startOffset })) };
    const folder = config.coverage.coverageFilesDirectory;
    const file = folder && join(folder, `coverage-${randomUUID()}.json`);
    if (file) writeFileSync(file, JSON.stringify(counts));
    const coverage = file ?? counts;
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
