/** The tool `find`. Its expression is compiled to one function, which is called for each file. */
import { parseDate } from '../dates.ts';
import { Expression } from '../expression.ts';
import type { FileStats } from '../files.ts';
import { changedMode } from '../modes.ts';
import { baseName, folderName } from '../paths.ts';
import { matchesPattern } from '../pattern.ts';
import { breath, type Task } from '../tasks.ts';
import { eachOperand, type Tool, type ToolCall, UnsupportedError, UsageError } from '../tool.ts';
import { typeLetter } from './listing.ts';

interface Found {
  readonly path: string;
  /** The depth below the operand, which has 0. */
  readonly level: number;
  readonly stats: FileStats;
  /** True after `-prune`. The content of the folder is then skipped. */
  isPruned: boolean;
}

type Test = (found: Found) => Task<boolean>;

/** The paths that `-exec … +` collects until the end. */
interface Batch {
  readonly argv: readonly string[];
  readonly paths: string[];
}

class Finder {
  readonly #call: ToolCall;
  readonly #words: string[];
  readonly batches: Batch[] = [];
  depthMin = 0;
  depthMax = Number.POSITIVE_INFINITY;
  isDepthFirst = false;
  followsLinks = false;
  isOver = false;
  #hasAction = false;

  constructor(call: ToolCall, words: readonly string[]) {
    this.#call = call;
    this.#words = [...words];
  }

  /** Parses the whole expression. Without an action, the paths are printed. */
  test(): Test {
    if (this.#words.length === 0) return (found) => this.#print(found, '\n');
    const expression = this.#or();
    const [left] = this.#words;
    if (left !== undefined) throw new UsageError(`unexpected '${left}'`);
    return this.#hasAction ? expression : both(expression, (found) => this.#print(found, '\n'));
  }

  #or(): Test {
    let left = this.#and();
    while (this.#takes('-o', '-or', ',')) {
      const first = left;
      const second = this.#and();
      left = function* (found) {
        return (yield* first(found)) || (yield* second(found));
      };
    }
    return left;
  }

  #and(): Test {
    let left = this.#not();
    while (this.#words.length > 0 && !['-o', '-or', ',', ')'].includes(this.#words[0] ?? '')) {
      this.#takes('-a', '-and');
      left = both(left, this.#not());
    }
    return left;
  }

  #not(): Test {
    if (this.#takes('!', '-not')) {
      const inner = this.#not();
      return function* (found) {
        return !(yield* inner(found));
      };
    }
    if (!this.#takes('(')) return this.#primary();
    const inner = this.#or();
    if (!this.#takes(')')) throw new UsageError("expected ')'");
    return inner;
  }

  #takes(...words: readonly string[]): boolean {
    if (!words.includes(this.#words[0] ?? '')) return false;
    this.#words.shift();
    return true;
  }

  #primary(): Test {
    const name = this.#words.shift() ?? '';
    return this.#setting(name) ?? this.#action(name) ?? this.#condition(name);
  }

  #value(name: string): string {
    const value = this.#words.shift();
    if (value === undefined) throw new UsageError(`missing argument to '${name}'`);
    return value;
  }

  /** Parses an option for the whole search, which can be at any position. */
  #setting(name: string): Test | undefined {
    if (name === '-maxdepth') this.depthMax = Number(this.#value(name));
    else if (name === '-mindepth') this.depthMin = Number(this.#value(name));
    else if (name === '-depth' || name === '-d') this.isDepthFirst = true;
    else if (name === '-follow') this.followsLinks = true;
    else if (!['-mount', '-xdev', '-noleaf', '-daystart', '-warn', '-nowarn', '-ignore_readdir_race'].includes(name))
      return undefined;
    return always(true);
  }

  #action(name: string): Test | undefined {
    const hadAction = this.#hasAction;
    this.#hasAction = true;
    switch (name) {
      case '-print':
        return (found) => this.#print(found, '\n');
      case '-print0':
        return (found) => this.#print(found, '\0');
      case '-printf': {
        const format = this.#value(name);
        return (found) => this.#printf(found, format);
      }
      case '-delete':
        this.isDepthFirst = true;
        return (found) => this.#delete(found);
      case '-quit':
        return () => this.#quit();
      case '-exec':
      case '-execdir':
      case '-ok':
        return this.#exec(name);
      default:
        this.#hasAction = hadAction;
        return undefined;
    }
  }

  #condition(name: string): Test {
    const { files, machine } = this.#call;
    const value = (): string => this.#value(name);
    switch (name) {
      case '-true':
      case '-false':
        return always(name === '-true');
      case '-prune':
        return when((found) => (found.isPruned = true));
      case '-name':
      case '-iname':
        return this.#matches(value(), ({ path }) => baseName(path) || '/', name === '-iname');
      case '-path':
      case '-wholename':
      case '-ipath':
      case '-iwholename':
        return this.#matches(value(), ({ path }) => path, name.startsWith('-i'));
      case '-regex':
      case '-iregex':
        return regexTest(value(), name === '-iregex');
      case '-type':
      case '-xtype': {
        const types = value().split(',');
        return when(({ stats }) => types.includes(typeLetter(stats).replace('-', 'f')));
      }
      case '-empty':
        return when(({ path, stats }) =>
          stats.type === 'folder' ? files.names(path).length === 0 : stats.type === 'file' && stats.size === 0,
        );
      case '-size':
        return sizeTest(value());
      case '-mtime':
      case '-ctime':
      case '-atime':
        return ageTest(value(), 86_400_000, () => machine.wallMs());
      case '-mmin':
      case '-cmin':
      case '-amin':
        return ageTest(value(), 60_000, () => machine.wallMs());
      case '-newer':
      case '-newermt': {
        const other = value();
        const atMs = name === '-newer' ? files.stat(other).modifiedAtMs : parseDate(other, machine.wallMs());
        return when(({ stats }) => stats.modifiedAtMs > atMs);
      }
      case '-perm':
        return permissionTest(value());
      case '-user':
      case '-group':
      case '-uid':
      case '-gid': {
        const owner = value();
        return always(owner === 'root' || owner === '0');
      }
      case '-readable':
      case '-writable':
      case '-executable':
        return when(({ stats }) => name !== '-executable' || (stats.mode & 0o111) !== 0);
      default:
        throw new UnsupportedError(`unknown predicate '${name}'`);
    }
  }

  #matches(pattern: string, textOf: (found: Found) => string, ignoresCase: boolean): Test {
    const cased = (text: string): string => (ignoresCase ? text.toLowerCase() : text);
    return when((found) => matchesPattern(cased(textOf(found)), cased(pattern)));
  }

  *#print({ path }: Found, ending: string): Task<boolean> {
    yield* this.#call.stdout.write(path + ending);
    return true;
  }

  *#printf({ path, stats, level }: Found, format: string): Task<boolean> {
    const fields: Readonly<Record<string, string>> = {
      p: path,
      f: baseName(path),
      h: folderName(path),
      s: String(stats.size),
      m: stats.mode.toString(8),
      y: typeLetter(stats).replace('-', 'f'),
      d: String(level),
      u: 'root',
      g: 'root',
      'T@': (stats.modifiedAtMs / 1_000).toFixed(7),
      '%': '%',
    };
    const text = format
      .replaceAll(/\\([nt0\\])/g, (_found, letter: string) => ({ n: '\n', t: '\t', 0: '\0' })[letter] ?? '\\')
      .replaceAll(/%(T@|[a-zA-Z%])/g, (found, letter: string) => fields[letter] ?? found);
    yield* this.#call.stdout.write(text);
    return true;
  }

  *#delete({ path, stats }: Found): Task<boolean> {
    if (stats.type === 'folder') this.#call.files.removeFolder(path);
    else this.#call.files.remove(path, { recursive: false, force: false });
    yield breath;
    return true;
  }

  *#quit(): Task<boolean> {
    this.isOver = true;
    yield* [];
    return true;
  }

  #exec(name: string): Test {
    const end = this.#words.findIndex(
      (word, index) => word === ';' || (word === '+' && this.#words[index - 1] === '{}'),
    );
    if (end < 0) throw new UsageError(`missing argument to '${name}'`);
    const argv = this.#words.splice(0, end);
    const call = this.#call;
    if (this.#words.shift() === '+') {
      const batch: Batch = { argv: argv.slice(0, -1), paths: [] };
      this.batches.push(batch);
      return when(({ path }) => batch.paths.push(path) > 0);
    }
    return function* ({ path }) {
      return (
        (yield* call.run(
          argv.map((word) => word.replaceAll('{}', path)),
          call,
        )) === 0
      );
    };
  }
}

function when(holds: (found: Found) => boolean): Test {
  return function* (found) {
    yield* [];
    return holds(found);
  };
}

function always(value: boolean): Test {
  return when(() => value);
}

function both(first: Test, second: Test): Test {
  return function* (found) {
    return (yield* first(found)) && (yield* second(found));
  };
}

function regexTest(pattern: string, ignoresCase: boolean): Test {
  const expression = new Expression(`^(?:${pattern})$`, ignoresCase);
  return function* ({ path }) {
    return (yield* expression.find(path)) !== null;
  };
}

/** Compares a number: `+5` means more than five, `-5` less, `5` exactly five. */
function compared(text: string, amount: number): boolean {
  const wanted = Number.parseFloat(text.replace(/^[+-]/, ''));
  if (text.startsWith('+')) return amount > wanted;
  return text.startsWith('-') ? amount < wanted : amount === wanted;
}

const sizes: Readonly<Record<string, number>> = { c: 1, w: 2, b: 512, k: 1_024, M: 1_024 ** 2, G: 1_024 ** 3 };

function sizeTest(text: string): Test {
  const unit = sizes[text.at(-1) ?? ''] ?? 512;
  return when(({ stats }) => compared(text, Math.ceil(stats.size / unit)));
}

function ageTest(text: string, unitMs: number, nowMs: () => number): Test {
  return when(({ stats }) => compared(text, Math.floor((nowMs() - stats.modifiedAtMs) / unitMs)));
}

function permissionTest(text: string): Test {
  const wanted = changedMode(text.replace(/^[-/]/, ''), 0, false);
  return when(({ stats: { mode } }) => {
    if (text.startsWith('-')) return (mode & wanted) === wanted;
    return text.startsWith('/') ? wanted === 0 || (mode & wanted) !== 0 : (mode & 0o7777) === wanted;
  });
}

function* find(call: ToolCall): Task<number> {
  const flags = call.args.findIndex((arg) => !/^-[HLP]$/.test(arg));
  const words = flags < 0 ? [] : call.args.slice(flags);
  const end = words.findIndex((word) => /^(-.+|[!(])$/.test(word));
  const paths = end < 0 ? words : words.slice(0, end);
  const finder = new Finder(call, end < 0 ? [] : words.slice(end));
  const test = finder.test();
  finder.followsLinks ||= call.args.slice(0, Math.max(0, flags)).includes('-L');
  const code = yield* eachOperand(call, paths.length === 0 ? ['.'] : paths, (path) =>
    visit(call, finder, test, path, 0),
  );
  let failed = code;
  for (const { argv, paths: found } of finder.batches) {
    if (found.length > 0 && (yield* call.run([...argv, ...found], call)) !== 0) failed = 1;
  }
  return failed;
}

function* visit(call: ToolCall, finder: Finder, test: Test, path: string, level: number): Task<void> {
  if (finder.isOver) return;
  const { files } = call;
  const stats = finder.followsLinks ? files.stat(path) : files.lstat(path);
  const found: Found = { path, level, stats, isPruned: false };
  if (!finder.isDepthFirst && level >= finder.depthMin) yield* test(found);
  if (stats.type === 'folder' && level < finder.depthMax && !found.isPruned) {
    for (const name of files.names(path).toSorted()) {
      yield* visit(call, finder, test, path.endsWith('/') ? path + name : `${path}/${name}`, level + 1);
    }
  }
  if (finder.isDepthFirst && level >= finder.depthMin && !finder.isOver) yield* test(found);
}

export const findTools: Readonly<Record<string, Tool>> = { find };
