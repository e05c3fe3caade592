/**
 * Runs parsed scripts in the built-in shell, a POSIX shell in TypeScript for containers that have no real one. Every
 * command is a task: a generator that yields what it waits for, so that many commands can share one thread. Pipes are
 * queues, and a subshell has a copy of the shell's state.
 */
import { utf8, utf8Text } from '../../../base/bytes.ts';
import { assign } from './assignments.ts';
import { builtInCommand } from './built-in-commands.ts';
import { isMet } from './conditions.ts';
import { type Expander, expandPattern, expandText, expandWords, sumOf } from './expand.ts';
import { lastCommandsOf } from './last-commands.ts';
import { capturedBytesMax, shellDepthMax, tasksMax } from './limits.ts';
import type { CommandMemory } from './memory.ts';
import { parseScript } from './parser.ts';
import { baseName } from './paths.ts';
import { matchesPattern } from './pattern.ts';
import { withRedirect } from './redirects.ts';
import { forbiddenCode, interpreterOf } from './script-file.ts';
import type { ShellState } from './shell-state.ts';
import { BrokenPipe, Held, Pipe, readerOf, type Streams, writerTo } from './streams.ts';
import type { Command, Item, Pipeline, Redirect, Script, Word } from './syntax.ts';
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
const notFoundCode = 127;

export class Interpreter implements Expander, Shell {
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

  /** Parses and runs a script. Returns its exit code. */
  *runText(text: string, execsLast = false): Task<number> {
    try {
      const script = parseScript(text, this.state.isBash);
      if (execsLast) this.#last = lastCommandsOf(script, this.state.isBash);
      return yield* this.run(script);
    } catch (error) {
      return yield* this.left(error);
    }
  }

  /** Returns the exit code for an exception. Throws it again if it does not belong to this shell. */
  *left(error: unknown): Task<number> {
    if (error instanceof Leave) return error.value;
    if (error instanceof BrokenPipe) return brokenPipeCode;
    if (passesThrough(error)) throw error;
    yield* this.#reportError(error);
    return 2;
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
    this.state.lastStatus = yield* this.subshell({ ...this.#streams, stdout }).runScript(script);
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

  *runScript(script: Script): Task<number> {
    try {
      return yield* this.run(script);
    } catch (error) {
      return yield* this.left(error);
    }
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
      state.lastStatus = yield* isTested ? this.#tested(this.#runPipeline(pipeline)) : this.#runPipeline(pipeline);
      if (state.pendingSignals.size > 0) yield* this.#runTraps();
      const ends = !isTested && state.lastStatus !== 0 && state.options.has('e');
      if (ends && !this.#isTested) throw new Leave('exit', state.lastStatus);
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
    const { stdin, stdout, stderr } = this.#streams;
    const own = this.subshell({ stdin: input ?? stdin, stdout: output ?? stdout, stderr });
    try {
      return yield* own.runCommand(command);
    } catch (error) {
      return yield* own.left(error);
    } finally {
      output?.endWriting();
      input?.endReading();
    }
  }

  *runCommand(command: Command): Task<number> {
    switch (command.type) {
      case 'function':
        this.state.functions.set(command.name, command.body);
        return 0;
      case 'simple':
        return yield* this.#runSimple(command);
      default:
        return yield* this.#redirected(command.redirects, () => this.#runCompound(command));
    }
  }

  *#runCompound(command: Exclude<Command, { type: 'function' | 'simple' }>): Task<number> {
    switch (command.type) {
      case 'group':
        if (command.isSubshell) return yield* this.subshell(this.#streams).runScript(command.body);
        return yield* this.run(command.body);
      case 'if':
        for (const { condition, body } of command.branches)
          if ((yield* this.#tested(this.run(condition))) === 0) return yield* this.run(body);
        if (command.otherwise !== null) return yield* this.run(command.otherwise);
        this.state.lastStatus = 0;
        return 0;
      case 'while':
        return yield* this.#loop(() => this.#goesOn(command), command.body);
      case 'for':
        return yield* this.#runFor(command);
      case 'case':
        return yield* this.#runCase(command);
      case 'condition':
        return (yield* isMet(this, command.condition)) ? 0 : 1;
      case 'sum':
        return (yield* this.#sum(command.sum)) === 0 ? 1 : 0;
      case 'count':
        return yield* this.#count(command);
    }
  }

  *#count({ first, condition, next, body }: Extract<Command, { type: 'count' }>): Task<number> {
    const sum = (word: Word): Task<number> => this.#sum(word);
    yield* sum(first);
    let isFirst = true;
    return yield* this.#loop(function* () {
      if (!isFirst) yield* sum(next);
      isFirst = false;
      return (
        condition.every((part) => part.type === 'text' && part.text.trim() === '') || (yield* sum(condition)) !== 0
      );
    }, body);
  }

  *#sum(word: Word): Task<number> {
    return sumOf(this, yield* expandText(this, word));
  }

  *#runFor({ name, words, body }: Extract<Command, { type: 'for' }>): Task<number> {
    const values = words === null ? [...this.state.args] : yield* expandWords(this, words);
    const next = (): Task<boolean> => {
      const value = values.shift();
      if (value !== undefined) this.state.set(name, value);
      return ended(value !== undefined);
    };
    return yield* this.#loop(next, body);
  }

  *#goesOn({ condition, isUntil }: Extract<Command, { type: 'while' }>): Task<boolean> {
    return ((yield* this.#tested(this.run(condition))) === 0) !== isUntil;
  }

  *#tested(condition: Task<number>): Task<number> {
    const outer = this.#isTested;
    this.#isTested = true;
    try {
      return yield* condition;
    } finally {
      this.#isTested = outer;
    }
  }

  *#loop(next: () => Task<boolean>, body: Script): Task<number> {
    let status = 0;
    while (yield* next()) {
      try {
        status = yield* this.run(body);
      } catch (error) {
        if (!(error instanceof Leave) || (error.what !== 'break' && error.what !== 'continue')) throw error;
        if (error.value > 1) throw new Leave(error.what, error.value - 1);
        status = 0;
        if (error.what === 'break') break;
      }
    }
    this.state.lastStatus = status;
    return status;
  }

  *#runCase({ word, branches }: Extract<Command, { type: 'case' }>): Task<number> {
    const value = yield* expandText(this, word);
    for (const { patterns, body } of branches) {
      for (const pattern of patterns) {
        if (!matchesPattern(value, yield* expandPattern(this, pattern))) continue;
        this.state.lastStatus = 0;
        return yield* this.run(body);
      }
    }
    return 0;
  }

  *#runSimple(command: Extract<Command, { type: 'simple' }>): Task<number> {
    const { assignments, words, arrays, redirects } = command;
    const before = this.state.lastStatus;
    try {
      const argv = yield* expandWords(this, words);
      if (this.state.options.has('x')) yield* this.#streams.stderr.write(`+ ${argv.join(' ')}\n`);
      if (argv.length > 0) {
        const values: [string, string][] = [];
        for (const { name, value } of assignments) values.push([name, yield* expandText(this, value)]);
        const isExec = this.#last.includes(command) && this.state.traps.size === 0;
        const code = yield* this.#redirected(redirects, () => this.runArgv(argv, Object.fromEntries(values), isExec));
        for (const array of arrays) yield* assign(this, array);
        return code;
      }
      for (const assignment of assignments) yield* assign(this, assignment);
      // `x=$(false)` has the exit code of the substitution.
      const status = this.state.lastStatus === before ? 0 : this.state.lastStatus;
      return yield* this.#redirected(redirects, () => ended(status));
    } catch (error) {
      if (error instanceof Leave || passesThrough(error)) throw error;
      yield* this.#reportError(error);
      return 1;
    }
  }

  /** Runs a command in place of this shell, as its only one. Returns its exit code. */
  *runAlone(argv: readonly string[]): Task<number> {
    try {
      return yield* this.runArgv(argv, {}, true);
    } catch (error) {
      return yield* this.left(error);
    }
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
    return yield* this.holding((memory) => this.#runHolding(argv, extra, isExec, memory));
  }

  *#runHolding(argv: readonly string[], extra: Variables, isExec: boolean, memory: CommandMemory): Task<number> {
    memory.take(argv.reduce((characters, word) => characters + word.length, 0));
    const [name = '', ...args] = argv;
    const own = this.state.functions.get(name);
    if (own !== undefined) return yield* this.#withVariables(() => this.#callFunction(own, args), extra);
    const builtIn = builtInCommand(name, this.state.isBash);
    if (builtIn !== undefined) return yield* this.#withVariables(() => builtIn(this, args), extra);
    const { machine, state } = this;
    const { stderr } = this.#streams;
    const tool = findCommand(machine, name, state.files, extra['PATH'] ?? state.get('PATH'));
    if (tool === undefined) {
      const interpreter = yield* interpreterOf({ ...this.#streams, files: state.files, machine, memory }, name);
      if (interpreter?.type === 'forbidden') {
        yield* stderr.write(`${state.name}: ${name}: Permission denied\n`);
        return forbiddenCode;
      }
      // Only tools can be interpreters. If scripts were allowed, they could call each other forever.
      if (interpreter !== null && findCommand(machine, baseName(interpreter.words[0] ?? ''), state.files) !== undefined)
        return yield* this.runArgv([...interpreter.words, name, ...args], extra, isExec);
      if (machine.programs !== undefined) return yield* machine.programs.missing(name, stderr, state.files);
      yield* stderr.write(`${state.name}: ${name}: not found\n`);
      return notFoundCode;
    }
    const env = { ...state.environment(), ...extra };
    const ownProcess = isExec
      ? Object.assign(state.ownProcess, { handler: null, program: 'tool' })
      : machine.tasks.fork(state.ownProcess);
    const run: ToolCall['run'] = (inner, streams, more, placement) =>
      this.#runInner(inner, streams, { ...extra, ...more }, placement);
    const newShell: ToolCall['newShell'] = (own, streams) => new Interpreter(own, machine, streams);
    const { files } = state;
    try {
      return yield* tool({ ...this.#streams, name, args, env, files, machine, ownProcess, memory, run, newShell });
    } catch (error) {
      if (error instanceof Leave || passesThrough(error)) throw error;
      const problem = `${name}: ${(error as Error).message}`;
      if (error instanceof UnsupportedError) machine.unsupported(problem);
      yield* stderr.write(`${problem}\n`);
      return error instanceof UsageError && troubledBy2.has(name) ? 2 : 1;
    }
  }

  /** `IFS=, read a b`: the variables only apply to this command. */
  *#withVariables(run: () => Task<number>, extra: Variables): Task<number> {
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

  *#redirected(redirects: readonly Redirect[], work: () => Task<number>): Task<number> {
    if (redirects.length === 0) return yield* work();
    const outer = this.#streams;
    this.#keepsStreams = false;
    const opened: Closing[] = [];
    try {
      for (const redirect of redirects) this.#streams = yield* withRedirect(this, redirect, opened);
      return yield* work();
    } finally {
      if (!this.#keepsStreams) this.#streams = outer;
      if (!this.#keepsStreams) for (const each of opened) each.close();
      this.#keepsStreams = false;
    }
  }

  /** A trap leaves `$?` as it was. */
  *#runTraps(): Task<void> {
    const { state } = this;
    for (const signal of state.pendingSignals) {
      const { lastStatus } = state;
      state.pendingSignals.delete(signal);
      yield* this.run(parseScript(state.traps.get(signal) ?? '', state.isBash));
      state.lastStatus = lastStatus;
    }
  }

  *#reportError(error: unknown): Task<void> {
    yield* this.#streams.stderr.write(`${this.state.name}: ${(error as Error).message}\n`);
  }
}
