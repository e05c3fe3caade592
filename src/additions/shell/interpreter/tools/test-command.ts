/** The tools `test` and `[`. Their arguments are an expression, which is read from left to right. */
import { attempt } from '../files.ts';
import { ended, type Task } from '../tasks.ts';
import { type Tool, type ToolCall, UnsupportedError, UsageError } from '../tool.ts';

const comparisons: Readonly<Record<string, (left: string, right: string) => boolean>> = {
  '=': (left, right) => left === right,
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '<': (left, right) => left < right,
  '>': (left, right) => left > right,
  '-eq': (left, right) => integer(left) === integer(right),
  '-ne': (left, right) => integer(left) !== integer(right),
  '-lt': (left, right) => integer(left) < integer(right),
  '-le': (left, right) => integer(left) <= integer(right),
  '-gt': (left, right) => integer(left) > integer(right),
  '-ge': (left, right) => integer(left) >= integer(right),
};
const fileComparisons = new Set(['-nt', '-ot', '-ef']);
const unary = /^-[a-zA-Z]$/;

function integer(text: string): number {
  if (/^\s*[-+]?\d+\s*$/.test(text)) return Number(text);
  throw new UsageError(`${text}: integer expression expected`);
}

function* test(call: ToolCall): Task<number> {
  const args = call.name === '[' ? call.args.slice(0, -1) : call.args;
  if (call.name === '[' && call.args.at(-1) !== ']') throw new UsageError('missing ]');
  return yield* ended(new Judge(call, args).result() ? 0 : 1);
}

class Judge {
  readonly #call: ToolCall;
  readonly #words: string[];

  constructor(call: ToolCall, words: readonly string[]) {
    this.#call = call;
    this.#words = [...words];
  }

  result(): boolean {
    const [first = '', second = ''] = this.#words;
    // With so few arguments, the meaning does not depend on their text.
    if (this.#words.length === 0) return false;
    if (this.#words.length === 1) return first !== '';
    if (this.#words.length === 2 && first === '!') return second === '';
    const value = this.#or();
    const [left] = this.#words;
    if (left !== undefined) throw new UsageError(`unknown operator ${left}`);
    return value;
  }

  #or(): boolean {
    let value = this.#and();
    while (this.#takes('-o')) value = this.#and() || value;
    return value;
  }

  #and(): boolean {
    let value = this.#not();
    while (this.#takes('-a')) value = this.#not() && value;
    return value;
  }

  #not(): boolean {
    const isOperand = Object.hasOwn(comparisons, this.#words[1] ?? '') && this.#words.length > 2;
    if (!isOperand && this.#takes('!')) return !this.#not();
    if (!isOperand && this.#words.length > 1 && this.#takes('(')) {
      const value = this.#or();
      if (!this.#takes(')')) throw new UsageError("expected ')'");
      return value;
    }
    return this.#primary();
  }

  #takes(word: string): boolean {
    if (this.#words[0] !== word) return false;
    this.#words.shift();
    return true;
  }

  #primary(): boolean {
    const [first = '', second = '', third] = this.#words;
    const compare = Object.hasOwn(comparisons, second) ? comparisons[second] : undefined;
    if (second === '==' && /dash/i.test(this.#call.dialect)) throw new UsageError(`${first}: unexpected operator`);
    if (third !== undefined && (compare !== undefined || fileComparisons.has(second))) {
      this.#words.splice(0, 3);
      return compare === undefined ? this.#compareFiles(first, second, third) : compare(first, third);
    }
    if (unary.test(first) && this.#words.length > 1) {
      this.#words.splice(0, 2);
      return this.#judge(first, second);
    }
    this.#words.shift();
    return first !== '';
  }

  #compareFiles(left: string, operator: string, right: string): boolean {
    const { files } = this.#call;
    if (operator === '-ef') return attempt(() => files.absolute(left)) === attempt(() => files.absolute(right));
    const [first, second] = [left, right].map(
      (path) => attempt(() => files.stat(path))?.modifiedAtMs ?? Number.NEGATIVE_INFINITY,
    );
    return operator === '-nt' ? (first ?? 0) > (second ?? 0) : (first ?? 0) < (second ?? 0);
  }

  #judge(flag: string, value: string): boolean {
    if (flag === '-n') return value !== '';
    if (flag === '-z') return value === '';
    if (flag === '-t') return this.#call.machine.tty;
    const { files } = this.#call;
    const isLink = flag === '-L' || flag === '-h';
    const stats = attempt(() => (isLink ? files.lstat(value) : files.stat(value)));
    switch (flag) {
      case '-L':
      case '-h':
        return stats?.type === 'link';
      case '-f':
        return stats?.type === 'file';
      case '-d':
        return stats?.type === 'folder';
      case '-s':
        return stats !== undefined && (stats.type === 'folder' || stats.size > 0);
      case '-x':
        return this.#call.machine.programs?.isExecutable(value, files) ?? ((stats?.mode ?? 0) & 0o111) !== 0;
      case '-e':
      case '-a':
      case '-r':
      case '-w':
      case '-O':
      case '-G':
        return stats !== undefined;
      // There are no devices, pipes and sockets among these files, and no special permission bits.
      case '-b':
      case '-c':
      case '-p':
      case '-S':
      case '-g':
      case '-u':
      case '-k':
        return false;
      default:
        throw new UnsupportedError(`unknown operator ${flag}`);
    }
  }
}

export const testTools: Readonly<Record<string, Tool>> = { test, '[': test };
