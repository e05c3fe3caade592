/**
 * The state of one instance of the built-in shell: variables, functions, arguments, options, traps and background jobs.
 * A subshell gets a copy.
 */

import type { Files } from './files.ts';
import { variableCharactersMax } from './limits.ts';
import { Process } from './process.ts';
import type { Command, Locate } from './syntax.ts';
import { FatalError } from './syntax.ts';
import type { Job } from './tasks.ts';

/** Variables by name, with a limit for their size. An element of an array has the name `NAME[KEY]`. */
class Variables extends Map<string, string> {
  #characters = 0;

  /** Throws if the limit is exceeded. */
  override set(name: string, value: string): this {
    const characters = this.#characters - this.#sizeOf(name) + name.length + value.length;
    if (characters > variableCharactersMax) throw new Error('out of memory');
    this.#characters = characters;
    return super.set(name, value);
  }

  override delete(name: string): boolean {
    this.#characters -= this.#sizeOf(name);
    return super.delete(name);
  }

  #sizeOf(name: string): number {
    const value = this.get(name);
    return value === undefined ? 0 : name.length + value.length;
  }
}

interface ShellArray {
  /** True if its keys are strings, not integers (`declare -A`). */
  readonly isKeyed: boolean;
  readonly keys: Set<string>;
}

/** The previous value of a variable or an array. */
interface Kept {
  readonly plain: string | undefined;
  readonly isKeyed: boolean;
  readonly elements: readonly (readonly [key: string, value: string])[] | null;
}

export interface Background {
  readonly pid: number;
  readonly job: Job<number>;
}

/** Which real shell this one follows. `dash` is that of Debian 12, and `newDash` that of Debian 13, with pipefail. */
export type Dialect = 'bash' | 'busybox' | 'dash' | 'newDash';

const elementName = /^(\w+)\[(.*)\]$/s;

export class ShellState {
  readonly variables = new Variables();
  exported: Set<string>;
  functions: Map<string, Command>;
  /** The arguments `$1`, `$2` and so on. */
  args: readonly string[];
  name: string;
  files: Files;
  lastStatus = 0;
  /** The options of `set -a`, `set -e`, `set -u`, `set -x`. */
  options: Set<string>;
  ownProcess = new Process(1);
  /** `$$`, which a subshell inherits. */
  pid = 1;
  /** The scripts of `trap`, by the name of their signal or EXIT. */
  readonly traps = new Map<string, string>();
  /** The signals whose traps run after the current command. */
  readonly pendingSignals = new Set<string>();
  backgrounds: Background[] = [];
  /** `$!`: the id of the last background job, or 0 if there was none. */
  lastJob = 0;
  dialect: Dialect = 'busybox';
  /** False for bash, unless it was started as `sh`. */
  isPosix = true;
  /** Finds the command that runs now. */
  place: Locate = () => null;
  readonlyNames = new Set<string>();
  #arrays = new Map<string, ShellArray>();
  /** The previous values of the variables that are local to the current function. Null outside of functions. */
  #shadowed: Map<string, Kept> | null = null;

  constructor(env: Readonly<Record<string, string>>, files: Files, name: string, args: readonly string[]) {
    for (const [key, value] of Object.entries(env)) this.variables.set(key, value);
    this.exported = new Set(Object.keys(env));
    this.functions = new Map();
    this.options = new Set();
    this.files = files;
    this.name = name;
    this.args = args;
  }

  /** Bash supports arrays, braces, and arithmetic commands. */
  get isBash(): boolean {
    return this.dialect === 'bash';
  }

  get isDash(): boolean {
    return this.dialect === 'dash' || this.dialect === 'newDash';
  }

  get isInFunction(): boolean {
    return this.#shadowed !== null;
  }

  copy(): ShellState {
    const copy = new ShellState({}, this.files, this.name, this.args);
    for (const [key, value] of this.variables) copy.variables.set(key, value);
    for (const [name, { isKeyed, keys }] of this.#arrays) copy.#arrays.set(name, { isKeyed, keys: new Set(keys) });
    copy.exported = new Set(this.exported);
    copy.functions = new Map(this.functions);
    copy.options = new Set(this.options);
    copy.lastStatus = this.lastStatus;
    copy.lastJob = this.lastJob;
    copy.dialect = this.dialect;
    copy.pid = this.pid;
    copy.isPosix = this.isPosix;
    copy.place = this.place;
    copy.readonlyNames = new Set(this.readonlyNames);
    copy.#shadowed = this.#shadowed && new Map();
    return copy;
  }

  environment(): Record<string, string> {
    return Object.fromEntries([...this.variables].filter(([name]) => this.exported.has(name)));
  }

  /**
   * Returns the value of a variable or of an element `NAME[KEY]`. For an array without a key, returns its first
   * element.
   */
  get(name: string): string | undefined {
    const plain = this.variables.get(name);
    if (plain !== undefined || name.endsWith(']')) return plain;
    return this.variables.get(`${name}[0]`);
  }

  /** Sets a variable or an element `NAME[KEY]`. */
  set(name: string, value: string): void {
    if (this.readonlyNames.has(name)) throw new FatalError(`${name}: is read only`);
    if (this.options.has('a')) this.exported.add(name);
    const [, array = name, key = '0'] = elementName.exec(name) ?? [];
    if (array !== name || this.#arrays.has(name)) this.setElement(array, key, value);
    else this.variables.set(name, value);
  }

  unset(name: string): void {
    const [, array, key] = elementName.exec(name) ?? [];
    if (array !== undefined && key !== undefined) this.#arrays.get(array)?.keys.delete(key);
    for (const each of this.#arrays.get(name)?.keys ?? []) this.variables.delete(`${name}[${each}]`);
    this.#arrays.delete(name);
    this.variables.delete(name);
  }

  isKeyed(name: string): boolean {
    return this.#arrays.get(name)?.isKeyed === true;
  }

  /** Creates an empty array. */
  declareArray(name: string, isKeyed: boolean): void {
    this.unset(name);
    this.#arrays.set(name, { isKeyed, keys: new Set() });
  }

  /** Returns the keys of an array in order. A plain variable counts as an array with one element. */
  keysOf(name: string): readonly string[] {
    const array = this.#arrays.get(name);
    if (array === undefined) return this.variables.has(name) ? ['0'] : [];
    return array.isKeyed ? [...array.keys] : [...array.keys].sort((left, right) => Number(left) - Number(right));
  }

  element(name: string, key: string): string | undefined {
    return this.#arrays.has(name) || key !== '0' ? this.variables.get(`${name}[${key}]`) : this.variables.get(name);
  }

  setElement(name: string, key: string, value: string): void {
    const plain = this.variables.get(name);
    if (!this.#arrays.has(name)) this.declareArray(name, false);
    if (plain !== undefined) this.setElement(name, '0', plain);
    this.variables.set(`${name}[${key}]`, value);
    this.#arrays.get(name)?.keys.add(key);
  }

  /**
   * Must be called when a function begins. The returned function ends it and restores the variables that were local.
   */
  enterFunction(): () => void {
    const outer = this.#shadowed;
    const own = new Map<string, Kept>();
    this.#shadowed = own;
    return () => {
      this.#shadowed = outer;
      for (const [name, kept] of own) this.#restore(name, kept);
    };
  }

  /** Makes a variable local to the current function. */
  shadow(name: string): void {
    if (this.#shadowed === null || this.#shadowed.has(name)) return;
    const isArray = this.#arrays.has(name);
    this.#shadowed.set(name, {
      plain: this.variables.get(name),
      isKeyed: this.isKeyed(name),
      elements: isArray ? this.keysOf(name).map((key) => [key, this.element(name, key) ?? '']) : null,
    });
  }

  #restore(name: string, { plain, isKeyed, elements }: Kept): void {
    this.unset(name);
    this.readonlyNames.delete(name);
    if (elements !== null) this.declareArray(name, isKeyed);
    for (const [key, value] of elements ?? []) this.setElement(name, key, value);
    if (plain !== undefined) this.variables.set(name, plain);
  }
}
