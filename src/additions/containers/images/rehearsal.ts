/**
 * A dry run of a container's command. It finds out which programs the command would start, and what it would miss, by
 * running it in the built-in shell without effects: each program and each network tool succeeds at once, no time
 * passes, and no file changes.
 */
import type { WallMs } from '../../../base/brand.ts';
import { emptyBytes, utf8 } from '../../../base/bytes.ts';
import type { ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import { FileError, type FileStats, type Files } from '../../shell/interpreter/files.ts';
import { Interpreter } from '../../shell/interpreter/interpreter.ts';
import { joinPath } from '../../shell/interpreter/paths.ts';
import { ShellState } from '../../shell/interpreter/shell-state.ts';
import { readerOf, writerTo } from '../../shell/interpreter/streams.ts';
import { Tasks } from '../../shell/interpreter/task-runner.ts';
import { ended } from '../../shell/interpreter/tasks.ts';
import { type Machine, rootUser } from '../../shell/interpreter/tool.ts';
import { ContainerPrograms, type ProgramsHost } from './container-programs.ts';
import type { Variables } from './node-options.ts';

export interface Rehearsal extends Pick<ProgramsHost, 'dialect' | 'viewAt' | 'serverCommands'> {
  readonly argv: readonly string[];
  readonly env: Variables;
  readonly workingDirectory: string;
  /** Default: root. */
  readonly user?: Machine['user'];
  /** The names of further tools. */
  readonly tools: readonly string[];
  /** Returns the text of a file, the names in a folder, or null. */
  readonly look: (path: string) => string | readonly string[] | null;
}

export interface RehearsalResult {
  readonly started: readonly ChildRequest[];
  readonly problems: readonly string[];
}

/** A script can loop for ever. */
const turnsMax = 100;
const stepsPerTurn = 100;

export function rehearse(given: Rehearsal): RehearsalResult {
  const started: ChildRequest[] = [];
  const problems = new Set<string>();
  const unsupported = (problem: string): void => void problems.add(problem);
  const streams = { stdin: readerOf(emptyBytes), stdout: writerTo(() => {}), stderr: writerTo(() => {}) };
  const start: ProgramsHost['start'] = (request, { exited }) => {
    started.push(request);
    exited(0);
    return { signal: () => 'handled', input() {} };
  };
  const programs = new ContainerPrograms({ ...given, streams, start, unsupported, init: undefined, isDryRun: true });
  const tasks = new Tasks(0);
  const machine: Machine = {
    hostname: '',
    address: '',
    command: given.argv,
    tty: false,
    release: '',
    user: given.user ?? rootUser,
    tasks,
    programs,
    unsupported,
    wallMs: () => tasks.nowMs as WallMs,
    random: (length) => new Uint8Array(length),
    tool: (name) => (given.tools.includes(name) ? () => ended(0) : undefined),
    onTerminate() {},
  };
  const state = new ShellState(given.env, unchangingFiles(given.look, given.workingDirectory), 'sh', []);
  const job = tasks.start(new Interpreter(state, machine, streams).runAlone(given.argv));
  for (let turn = 0, nowMs = 0; turn < turnsMax && !job.isOver && Number.isFinite(nowMs); turn += 1)
    if (!tasks.run(nowMs, stepsPerTurn)) nowMs = tasks.dueAtMs;
  tasks.cancel();
  return { started, problems: [...problems] };
}

function unchangingFiles(look: Rehearsal['look'], folder: string): Files {
  const absolute = (path: string): string => joinPath(path.startsWith('/') ? '' : folder, path);
  const found = (path: string): string | readonly string[] => {
    const content = look(absolute(path));
    if (content === null) throw new FileError(path, 'ENOENT');
    return content;
  };
  const stat = (path: string): FileStats => {
    const content = found(path);
    return {
      type: typeof content === 'string' ? 'file' : 'folder',
      size: content.length,
      mode: 0o755,
      modifiedAtMs: 0,
      links: 1,
    };
  };
  const nothing = (): void => {};
  return {
    mkdir: nothing,
    remove: nothing,
    removeFolder: nothing,
    rename: nothing,
    copy: nothing,
    symlink: nothing,
    chmod: nothing,
    touch: nothing,
    folder,
    absolute,
    stat,
    lstat: stat,
    readlink: absolute,
    at: (other) => unchangingFiles(look, absolute(other)),
    names: (path) => [found(path)].flat(),
    open(path, flags) {
      const parts = flags === 'r' ? [utf8(String(found(path)))] : [];
      return { read: () => parts.shift() ?? null, write: nothing, close: nothing };
    },
  };
}
