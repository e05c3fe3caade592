/**
 * The parser for CEL expressions. It supports the whole syntax of google/cel-go parser/gen/CEL.g4, including optional
 * elements, names in backticks, and typed objects such as `Object{spec: Object.spec{replicas: 1}}`. For the reasons to
 * have our own parser see docs/internals/dependencies.md.
 */
import { CompileError, type Token, tokensOf } from './tokens.ts';
import { dottedTypes } from './values.ts';

export { CompileError } from './tokens.ts';

/**
 * `op` is an operator or the type of the node: value, id, type, list, map, object, call, rcall. `?_` is an optional
 * element. The form of `args` depends on `op`.
 */
export interface Node {
  readonly op: string;
  readonly args: unknown;
  /** The position for error messages: that of the operator, of the opening bracket, or of the name or value. */
  readonly pos: number;
}

/** A typed object: its fields by name, including optional ones. */
export interface ObjectNode {
  readonly type: string;
  readonly fields: readonly (readonly [name: string, value: Node])[];
}

const nodesMax = 5_000;
const depthMax = 250;
const codePointsMax = 100_000;
/** One more than the largest integer. It is valid only after a minus. */
const behindLargest = 2n ** 63n;
const reserved: ReadonlySet<string> = new Set(
  'as break const continue else for function if import let loop package namespace return var void while'.split(' '),
);
/** Binary operators, beginning with the lowest precedence. */
const levels: readonly (readonly string[])[] = [
  ['||'],
  ['&&'],
  ['<', '<=', '>=', '>', '==', '!=', 'in'],
  ['+', '-'],
  ['*', '/', '%'],
];
const begins =
  "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}";

/** Parses an expression. Throws CompileError. */
export function parseExpression(text: string): Node {
  if (text.length > codePointsMax) {
    throw new CompileError(`expression code point size exceeds limit: size: ${text.length}, limit ${codePointsMax}`, 0);
  }
  const parser = new Parser(tokensOf(text));
  return parser.whole();
}

class Parser {
  readonly #tokens: readonly Token[];
  #position = 0;
  #nodes = 0;
  #depth = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  whole(): Node {
    const tree = this.#expression();
    if (this.#token.type !== 'end') this.#refuse('<EOF>');
    return tree;
  }

  get #token(): Token {
    return this.#tokens[this.#position] as Token;
  }

  #expression(): Node {
    this.#depth += 1;
    if (this.#depth > depthMax) throw new CompileError(`expression recursion limit exceeded: ${depthMax}`, 0);
    const condition = this.#binary(0);
    const request = this.#taken('?');
    let tree = condition;
    if (request !== undefined) {
      const positive = this.#binary(0);
      this.#take(':');
      tree = this.#node('?:', [condition, positive, this.#expression()], request.start);
    }
    this.#depth -= 1;
    return tree;
  }

  #binary(level: number): Node {
    const operators = levels[level];
    if (operators === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    while (this.#token.type === 'sign' && operators.includes(this.#token.text)) {
      const { text, start } = this.#next();
      left = this.#node(text, [left, this.#binary(level + 1)], start);
    }
    return left;
  }

  #unary(): Node {
    const { text, start } = this.#token;
    if (this.#token.type !== 'sign' || (text !== '!' && text !== '-')) return this.#member();
    this.#next();
    if (text === '-' && this.#token.value === behindLargest) {
      this.#next();
      return this.#node('value', -behindLargest, start);
    }
    this.#depth += 1;
    if (this.#depth > depthMax) throw new CompileError(`expression recursion limit exceeded: ${depthMax}`, start);
    const operand = this.#unary();
    this.#depth -= 1;
    return this.#node(`${text}_`, operand, start);
  }

  #member(): Node {
    let tree = this.#primary();
    for (;;) {
      const dot = this.#taken('.');
      const bracket = dot === undefined ? this.#taken('[') : undefined;
      if (dot !== undefined) tree = this.#selected(tree, dot);
      else if (bracket === undefined) return tree;
      else {
        const op = this.#taken('?') === undefined ? '[]' : '[?]';
        const key = this.#expression();
        this.#take(']');
        tree = this.#node(op, [tree, key], bracket.start);
      }
    }
  }

  /**
   * Parses a field or call after a dot. If the names before the dot are the beginning of a type name, parses a typed
   * object.
   */
  #selected(target: Node, dot: Token): Node {
    const isOptional = this.#taken('?') !== undefined;
    const name = this.#name(true);
    const open = isOptional || name.type === 'quoted' ? undefined : this.#taken('(');
    if (open !== undefined) return this.#node('rcall', [name.text, target, this.#items(')')], open.start);
    const tree = this.#node(isOptional ? '.?' : '.', [target, name.text], dot.start);
    const type = isOptional ? undefined : dottedName(tree);
    if (type !== undefined && dottedTypes.has(type)) return this.#node('type', type, dot.start);
    const brace = type === undefined ? undefined : this.#taken('{');
    return brace === undefined ? tree : this.#object(type as string, brace);
  }

  #primary(): Node {
    const token = this.#token;
    if (token.value === behindLargest) throw new CompileError('invalid int literal', token.start);
    if (token.type === 'value') return this.#node('value', this.#next().value, token.start);
    if (token.type === 'sign') return this.#bracketed(token);
    if (token.type !== 'name') return this.#refuse(begins);
    const { text, start } = this.#next();
    const open = this.#taken('(');
    if (open !== undefined) return this.#node('call', [text, this.#items(')')], open.start);
    if (reserved.has(text)) throw new CompileError(`reserved identifier: ${text}`, start);
    const brace = this.#taken('{');
    return brace === undefined ? this.#node('id', text, start) : this.#object(text, brace);
  }

  #bracketed(token: Token): Node {
    if (this.#taken('(') !== undefined) {
      const tree = this.#expression();
      this.#take(')');
      return tree;
    }
    if (this.#taken('[') !== undefined) return this.#node('list', this.#items(']'), token.start);
    if (this.#taken('{') !== undefined) return this.#node('map', this.#entries(), token.start);
    // In CEL, a leading dot means that a name is not relative to a container. There are no containers here, so the dot
    // has no effect.
    if (this.#taken('.') !== undefined && this.#token.type === 'name') return this.#primary();
    return this.#refuse(begins);
  }

  /**
   * Parses the arguments of a call or the items of a list. Items can be optional, and a comma can follow the last one.
   */
  #items(end: ')' | ']'): readonly Node[] {
    const items: Node[] = [];
    while (this.#taken(end) === undefined) {
      if (items.length > 0) this.#take(',');
      if (end === ']' && items.length > 0 && this.#taken(end) !== undefined) break;
      items.push(end === ']' ? this.#element() : this.#expression());
    }
    return items;
  }

  #element(): Node {
    const mark = this.#taken('?');
    const value = this.#expression();
    return mark === undefined ? value : this.#node('?_', value, mark.start);
  }

  #entries(): readonly (readonly [Node, Node])[] {
    return this.#pairs(() => this.#element());
  }

  #object(type: string, brace: Token): Node {
    const pairs = this.#pairs(() => ({ mark: this.#taken('?'), name: this.#name(true).text }));
    const fields = pairs.map(([{ mark, name }, value]): readonly [string, Node] => {
      return [name, mark === undefined ? value : this.#node('?_', value, mark.start)];
    });
    return this.#node('object', { type, fields } satisfies ObjectNode, brace.start);
  }

  /** Parses the content of braces up to the closing brace. */
  #pairs<Key>(key: () => Key): readonly (readonly [Key, Node])[] {
    const pairs: (readonly [Key, Node])[] = [];
    while (this.#taken('}') === undefined) {
      if (pairs.length > 0) this.#take(',');
      if (pairs.length > 0 && this.#taken('}') !== undefined) break;
      const own = key();
      this.#take(':');
      pairs.push([own, this.#expression()]);
    }
    return pairs;
  }

  /** Parses a name. With `isField`, reserved words and names in backticks are allowed. */
  #name(isField: boolean): Token {
    const { type } = this.#token;
    if (type !== 'name' && !(isField && type === 'quoted')) this.#refuse('IDENTIFIER');
    return this.#next();
  }

  #next(): Token {
    const token = this.#token;
    this.#position += 1;
    return token;
  }

  /** Consumes the next token if it is `sign`. */
  #taken(sign: string): Token | undefined {
    return this.#token.type === 'sign' && this.#token.text === sign ? this.#next() : undefined;
  }

  #take(sign: string): void {
    if (this.#taken(sign) === undefined) this.#refuse(`'${sign}'`);
  }

  #refuse(expected: string): never {
    const { text, start } = this.#token;
    throw new CompileError(`Syntax error: mismatched input '${text}' expecting ${expected}`, start);
  }

  #node(op: string, args: unknown, pos: number): Node {
    this.#nodes += 1;
    if (this.#nodes > nodesMax) throw new CompileError(`expression has more than ${nodesMax} parts`, pos);
    return { op, args, pos };
  }
}

/** Returns `a.b.c` for a chain of names, otherwise undefined. */
function dottedName({ op, args }: Node): string | undefined {
  if (op === 'id') return args as string;
  if (op !== '.') return undefined;
  const [owner, name] = args as readonly [Node, string];
  const before = dottedName(owner);
  return before === undefined ? undefined : `${before}.${name}`;
}

export function childrenOf({ args }: Node): readonly Node[] {
  const found: Node[] = [];
  const visit = (value: unknown): void => {
    if (Array.isArray(value)) for (const item of value) visit(item);
    else if (typeof value !== 'object' || value === null) return;
    else if ('op' in value) found.push(value as Node);
    else if ('fields' in value) visit(value.fields);
  };
  visit(args);
  return found;
}

/** Formats an error as Kubernetes does: the position, the line, and a mark below the line. */
export function describeError(text: string, { message, place }: CompileError): string {
  const before = text.slice(0, place).split('\n');
  const column = before.at(-1)?.length ?? 0;
  const line = text.split('\n')[before.length - 1] ?? '';
  return `ERROR: <input>:${before.length}:${column + 1}: ${message}\n | ${line}\n | ${'.'.repeat(column)}^`;
}

/** Returns the operands of a binary operator. */
export function sidesOf({ args }: Node): readonly [Node, Node] {
  return args as readonly [Node, Node];
}

export interface Invocation {
  readonly name: string;
  readonly receiver: Node | undefined;
  readonly args: readonly Node[];
}

export function invocationOf({ op, args }: Node): Invocation {
  if (op === 'call') {
    const [name, own] = args as [string, readonly Node[]];
    return { name, receiver: undefined, args: own };
  }
  const [name, receiver, own] = args as [string, Node, readonly Node[]];
  return { name, receiver, args: own };
}

/** Returns whether an expression uses a variable. */
export function mentions(node: Node, name: string): boolean {
  return (node.op === 'id' && node.args === name) || childrenOf(node).some((inner) => mentions(inner, name));
}
