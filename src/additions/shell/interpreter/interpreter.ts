/**
 * Runs parsed scripts in the built-in shell, a POSIX shell in TypeScript for containers that have no real one. Every
 * command is a task: a generator that yields what it waits for, so that many commands can share one thread. Pipes are
 * queues, and a subshell has a copy of the shell's state.
 */
import { utf8, utf8Text } from '../../../base/bytes.ts';
import { assign } from './assignments.ts';
import { builtInCommand, isSpecialCommand } from './built-in-commands.ts';
import { type CompoundShell, runCompound } from './compound-commands.ts';
import { expandText, expandWords } from './expand.ts';
import { lastCommandsOf } from './last-commands.ts';
import { capturedBytesMax, shellDepthMax, tasksMax } from './limits.ts';
import type { CommandMemory } from './memory.ts';
import { withoutTool } from './missing-command.ts';
import { parseValidLines } from './parse-script.ts';
import { report } from './problems.ts';
import { exitCodeAfter } from './process.ts';
import { withRedirect } from './redirects.ts';
import { interpreterAt } from './script-file.ts';
import type { ShellState } from './shell-state.ts';
import { BrokenPipe, Held, Pipe, readerOf, type Streams, writerTo } from './streams.ts';
import {
  type Command,
  FatalError,
  type Item,
  type Pipeline,
  type Redirect,
  type Script,
  ShellSyntaxError,
} from './syntax.ts';
import { breath, ended, type Job, type Task } from './tasks.ts';
import {
  type Closing,
  Leave,
  type Machine,
  type Placement,
  passesThrough,
  type Shell,
  type ToolCall,
  UnsupportedError,
  UsageError,
} from './tool.ts';
import { findCommand } from './tools/index.ts';

type Variables = Readonly<Record<string, string>>;

const brokenPipeCode = 141;
/** Commands whose exit code 1 has its own meaning. They return 2 if their arguments are invalid. */
const troubledBy2 = new Set(['grep', 'egrep', 'fgrep', 'sort', 'ls', 'test', '[', 'sh']);

export class Interpreter implements CompoundShell {
  readonly state: ShellState;
  readonly machine: Machine;
  readonly #depth: number;
  #streams: Streams;
  /** True while the exit code of a command is used as a condition, so that `set -e` does not apply. */
  #isTested = false;
  /** The commands that replace the shell, unless it has a trap. */
  #last: readonly Command[] = [];
  /** Set by `exec` without a command. */
  #keepsStreams = false;
  /** The exit code of the last substitution in the current command. */
  #captured = 0;

  constructor(state: ShellState, machine: Machine, streams: Streams, depth = 0) {
    if (depth > shellDepthMax) throw new Error('nested too deeply');
    this.state = state;
    this.machine = machine;
    this.#streams = streams;
    this.#depth = depth;
  }

  get streams(): Streams {
    return this.#streams;
  }

  get uid(): number {
    return (this.state.ownProcess.user ?? this.machine.user).uid;
  }

  *runText(text: string, { file, execsLast }: Parameters<Shell['runText']>[1] = {}): Task<number> {
    const { state } = this;
    const { script, failure } = parseValidLines(text, state, file ?? state.place);
    if (execsLast === true && failure === null) this.#last = lastCommandsOf(script, state.isBash);
    const code = script.length === 0 ? 0 : yield* this.run(script);
    if (failure === null) return code;
    state.place = failure.place;
    // The grammar of dash is complete, but that of bash is not, and BusyBox has `<(...)` of it.
    const mayBeValid = state.isBash || (!state.isDash && /[<>]\(/.test(text));
    if (!mayBeValid || this.machine.programs === undefined) throw failure.error;
    yield* report(this, new UnsupportedError(`${failure.error.message}, or a construct that is not known`));
    throw new Leave('exit', 2);
  }

  *runToExit(work: Task<number>): Task<number> {
    const { state } = this;
    const code = yield* this.#caught(work);
    const last = state.traps.get('EXIT');
    if (last === undefined) return code;
    state.traps.delete('EXIT');
    state.lastStatus = code;
    try {
      yield* this.runText(last);
      return code;
    } catch (error) {
      return yield* this.left(error);
    }
  }

  *#caught(work: Task<number>): Task<number> {
    try {
      return yield* work;
    } catch (error) {
      return yield* this.left(error);
    }
  }

  /** Returns the exit code for an exception. Throws it again if it does not belong to this shell. */
  *left(error: unknown): Task<number> {
    if (error instanceof Leave) return error.value;
    if (error instanceof BrokenPipe) return brokenPipeCode;
    if (passesThrough(error)) throw error;
    yield* report(this, error as Error);
    return error instanceof FatalError ? (error.exitCode ?? (this.state.isBash ? 1 : 2)) : 2;
  }

  *run(script: Script): Task<number> {
    for (const item of script) {
      yield* this.#runItem(item);
      // A loop without waits must let other tasks run regularly.
      yield breath;
      yield* this.#runTraps();
    }
    return this.state.lastStatus;
  }

  random(): number {
    const [low = 0, high = 0] = this.machine.random(2);
    return (high * 256 + low) % 32_768;
  }

  *capture(script: Script): Task<string> {
    const text = yield* this.holding((memory) => this.#gather(script, new Held(capturedBytesMax, memory)));
    let end = text.length;
    while (text.charAt(end - 1) === '\n') end -= 1;
    return text.slice(0, end);
  }

  *#gather(script: Script, held: Held): Task<string> {
    const stdout = writerTo((bytes) => held.push(bytes));
    const inner = this.subshell({ ...this.#streams, stdout });
    if (!this.state.isPosix || this.state.dialect === 'busybox') inner.state.options.delete('e');
    this.#captured = yield* inner.runScript(script);
    return utf8Text(held.whole());
  }

  /** Runs `work` with its own memory account. */
  *holding<Result>(work: (memory: CommandMemory) => Task<Result>): Task<Result> {
    const memory = this.machine.tasks.memory.open();
    try {
      return yield* work(memory);
    } finally {
      memory.close();
    }
  }

  subshell(streams: Streams): Interpreter {
    const state = Object.assign(this.state.copy(), { ownProcess: this.machine.tasks.fork(this.state.ownProcess) });
    const copy = new Interpreter(state, this.machine, streams, this.#depth + 1);
    copy.#isTested = this.#isTested;
    return copy;
  }

  runInSubshell(script: Script): Task<number> {
    return this.subshell(this.#streams).runScript(script);
  }

  runScript(script: Script): Task<number> {
    return this.runToExit(this.run(script));
  }

  *#runItem({ pipelines, isBackground }: Item): Task<void> {
    const { state, machine } = this;
    if (isBackground) {
      const copy = this.subshell({ ...this.#streams, stdin: readerOf(utf8('')) });
      const { ownProcess } = copy.state;
      const script = [{ pipelines, isBackground: false }];
      copy.#last = lastCommandsOf(script, false);
      // Old jobs are removed, because a script can start many without waiting for them.
      state.backgrounds = state.backgrounds.filter(
        ({ job }, index, all) => !job.isOver || index >= all.length - tasksMax,
      );
      state.backgrounds.push({ pid: ownProcess.pid, job: machine.tasks.start(ownProcess.run(copy.runScript(script))) });
      state.lastJob = ownProcess.pid;
      // The job has started its program before the next command can signal it.
      yield breath;
      state.lastStatus = 0;
      return;
    }
    for (const [index, { operator, pipeline }] of pipelines.entries()) {
      if (operator === '&&' && state.lastStatus !== 0) continue;
      if (operator === '||' && state.lastStatus === 0) continue;
      const isTested = index < pipelines.length - 1 || pipeline.isNegated;
      state.lastStatus = yield* isTested ? this.tested(this.#runPipeline(pipeline)) : this.#runPipeline(pipeline);
      if (state.pendingSignals.size > 0) yield* this.#runTraps();
      if (isTested || this.#isTested || state.lastStatus === 0 || !failsAsWhole(pipeline)) continue;
      if (state.traps.has('ERR') && (!state.isInFunction || state.options.has('E'))) yield* this.#runErrorTrap();
      if (state.options.has('e')) throw new Leave('exit', state.lastStatus);
    }
  }

  *#runErrorTrap(): Task<void> {
    this.#isTested = true;
    try {
      yield* this.#runTrap('ERR');
    } finally {
      this.#isTested = false;
    }
  }

  *#runPipeline({ commands, isNegated }: Pipeline): Task<number> {
    const [only] = commands;
    const code =
      commands.length === 1 && only !== undefined ? yield* this.runCommand(only) : yield* this.#runPiped(commands);
    return isNegated ? (code === 0 ? 1 : 0) : code;
  }

  *#runPiped(commands: readonly Command[]): Task<number> {
    const { tasks } = this.machine;
    const pipes = commands.slice(1).map(() => new Pipe());
    const jobs: Job<number>[] = [];
    tasks.memory.openPipes(pipes.length);
    try {
      for (const [index, command] of commands.entries()) {
        jobs.push(tasks.start(this.#runBetween(command, pipes[index - 1], pipes[index])));
      }
      for (const job of jobs) yield* tasks.join(job);
      const codes = jobs.map((job) => job.result() ?? 0);
      return (this.state.options.has('pipefail') ? codes.findLast((code) => code !== 0) : codes.at(-1)) ?? 0;
    } finally {
      for (const job of jobs) job.cancel();
      tasks.memory.closePipes(pipes.length);
    }
  }

  *#runBetween(command: Command, input: Pipe | undefined, output: Pipe | undefined): Task<number> {
    const { stdin, stdout } = this.#streams;
    const own = this.subshell({ ...this.#streams, stdin: input ?? stdin, stdout: output ?? stdout });
    try {
      return yield* own.runToExit(own.runCommand(command));
    } finally {
      output?.endWriting();
      input?.endReading();
    }
  }

  *runCommand(command: Command): Task<number> {
    switch (command.type) {
      case 'function':
        if (this.state.isPosix && command.name.includes('-')) throw new ShellSyntaxError('bad function name');
        this.state.functions.set(command.name, command.body);
        return 0;
      case 'simple':
        return yield* this.#runSimple(command);
      default:
        return yield* this.#redirected(command.redirects, () => runCompound(this, command));
    }
  }

  *tested(condition: Task<number>): Task<number> {
    const outer = this.#isTested;
    this.#isTested = true;
    try {
      return yield* condition;
    } finally {
      this.#isTested = outer;
    }
  }

  *#runSimple(command: Extract<Command, { type: 'simple' }>): Task<number> {
    const { assignments, words, arrays, redirects, place } = command;
    const { state } = this;
    state.place = place;
    this.#captured = 0;
    try {
      const argv = yield* expandWords(this, words);
      if (state.options.has('x')) yield* this.#streams.stderr.write(`+ ${argv.join(' ')}\n`);
      if (argv.length > 0) {
        const values: Record<string, string> = {};
        for (const { name, value } of assignments)
          values[name] = yield* this.#withVariables(() => expandText(this, value), values);
        const isExec = this.#last.includes(command) && state.traps.size === 0;
        const isSpecial = state.isPosix && isSpecialCommand(argv[0] ?? '');
        const code = yield* this.#redirected(redirects, () => this.runArgv(argv, values, isExec), isSpecial);
        for (const array of arrays) yield* assign(this, array);
        return code;
      }
      for (const assignment of assignments) yield* assign(this, assignment);
      // `x=$(false)` has the exit code of the substitution.
      return yield* this.#redirected(redirects, () => ended(this.#captured));
    } catch (error) {
      if (endsShell(error)) throw error;
      return yield* this.#failed(error as Error, 1);
    }
  }

  *#failed(error: Error, code: number, name?: string): Task<number> {
    yield* report(this, error, name);
    if (!(error instanceof UnsupportedError)) return code;
    return this.machine.programs?.isDryRun === true ? 0 : (error.exitCode ?? code);
  }

  /** Runs a command in place of this shell, as its only one. Returns its exit code. */
  runAlone(argv: readonly string[]): Task<number> {
    return this.#caught(this.runArgv(argv, {}, true));
  }

  /** Does the same as a container runtime would, which does not give a file without `#!` to a shell. */
  *runFirst(argv: readonly string[]): Task<number> {
    const [name = ''] = argv;
    const found = interpreterAt(this.state, name);
    const isOwn = findCommand(this.machine, name, this.state.files, this.state.get('PATH')) === undefined;
    if (!isOwn || found?.type !== 'unexecutable' || found.error !== 'ENOEXEC') return yield* this.runAlone(argv);
    return yield* this.#failed(new Error(found.message), 1, name);
  }

  *exec(argv: readonly string[]): Task<number> {
    this.#keepsStreams = argv.length === 0;
    if (this.#keepsStreams) return 0;
    if (this.state.traps.has('SIGTERM')) this.machine.onTerminate(null);
    this.state.traps.clear();
    throw new Leave('exit', yield* this.runArgv(argv, {}, true));
  }

  /** Runs a command: a function of the script, a command of the shell, or a tool. */
  *runArgv(argv: readonly string[], extra: Variables = {}, isExec = false): Task<number> {
    const own = this.state.functions.get(argv[0] ?? '');
    return yield* this.holding((memory) => this.#runHolding(argv, own, extra, isExec, memory));
  }

  *runWithoutFunctions(argv: readonly string[]): Task<number> {
    return yield* this.holding((memory) => this.#runHolding(argv, undefined, {}, false, memory));
  }

  *#runHolding(
    argv: readonly string[],
    own: Command | undefined,
    extra: Variables,
    isExec: boolean,
    memory: CommandMemory,
  ): Task<number> {
    memory.take(argv.reduce((characters, word) => characters + word.length, 0));
    const [name = '', ...args] = argv;
    const { machine, state } = this;
    if (own !== undefined) return yield* this.#withVariables(() => this.#callFunction(own, args), extra);
    const builtIn = builtInCommand(name, state);
    if (builtIn !== undefined) return yield* this.#withVariables(() => builtIn(this, args), extra);
    const tool = findCommand(machine, name, state.files, extra['PATH'] ?? state.get('PATH'));
    if (tool === undefined) {
      const found = withoutTool(this, name);
      if ('error' in found) return yield* this.#failed(found.error, found.code);
      return yield* this.runArgv([...found.words, name, ...args], extra, isExec);
    }
    const env = { ...state.environment(), ...extra };
    const ownProcess = isExec
      ? Object.assign(state.ownProcess, { handler: null, program: 'tool' })
      : machine.tasks.fork(state.ownProcess);
    const run: ToolCall['run'] = (inner, streams, more, placement) =>
      this.#runInner(inner, streams, { ...extra, ...more }, placement);
    const newShell: ToolCall['newShell'] = (own, streams) => new Interpreter(own, machine, streams);
    const { files, dialect } = state;
    const call = { ...this.#streams, name, args, env, files, dialect, machine, ownProcess, memory, run, newShell };
    try {
      return yield* ownProcess.run(tool({ report: (error) => report(this, error, name), ...call }));
    } catch (error) {
      if (error instanceof Leave || passesThrough(error)) throw error;
      return yield* this.#failed(error as Error, error instanceof UsageError && troubledBy2.has(name) ? 2 : 1, name);
    }
  }

  /** `IFS=, read a b`: the variables only apply to this command. */
  *#withVariables<Result>(run: () => Task<Result>, extra: Variables): Task<Result> {
    const { variables, exported } = this.state;
    const outer = Object.keys(extra).map((name) => [name, variables.get(name), exported.has(name)] as const);
    for (const [name, value] of Object.entries(extra)) {
      variables.set(name, value);
      exported.add(name);
    }
    try {
      return yield* run();
    } finally {
      for (const [name, value, wasExported] of outer) {
        if (!wasExported) exported.delete(name);
        if (value === undefined) variables.delete(name);
        else variables.set(name, value);
      }
    }
  }

  /** Runs a command that a tool has called. */
  *#runInner(
    argv: readonly string[],
    streams: Streams,
    env: Readonly<Record<string, string | null>>,
    { ownProcess, folder }: Placement = {},
  ): Task<number> {
    const copy = this.subshell({ stdin: streams.stdin, stdout: streams.stdout, stderr: streams.stderr });
    if (ownProcess !== undefined) ownProcess.user ??= copy.state.ownProcess.user;
    if (ownProcess !== undefined) copy.state.ownProcess = ownProcess;
    copy.state.functions.clear();
    if (folder !== undefined) copy.state.files = copy.state.files.at(folder);
    for (const [key, value] of Object.entries(env)) {
      if (value === null) copy.state.variables.delete(key);
      else {
        copy.state.variables.set(key, value);
        copy.state.exported.add(key);
      }
    }
    // A tool that runs commands without waits must let other tasks run regularly.
    yield breath;
    return yield* copy.runAlone(argv);
  }

  *#callFunction(body: Command, args: readonly string[]): Task<number> {
    const outer = this.state.args;
    const leave = this.state.enterFunction();
    this.state.args = args;
    try {
      const inner = new Interpreter(this.state, this.machine, this.#streams, this.#depth + 1);
      inner.#isTested = this.#isTested;
      return yield* inner.runCommand(body);
    } catch (error) {
      if (error instanceof Leave && error.what === 'return') return error.value;
      throw error;
    } finally {
      this.state.args = outer;
      leave();
    }
  }

  /** A redirection that fails ends the shell if it belongs to a special command, such as `exec`. */
  *#redirected(redirects: readonly Redirect[], work: () => Task<number>, isSpecial = false): Task<number> {
    if (redirects.length === 0) return yield* work();
    const outer = this.#streams;
    this.#keepsStreams = false;
    const opened: Closing[] = [];
    try {
      try {
        for (const redirect of redirects) this.#streams = yield* withRedirect(this, redirect, opened);
      } catch (error) {
        if (endsShell(error)) throw error;
        const code = yield* this.#failed(error as Error, this.state.isDash ? 2 : 1);
        if (isSpecial && code !== 0 && !this.machine.tty) throw new Leave('exit', code);
        return code;
      }
      return yield* work();
    } finally {
      if (!this.#keepsStreams) this.#streams = outer;
      if (!this.#keepsStreams) for (const each of opened) each.close();
      this.#keepsStreams = false;
    }
  }

  *#runTraps(): Task<void> {
    const { state } = this;
    for (const signal of state.pendingSignals) {
      state.pendingSignals.delete(signal);
      // Bash goes on if its command has handled the signal.
      const code = exitCodeAfter(signal);
      const goesOn = state.isBash && state.lastStatus !== code;
      if (!state.traps.has(signal) && !goesOn) throw new Leave('exit', code);
      yield* this.#runTrap(signal);
    }
  }

  /** A trap leaves `$?` as it was. */
  *#runTrap(name: string): Task<void> {
    const { state } = this;
    const { lastStatus } = state;
    yield* this.runText(state.traps.get(name) ?? '');
    state.lastStatus = lastStatus;
  }
}

function endsShell(error: unknown): boolean {
  return (
    error instanceof Leave || error instanceof FatalError || error instanceof ShellSyntaxError || passesThrough(error)
  );
}

/** `set -e` applies to the commands within a group or a loop, and not again to its exit code. */
function failsAsWhole({ commands }: Pipeline): boolean {
  const [first] = commands;
  if (commands.length > 1 || first === undefined) return true;
  return first.type === 'group' ? first.isSubshell : /^(?:simple|condition|sum)$/.test(first.type);
}
