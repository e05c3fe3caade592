/** Evaluates `$((...))` in the built-in shell: integers, the operators of C, and variables by name. */
import { ShellSyntaxError } from './syntax.ts';

const levels: readonly (readonly string[])[] = [
  ['||'],
  ['&&'],
  ['|'],
  ['^'],
  ['&'],
  ['==', '!='],
  ['<=', '>=', '<', '>'],
  ['<<', '>>'],
  ['+', '-'],
  ['*', '/', '%'],
];
const token = /0[xX][0-9a-fA-F]+|\d+|[A-Za-z_]\w*|(?:<<|>>)=?|\*\*|\+\+|--|\|\||&&|[=!<>]=|[-+*/%&|^]=|\S/g;

/**
 * `valueOf` returns the text of a variable, and `assign` stores the result of an assignment. An element of an array has
 * the name `NAME[INDEX]`. dash has neither `++`, `--`, `**` nor the comma.
 */
export function calculate(
  text: string,
  valueOf: (name: string) => string,
  assign: (name: string, value: number) => void,
  isDash = false,
): number {
  const all = text.match(token) ?? [];
  const tokens = isDash ? all.flatMap((each) => (/^(?:\+\+|--|\*\*)$/.test(each) ? [...each] : each)) : all;
  if (isDash && tokens.includes(',')) throw unexpected(',');
  return new Sum(tokens, valueOf, assign).result();
}

class Sum {
  readonly #tokens: readonly string[];
  readonly #valueOf: (name: string) => string;
  readonly #assign: (name: string, value: number) => void;
  #at = 0;

  constructor(
    tokens: readonly string[],
    valueOf: (name: string) => string,
    assign: (name: string, value: number) => void,
  ) {
    this.#tokens = tokens;
    this.#valueOf = valueOf;
    this.#assign = assign;
  }

  result(): number {
    const value = this.#tokens.length === 0 ? 0 : this.#sequence();
    if (this.#at < this.#tokens.length) throw unexpected(this.#next);
    return value;
  }

  get #next(): string {
    return this.#tokens[this.#at] ?? '';
  }

  #take(sign: string): void {
    if (this.#next !== sign) throw new ShellSyntaxError(`arithmetic: expected "${sign}"`);
    this.#at += 1;
  }

  #takes(sign: string): boolean {
    if (this.#next !== sign) return false;
    this.#at += 1;
    return true;
  }

  #sequence(): number {
    let value = this.#assignment();
    while (this.#takes(',')) value = this.#assignment();
    return value;
  }

  #assignment(): number {
    const start = this.#at;
    const name = this.#target();
    const operator = this.#next;
    if (name === null || !/^(?:[-+*/%&|^]|<<|>>)?=$/.test(operator)) {
      this.#at = start;
      return this.#choice();
    }
    this.#at += 1;
    const right = this.#assignment();
    return this.#set(name, operator === '=' ? right : combine(this.#numberIn(name), operator.slice(0, -1), right));
  }

  #choice(): number {
    const condition = this.#binary(0);
    if (!this.#takes('?')) return condition;
    const first = this.#assignment();
    this.#take(':');
    const second = this.#assignment();
    return condition === 0 ? second : first;
  }

  #binary(level: number): number {
    const operators = levels[level];
    if (operators === undefined) return this.#power();
    let left = this.#binary(level + 1);
    for (let operator = this.#next; operators.includes(operator); operator = this.#next) {
      this.#at += 1;
      left = combine(left, operator, this.#binary(level + 1));
    }
    return left;
  }

  #power(): number {
    const base = this.#unary();
    return this.#takes('**') ? base ** this.#power() : base;
  }

  #unary(): number {
    const name = this.#target();
    if (name !== null) {
      const value = this.#numberIn(name);
      if (this.#takes('++')) this.#set(name, value + 1);
      else if (this.#takes('--')) this.#set(name, value - 1);
      return value;
    }
    const sign = this.#next;
    this.#at += 1;
    switch (sign) {
      case '++':
      case '--': {
        const changed = this.#target();
        if (changed === null) throw unexpected(sign);
        return this.#set(changed, this.#numberIn(changed) + (sign === '++' ? 1 : -1));
      }
      case '-':
        return -this.#unary();
      case '+':
        return this.#unary();
      case '!':
        return this.#unary() === 0 ? 1 : 0;
      case '~':
        return ~this.#unary();
      case '(': {
        const value = this.#sequence();
        this.#take(')');
        return value;
      }
    }
    if (/^\d/.test(sign)) return integerOf(sign);
    throw unexpected(sign);
  }

  /** Reads a name and its index, if there is one. Returns null if the next token is not a name. */
  #target(): string | null {
    const name = this.#next;
    if (!/^[A-Za-z_]/.test(name)) return null;
    this.#at += 1;
    if (!this.#takes('[')) return name;
    const index = this.#sequence();
    this.#take(']');
    return `${name}[${index}]`;
  }

  #numberIn(name: string): number {
    return integerOf(this.#valueOf(name).trim());
  }

  #set(name: string, value: number): number {
    this.#assign(name, value);
    return value;
  }
}

function unexpected(sign: string): ShellSyntaxError {
  return new ShellSyntaxError(`arithmetic: unexpected "${sign}"`);
}

/** Parses `17`, `0x11` or `021`. Returns 0 for an invalid number. */
function integerOf(text: string): number {
  return Math.trunc(/^[-+]?0\d+$/.test(text) ? Number.parseInt(text, 8) : Number(text)) || 0;
}

function combine(left: number, operator: string, right: number): number {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
    case '%':
      if (right === 0) throw new ShellSyntaxError('arithmetic: division by zero');
      return operator === '/' ? Math.trunc(left / right) : left % right;
    case '<':
      return left < right ? 1 : 0;
    case '>':
      return left > right ? 1 : 0;
    case '<=':
      return left <= right ? 1 : 0;
    case '>=':
      return left >= right ? 1 : 0;
    case '==':
      return left === right ? 1 : 0;
    case '!=':
      return left === right ? 0 : 1;
    case '&':
      return left & right;
    case '|':
      return left | right;
    case '^':
      return left ^ right;
    case '<<':
      return left * 2 ** right;
    case '>>':
      return Math.floor(left / 2 ** right);
    case '&&':
      return left !== 0 && right !== 0 ? 1 : 0;
    default:
      return left !== 0 || right !== 0 ? 1 : 0;
  }
}
