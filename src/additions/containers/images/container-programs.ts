/**
 * The programs that the built-in shell of a `worker` container finds besides its own tools: launchers such as npm and
 * tini, and the executable files of the user's project.
 */
import type { ContainerProject } from '../../../kubernetes/ports/container-thread.ts';
import type { Files } from '../../shell/interpreter/files.ts';
import { type ExecFailure, forbiddenCode, notFoundCode } from '../../shell/interpreter/script-file.ts';
import type { Dialect } from '../../shell/interpreter/shell-state.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { type Programs, type Tool, type ToolCall, UnsupportedError } from '../../shell/interpreter/tool.ts';
import { findTool } from '../../shell/interpreter/tools/index.ts';
import { type ChildHost, runChild } from './child-process.ts';
import { baseName } from './launch.ts';
import { launchersOf } from './launchers.ts';
import {
  findProgram,
  isTool,
  isUserSwitch,
  locate,
  missingProgram,
  type ProjectProgram,
  type ProjectView,
  planNode,
} from './project-launch.ts';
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
  /** The modes that `chmod` has given to files of the project. */
  readonly #modes = new Map<string, number>();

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
    const view = this.#viewAt(files);
    if (view === null) return this.#builtIn(name);
    const found = findProgram(name, view, path);
    if (found?.type === 'absent')
      return isUserSwitch(name) ? withObstacle(this.#builtIn(name), missingProgram(name, view, path)) : null;
    // The shell itself decides whether a script in a volume can be executed.
    if (found?.type === 'script' && found.isOfVolume && name.includes('/')) return undefined;
    const location = locate(name, view, path);
    if (found === null && location === null) return this.#builtIn(name);
    const tool: Tool | undefined =
      found === null
        ? (this.#builtIn(name) ?? (isTool(name) ? toolOfShell : undefined))
        : (call) => this.#run(call, found, call.args, location?.path);
    return location?.doubt === undefined ? tool : withObstacle(tool, location.doubt);
  }

  locate(name: string, files: Files, path: string): ReturnType<Programs['locate']> {
    const view = this.#viewAt(files);
    if (view === null) return undefined;
    return locate(name, view, path) ?? (findProgram(name, view, path) === null ? undefined : null);
  }

  isExecutable(path: string, files: Files): boolean | undefined {
    const view = this.#viewAt(files);
    if (view === null || path === '') return undefined;
    const location = locate(path.includes('/') ? path : `./${path}`, view, '');
    if (location?.type !== 'file') return location === null || location.doubt !== undefined ? undefined : true;
    const file = projectFileAt(path, view);
    if (file === null) return undefined;
    const { mode } = view.imageFileOf(file);
    return mode === null ? view.firstLineOf(file).startsWith('#!') || undefined : (mode & 0o111) !== 0;
  }

  #builtIn(name: string): Tool | undefined {
    const own = baseName(name);
    if (this.#host.serverCommands.includes(own))
      return (call) => runChild(call, this.#host, { type: 'server', name: own }, call.args);
    const tool = this.#launchers.get(own);
    return tool && own === 'chmod' ? (call) => tool({ ...call, files: this.#withImageModes(call.files) }) : tool;
  }

  #viewAt({ folder }: Files): ProjectView | null {
    const view = this.#host.viewAt?.(folder);
    if (view === undefined) return null;
    const imageFileOf: ProjectView['imageFileOf'] = (file) => {
      const given = view.imageFileOf(file);
      return { ...given, mode: this.#modes.get(file) ?? given.mode };
    };
    return { ...view, imageFileOf };
  }

  /** The files of the shell do not have the modes of the image, so these are kept here. */
  #withImageModes(files: Files): Files {
    const known = (path: string): { readonly file: string; readonly mode: number } | null => {
      const view = this.#viewAt(files);
      const file = view && projectFileAt(path, view);
      const mode = file === null ? null : (view?.imageFileOf(file).mode ?? null);
      return file === null || mode === null ? null : { file, mode };
    };
    const own: Pick<Files, 'stat' | 'chmod'> = {
      stat: (path) => ({ ...files.stat(path), mode: known(path)?.mode ?? files.stat(path).mode }),
      chmod: (path, mode) => {
        const file = known(path)?.file;
        files.chmod(path, mode);
        if (file !== undefined) this.#modes.set(file, mode);
      },
    };
    return new Proxy(files, {
      get(_, key) {
        const value = Reflect.get(Object.hasOwn(own, key) ? own : files, key);
        return typeof value === 'function' ? value.bind(files) : value;
      },
    });
  }

  missing(name: string, files: Files, path: string): string {
    return missingProgram(name, this.#viewAt(files), path);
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

  *#run(
    call: ToolCall,
    program: Exclude<ProjectProgram, { type: 'absent' }>,
    args: readonly string[],
    path = call.name,
  ): Task<number> {
    if (program.type === 'refused') throw unsupported(program.message);
    if (program.type === 'unexecutable') return yield* notExecuted(call, program, [path, ...args]);
    if (program.type === 'script') return yield* exec(call, [...program.argv, ...args]);
    return yield* runChild(call, this.#host, program, args);
  }
}

const toolOfShell: Tool = (call) => (findTool(call.machine, baseName(call.name)) as Tool)(call);

function withObstacle(tool: Tool | undefined, message: string): Tool | undefined {
  if (tool === undefined) return undefined;
  return function* (call) {
    yield* call.report(unsupported(message));
    return yield* tool(call);
  };
}

function projectFileAt(path: string, view: ProjectView): string | null {
  return view.originOf(path) === 'project' ? view.moduleAt(path) : null;
}

/** Does what a shell and `execvp` do after `execve` has failed. */
function* notExecuted(call: ToolCall, { error, message }: ExecFailure, argv: readonly string[]): Task<number> {
  if (error === 'EACCES') return yield* fails(call, message, forbiddenCode);
  // A RUN that is not understood may have installed the interpreter, or converted the file.
  if (error === 'ENOENT') throw new UnsupportedError(message, { hasRemedy: true, exitCode: notFoundCode });
  return yield* exec(call, ['/bin/sh', ...argv]);
}
