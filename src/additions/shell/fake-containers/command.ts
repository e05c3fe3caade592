/**
 * Predicts the behaviour of a fake container with a dry run of its command. The built-in shell runs the command
 * without any time passing, and records its output, how long it sleeps, and its exit code. So small examples such as
 * `sh -c 'echo hi; sleep 5'` behave as in a real runtime. If the result depends on another program, a file, the
 * network, input or an endless loop, the container runs until it is stopped.
 */
import type { WallMs } from '../../../base/brand.ts';
import { concatBytes, utf8Text } from '../../../base/bytes.ts';
import type { CommandEnvironment, DryRun, Env } from '../../../node/containers/fake/fake-shell.ts';
import { dryRunBytesMax, dryRunStepsMax } from '../../../node/kubelet/limits.ts';
import type { Files, OpenFile } from '../interpreter/files.ts';
import { Interpreter } from '../interpreter/interpreter.ts';
import { parseScript } from '../interpreter/parse-script.ts';
import { baseName } from '../interpreter/paths.ts';
import { isBash, shellArguments } from '../interpreter/sh.ts';
import { ShellState } from '../interpreter/shell-state.ts';
import { bytesOf, Source, type Writer } from '../interpreter/streams.ts';
import { ShellSyntaxError } from '../interpreter/syntax.ts';
import { Tasks } from '../interpreter/task-runner.ts';
import { breath, type Job } from '../interpreter/tasks.ts';
import { Interrupted, type Machine, rootUser, type Tool } from '../interpreter/tool.ts';

const root: CommandEnvironment = { hostname: '', folder: '/', user: rootUser };

/** Returns the initial variables of a command in a container. */
export function shellVariables(env: Env, hostname: string, folder: string): Readonly<Record<string, string>> {
  return {
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    HOSTNAME: hostname,
    HOME: '/root',
    PWD: folder,
    ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
  };
}

const shells = new Set(['sh', 'bash', 'ash']);

/** Runs the command of a container without any time passing. */
export function dryRun(words: readonly string[], env: Env = [], environment: CommandEnvironment = root): DryRun {
  const [program] = words;
  if (program === undefined) return {};
  if (shells.has(baseName(program))) {
    if (!isScript(words)) return {};
    const problem = syntaxProblem(words);
    if (problem !== null) return { unknown: problem };
  }
  const { hostname, folder } = environment;
  const output: Uint8Array[] = [];
  let outputBytes = 0;
  const tasks = new Tasks(0);
  const writesTooMuch = (): boolean => outputBytes > dryRunBytesMax;
  const writer: Writer = {
    *write(chunk) {
      const bytes = bytesOf(chunk);
      outputBytes += bytes.length;
      // A command with endless output waits here.
      while (writesTooMuch()) yield breath;
      output.push(bytes);
    },
  };
  const streams = { stdin: new Source(dependsOn('its input')), stdout: writer, stderr: writer };
  const variables = shellVariables(env, hostname, folder);
  let remark = '';
  const machine = machineOf(tasks, environment, (error) => (remark = error));
  const shell = new Interpreter(new ShellState(variables, unknownFiles(folder), 'sh', []), machine, streams);
  const job = tasks.start(shell.runAlone(words));
  const runMs = runToEnd(tasks, job, writesTooMuch);
  const firstLines = utf8Text(concatBytes(output)).split('\n');
  const ending = firstLines.at(-1) === '' ? {} : { isLastLineOpen: true };
  if (firstLines.at(-1) === '') firstLines.pop();
  if (typeof runMs === 'number')
    return { runMs, exitCode: (job.isOver ? job.result() : 0) ?? 0, firstLines, ...ending };
  return {
    ...(remark === '' ? { unknown: runMs } : { remark }),
    ...(firstLines.length > 0 && job.isOver ? { firstLines, ...ending } : {}),
  };
}

/** Returns whether the command is a shell with a script in its arguments. */
export function isScript([program = '', ...args]: readonly string[]): boolean {
  if (!shells.has(baseName(program))) return false;
  const { script, isFile } = shellArguments(program, args);
  return script !== null && !isFile;
}

/** Returns why the shell cannot read the script of a command, or null. */
function syntaxProblem([program = '', ...args]: readonly string[]): string | null {
  try {
    parseScript(shellArguments(program, args).script ?? '', { isBash: isBash(program), isDash: false });
    return null;
  } catch (error) {
    if (error instanceof ShellSyntaxError) return `the script cannot be read: ${error.message}`;
    throw error;
  }
}

/**
 * Advances a virtual clock until the job has ended, and returns that time. Returns infinity if the job waits forever,
 * and the reason if the result is unknown.
 */
function runToEnd(tasks: Tasks, job: Job<number>, writesTooMuch: () => boolean): number | string {
  let nowMs = 0;
  for (let step = 0; step < dryRunStepsMax && !writesTooMuch(); step += 1) {
    const goesOn = tasks.run(nowMs, 1);
    if (job.isOver) return whyUnknown(job) ?? nowMs;
    if (goesOn) continue;
    nowMs = tasks.dueAtMs;
    if (nowMs === Number.POSITIVE_INFINITY) return nowMs;
  }
  return 'the command takes too many steps or prints too much';
}

class Unpredictable extends Interrupted {
  readonly reason: string;

  constructor(reason: string) {
    super();
    this.reason = reason;
  }
}

function whyUnknown(job: Job<number>): string | null {
  try {
    job.result();
    return null;
  } catch (error) {
    if (error instanceof Unpredictable) return error.reason;
    throw error;
  }
}

/** Returns a function that ends the dry run. */
function dependsOn(what: string): () => never {
  return () => {
    throw new Unpredictable(`the command depends on ${what}`);
  };
}

/**
 * Returns a machine for the shell. If a command uses what is not known about it, the result of the dry run is unknown.
 * The same applies to unsupported options of tools.
 */
function machineOf(
  tasks: Tasks,
  { hostname, user, startMs }: CommandEnvironment,
  unsupported: (error: string) => void,
): Machine {
  return {
    get hostname(): string {
      return hostname === '' ? dependsOn('the host name')() : hostname;
    },
    get address(): string {
      return dependsOn('the address of the pod')();
    },
    command: [],
    tty: false,
    release: 'threemaster simulated',
    user,
    tasks,
    wallMs: startMs === undefined ? dependsOn('the time') : (): WallMs => (startMs + tasks.nowMs) as WallMs,
    random: dependsOn('chance'),
    tool: (name): Tool => dependsOn(`the program ${name}`),
    unsupported: (error) => {
      unsupported(error);
      throw new Unpredictable(error);
    },
    onTerminate: () => {},
  };
}

/** Returns files that can be written. If a command reads them, the result of the dry run is unknown. */
function unknownFiles(folder: string): Files {
  const unknown = (path: string): never => dependsOn(`the file ${path}`)();
  return {
    folder,
    at: unknownFiles,
    absolute: (path) => path,
    open: (path, flags): OpenFile =>
      flags === 'r' ? unknown(path) : { read: () => unknown(path), write: () => {}, close: () => {} },
    names: (path) => dependsOn(`the files in ${path === '.' ? folder : path}`)(),
    stat: unknown,
    lstat: unknown,
    mkdir: () => {},
    remove: (path, { force }) => (force ? undefined : unknown(path)),
    removeFolder: unknown,
    rename: unknown,
    copy: unknown,
    symlink: () => {},
    readlink: unknown,
    chmod: () => {},
    touch: () => {},
  };
}
