/**
 * The programs that the built-in shell of a `worker` container finds besides its own tools: launchers such as npm and
 * tini, and the executable files of the user's project.
 */
import type { ContainerProject } from '../../../kubernetes/ports/container-thread.ts';
import { attempt, type Files } from '../../shell/interpreter/files.ts';
import { joinPath } from '../../shell/interpreter/paths.ts';
import { type ExecFailure, forbiddenCode, notFoundCode } from '../../shell/interpreter/script-file.ts';
import type { Dialect } from '../../shell/interpreter/shell-state.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { type Programs, type Tool, type ToolCall, UnsupportedError } from '../../shell/interpreter/tool.ts';
import { type ChildHost, runChild } from './child-process.ts';
import { baseName } from './launch.ts';
import { launchersOf } from './launchers.ts';
import { findProgram, missingProgram, type ProjectProgram, type ProjectView, planNode } from './project-launch.ts';
import { exec, fails, unsupported } from './supervision.ts';

export interface ProgramsHost extends ChildHost, Pick<Programs, 'init'> {
  readonly dialect: ContainerProject['dialect'];
  /** Null in an image without Node.js. */
  readonly viewAt: ((folder: string) => ProjectView) | null;
  /** The commands of servers, such as `pg_isready`, which `start` runs. */
  readonly serverCommands: readonly string[];
  /** Is called with a message that says what the container asks for but cannot have here, and what to do about it. */
  unsupported(problem: string): void;
  readonly isDryRun?: boolean;
}

export class ContainerPrograms implements Programs {
  readonly dialect: Dialect;
  readonly init: Programs['init'];
  readonly isDryRun: boolean;
  readonly #host: ProgramsHost;
  readonly #launchers: ReadonlyMap<string, Tool>;
  /** After a `chmod`, the Dockerfile no longer says which files are executable. */
  #hasChangedModes = false;

  constructor(host: ProgramsHost) {
    const { viewAt } = host;
    this.#host = host;
    this.dialect = host.dialect ?? 'busybox';
    this.init = host.init;
    this.isDryRun = host.isDryRun === true;
    const node: Tool = (call) => this.#runNode(call, viewAt as NonNullable<typeof viewAt>);
    this.#launchers = new Map(viewAt === null ? [] : Object.entries(launchersOf({ viewAt, node })));
  }

  find(name: string, files: Files, path: string): Tool | null | undefined {
    const { viewAt, serverCommands } = this.#host;
    this.#hasChangedModes ||= baseName(name) === 'chmod';
    const found = viewAt === null ? null : findProgram(name, this.#withChangedModes(viewAt(files.folder)), path);
    if (found?.type === 'absent') return null;
    // The shell itself decides whether a script in a volume can be executed.
    if (found?.type === 'script' && found.isOfVolume && name.includes('/')) return undefined;
    if (found !== null) return (call) => this.#run(call, found, call.args);
    const own = baseName(name);
    if (!serverCommands.includes(own)) return this.#launchers.get(own);
    return (call) => call.ownProcess.run(runChild(call, this.#host, { type: 'server', name: own }, call.args));
  }

  #withChangedModes(view: ProjectView): ProjectView {
    return this.#hasChangedModes
      ? { ...view, imageFileOf: (file) => ({ ...view.imageFileOf(file), mode: null }) }
      : view;
  }

  missing(name: string, files: Files): string {
    return missingProgram(name, this.#host.viewAt?.(files.folder) ?? null);
  }

  isConverted(path: string, files: Files): boolean {
    return this.#host.viewAt?.(files.folder).imageFileOf(path).isConverted === true;
  }

  *#runNode(call: ToolCall, viewAt: (folder: string) => ProjectView): Task<number> {
    const view = viewAt(call.files.folder);
    if (/^(?:-v|--version)$/.test(call.args[0] ?? '')) return yield* exec(call, ['echo', view.nodeVersion]);
    const planned = planNode(call.args, view);
    return yield* this.#run(call, planned, planned.type === 'module' ? planned.args : []);
  }

  *#run(call: ToolCall, program: Exclude<ProjectProgram, { type: 'absent' }>, args: readonly string[]): Task<number> {
    if (program.type === 'refused') throw unsupported(program.message);
    if (program.type === 'unexecutable') return yield* notExecuted(call, program, args);
    if (program.type === 'script') return yield* exec(call, [...program.argv, ...args]);
    return yield* call.ownProcess.run(runChild(call, this.#host, program, args));
  }
}

/** Does what a shell and `execvp` do after `execve` has failed. */
function* notExecuted(call: ToolCall, { error, message }: ExecFailure, args: readonly string[]): Task<number> {
  if (error === 'EACCES') return yield* fails(call, message, forbiddenCode);
  // A RUN that is not understood may have installed the interpreter, or converted the file.
  if (error === 'ENOENT') throw new UnsupportedError(message, { hasRemedy: true, exitCode: notFoundCode });
  const folders = call.name.includes('/') ? [] : (call.env['PATH'] ?? '').split(':');
  const path = folders
    .map((folder) => joinPath(folder, call.name))
    .find((each) => attempt(() => call.files.stat(each)));
  return yield* exec(call, ['sh', path ?? call.name, ...args]);
}
