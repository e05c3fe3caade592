/**
 * The programs that the built-in shell of a `worker` container finds besides its own tools: launchers such as npm and
 * tini, and the executable files of the user's project.
 */
import type { ContainerProject } from '../../../kubernetes/ports/container-thread.ts';
import type { Files } from '../../shell/interpreter/files.ts';
import type { Dialect } from '../../shell/interpreter/shell-state.ts';
import type { Writer } from '../../shell/interpreter/streams.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { type Programs, type Tool, type ToolCall, UnsupportedError } from '../../shell/interpreter/tool.ts';
import { type ChildHost, runChild } from './child-process.ts';
import { baseName } from './launch.ts';
import { exec, launchersOf } from './launchers.ts';
import { findProgram, missingProgram, type ProjectProgram, type ProjectView, planNode } from './project-launch.ts';

export interface ProgramsHost extends ChildHost, Pick<Programs, 'init'> {
  readonly dialect: ContainerProject['dialect'];
  /** Null in an image without Node.js. */
  readonly viewAt: ((folder: string) => ProjectView) | null;
  /** The commands of servers, such as `pg_isready`, which `start` runs. */
  readonly serverCommands: readonly string[];
  /** Is called with a message that says what the container asks for but cannot have here, and what to do about it. */
  unsupported(problem: string): void;
  /** In a dry run, a missing program counts as successful, so that a script gets to all its commands. */
  readonly isDryRun?: boolean;
}

const notFoundCode = 127;

export class ContainerPrograms implements Programs {
  readonly dialect: Dialect;
  readonly init: Programs['init'];
  readonly #host: ProgramsHost;
  readonly #launchers: ReadonlyMap<string, Tool>;

  constructor(host: ProgramsHost) {
    const { viewAt } = host;
    this.#host = host;
    this.dialect = host.dialect ?? 'busybox';
    this.init = host.init;
    const node: Tool = (call) => this.#runNode(call, viewAt as NonNullable<typeof viewAt>);
    this.#launchers = new Map(viewAt === null ? [] : Object.entries(launchersOf({ viewAt, node })));
  }

  find(name: string, files: Files, path: string): Tool | undefined {
    const tool = this.#find(name, files, path);
    return tool && ((call) => this.#refusing(call, tool));
  }

  #find(name: string, files: Files, path: string): Tool | undefined {
    const { viewAt, serverCommands } = this.#host;
    const found = viewAt === null ? null : findProgram(name, viewAt(files.folder), path);
    // The shell checks the mode of a script in a volume. In the project, a RUN can have changed it.
    if (found?.type === 'script' && found.isOfVolume && name.includes('/')) return undefined;
    if (found !== null) return (call) => this.#run(call, found, call.args);
    const own = baseName(name);
    if (!serverCommands.includes(own)) return this.#launchers.get(own);
    return (call) => call.ownProcess.run(runChild(call, this.#host, { type: 'server', name: own }, call.args));
  }

  *missing(name: string, stderr: Writer, files: Files): Task<number> {
    const problem = missingProgram(name, this.#host.viewAt?.(files.folder) ?? null);
    this.#host.unsupported(problem);
    yield* stderr.write(`sh: ${problem}\n`);
    return this.#host.isDryRun ? 0 : notFoundCode;
  }

  *#refusing(call: ToolCall, tool: Tool): Task<number> {
    try {
      return yield* tool(call);
    } catch (error) {
      if (!this.#host.isDryRun || !(error instanceof UnsupportedError)) throw error;
      this.#host.unsupported(`${call.name}: ${error.message}`);
      return 0;
    }
  }

  *#runNode(call: ToolCall, viewAt: (folder: string) => ProjectView): Task<number> {
    const view = viewAt(call.files.folder);
    if (/^(?:-v|--version)$/.test(call.args[0] ?? '')) return yield* exec(call, ['echo', view.nodeVersion]);
    const planned = planNode(call.args, view);
    return yield* this.#run(call, planned, planned.type === 'module' ? planned.args : []);
  }

  *#run(call: ToolCall, program: ProjectProgram, args: readonly string[]): Task<number> {
    if (program.type === 'refused') throw new UnsupportedError(program.message);
    if (program.type === 'script') return yield* exec(call, [...program.argv, ...args]);
    return yield* call.ownProcess.run(runChild(call, this.#host, program, args));
  }
}
