/** Parses awk programs. Models the grammar of POSIX.1-2017 awk. */
import { scriptDepthMax } from '../../limits.ts';
import { UsageError } from '../../tool.ts';
import type { AssignmentTarget, AwkScript, Expression, Rule, Statement } from './syntax.ts';
import { type Token, tokensOf } from './tokens.ts';

/** Binary operators, beginning with the lowest precedence. Concatenation is between comparison and addition. */
const levels: readonly (readonly string[])[] = [['||'], ['&&'], ['~', '!~'], ['<', '<=', '!=', '==', '>', '>=']];
const assigning = new Set(['=', '+=', '-=', '*=', '/=', '%=', '^=', '**=']);
/** Functions that can be called without parentheses. */
const bare = new Set(['length']);

/** Parses a program. Throws UsageError. */
export function parseProgram(source: string): AwkScript {
  return new Parser(tokensOf(source)).program();
}

class Parser {
  readonly #tokens: readonly Token[];
  #at = 0;
  #depth = 0;
  /** True in a `print` statement, where `>` redirects the output. It is a comparison only inside of parentheses. */
  #isPrinting = false;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  program(): AwkScript {
    const rules: Rule[] = [];
    const functions = new Map<string, { parameters: readonly string[]; body: Statement }>();
    for (this.#skipEnds(); this.#token.type !== 'end'; this.#skipEnds()) {
      if (this.#takes('function') || this.#takes('func')) {
        const name = this.#name();
        this.#expect('(');
        const parameters: string[] = [];
        while (!this.#takes(')')) {
          parameters.push(this.#name());
          this.#takes(',');
        }
        this.#skipLines();
        functions.set(name, { parameters, body: this.#block() });
      } else rules.push(this.#rule());
    }
    return { rules, functions };
  }

  #rule(): Rule {
    const type = this.#takes('BEGIN') ? 'BEGIN' : this.#takes('END') ? 'END' : 'each';
    const patterns: Expression[] = [];
    if (type === 'each' && !this.#sees('{')) {
      patterns.push(this.#expression());
      if (this.#takes(',')) {
        this.#skipLines();
        patterns.push(this.#expression());
      }
    }
    return { type, patterns, body: this.#sees('{') ? this.#block() : null };
  }

  #block(): Statement {
    this.#expect('{');
    const body: Statement[] = [];
    for (this.#skipEnds(); !this.#takes('}'); this.#skipEnds()) body.push(this.#statement());
    return { type: 'block', body };
  }

  #statement(): Statement {
    this.#deeper();
    try {
      return this.#anyStatement();
    } finally {
      this.#depth -= 1;
    }
  }

  #anyStatement(): Statement {
    if (this.#sees('{')) return this.#block();
    if (this.#takes(';')) return { type: 'block', body: [] };
    if (this.#takes('if')) {
      const condition = this.#inParentheses();
      const body = this.#inner();
      const before = this.#at;
      this.#skipEnds();
      if (this.#takes('else')) return { type: 'if', condition, body, otherwise: this.#inner() };
      this.#at = before;
      return { type: 'if', condition, body, otherwise: null };
    }
    if (this.#takes('while'))
      return {
        type: 'loop',
        first: null,
        condition: this.#inParentheses(),
        next: null,
        body: this.#inner(),
        isLate: false,
      };
    if (this.#takes('do')) {
      const body = this.#inner();
      this.#skipEnds();
      this.#expect('while');
      return this.#ended({
        type: 'loop',
        first: null,
        condition: this.#inParentheses(),
        next: null,
        body,
        isLate: true,
      });
    }
    if (this.#takes('for')) return this.#for();
    return this.#ended(this.#simple());
  }

  /** Parses the body of a loop or a condition. It can begin in the next line. */
  #inner(): Statement {
    this.#skipLines();
    return this.#statement();
  }

  #for(): Statement {
    this.#expect('(');
    const [name, word, array, end] = this.#tokens.slice(this.#at, this.#at + 4);
    if (name?.type === 'name' && word?.text === 'in' && array?.type === 'name' && end?.text === ')') {
      this.#at += 4;
      return { type: 'each', name: name.text, array: array.text, body: this.#inner() };
    }
    const first = this.#sees(';') ? null : this.#simple();
    this.#expect(';');
    this.#skipLines();
    const condition = this.#sees(';') ? null : this.#expression();
    this.#expect(';');
    this.#skipLines();
    const next = this.#sees(')') ? null : this.#simple();
    this.#expect(')');
    return { type: 'loop', first, condition, next, body: this.#inner(), isLate: false };
  }

  #simple(): Statement {
    if (this.#takes('print')) return this.#print(false);
    if (this.#takes('printf')) return this.#print(true);
    if (this.#takes('delete')) {
      const array = this.#name();
      return { type: 'delete', array, subscripts: this.#takes('[') ? this.#until(']') : null };
    }
    for (const what of ['next', 'exit', 'break', 'continue', 'return'] as const) {
      if (!this.#takes(what)) continue;
      const hasValue = (what === 'exit' || what === 'return') && !this.#isEnd();
      return { type: 'leave', what, value: hasValue ? this.#expression() : null };
    }
    return { type: 'do', value: this.#expression() };
  }

  #print(isFormatted: boolean): Statement {
    const args: Expression[] = [];
    this.#isPrinting = true;
    while (!this.#isEnd() && !this.#sees('>') && !this.#sees('>>') && !this.#sees('|')) {
      args.push(this.#expression());
      if (!this.#takes(',')) break;
      this.#skipLines();
    }
    this.#isPrinting = false;
    const operator = ['>', '>>', '|'].find((each) => this.#takes(each));
    const to = operator === undefined ? null : { operator, target: this.#joined() };
    const [only] = args;
    const all = args.length === 1 && only?.type === 'list' ? only.items : args;
    if (isFormatted && all.length === 0) throw new UsageError('printf: no format');
    return { type: 'print', isFormatted, args: all, to };
  }

  #isEnd(): boolean {
    return this.#token.type === 'end' || this.#sees(';') || this.#sees('\n') || this.#sees('}') || this.#sees(')');
  }

  #ended(statement: Statement): Statement {
    if (!this.#isEnd()) this.#fail();
    if (!this.#sees('}')) this.#skipEnds();
    return statement;
  }

  #expression(): Expression {
    this.#deeper();
    try {
      const left = this.#choice();
      const operator = this.#token.text;
      if (this.#token.type !== 'sign' || !assigning.has(operator)) return left;
      this.#at += 1;
      this.#skipLines();
      return { type: 'assign', operator, target: this.#asTarget(left), value: this.#expression() };
    } finally {
      this.#depth -= 1;
    }
  }

  #choice(): Expression {
    const condition = this.#binary(0);
    if (!this.#takes('?')) return condition;
    this.#skipLines();
    const chosen = this.#expression();
    this.#skipLines();
    this.#expect(':');
    this.#skipLines();
    return { type: 'choice', condition, chosen, otherwise: this.#expression() };
  }

  #binary(level: number): Expression {
    const operators = levels[level];
    if (operators === undefined) return this.#joined();
    let left = this.#binary(level + 1);
    for (;;) {
      if (level === 2 && this.#takes('in')) {
        left = { type: 'in', subscripts: left.type === 'list' ? left.items : [left], array: this.#name() };
        continue;
      }
      const operator = operators.find((each) => this.#sees(each));
      if (operator === undefined || (operator === '>' && this.#isPrinting)) return left;
      this.#at += 1;
      this.#skipLines();
      left = { type: 'binary', operator, left, right: this.#binary(level + 1) };
    }
  }

  /** Parses adjacent values, which are concatenated. */
  #joined(): Expression {
    let left = this.#sum();
    while (this.#startsValue()) left = { type: 'binary', operator: ' ', left, right: this.#sum() };
    while (this.#sees('|') && this.#tokens[this.#at + 1]?.text === 'getline') {
      this.#at += 2;
      left = { type: 'getline', from: 'command', source: left, target: this.#maybeTarget() };
    }
    return left;
  }

  #startsValue(): boolean {
    const { type, text } = this.#token;
    if (type === 'sign') return ['(', '$', '++', '--'].includes(text);
    return ['number', 'text', 'pattern', 'name', 'call'].includes(type);
  }

  #sum(): Expression {
    let left = this.#product();
    for (let operator = this.#oneOf('+', '-'); operator !== undefined; operator = this.#oneOf('+', '-'))
      left = { type: 'binary', operator, left, right: this.#product() };
    return left;
  }

  #product(): Expression {
    let left = this.#unary();
    for (let operator = this.#oneOf('*', '/', '%'); operator !== undefined; operator = this.#oneOf('*', '/', '%'))
      left = { type: 'binary', operator, left, right: this.#unary() };
    return left;
  }

  #unary(): Expression {
    const operator = this.#oneOf('!', '-', '+');
    if (operator === undefined) return this.#power();
    this.#deeper();
    const operand = this.#unary();
    this.#depth -= 1;
    return { type: 'unary', operator: operator as '!' | '-' | '+', operand };
  }

  #power(): Expression {
    const left = this.#stepped();
    return this.#oneOf('^', '**') === undefined ? left : { type: 'binary', operator: '^', left, right: this.#unary() };
  }

  #stepped(): Expression {
    const before = this.#oneOf('++', '--');
    if (before !== undefined)
      return { type: 'step', target: this.#asTarget(this.#value()), by: before === '++' ? 1 : -1, isBefore: true };
    const value = this.#value();
    const isTarget = value.type === 'variable' || value.type === 'field' || value.type === 'element';
    const after = isTarget ? this.#oneOf('++', '--') : undefined;
    return after === undefined
      ? value
      : { type: 'step', target: this.#asTarget(value), by: after === '++' ? 1 : -1, isBefore: false };
  }

  #value(): Expression {
    const { type, text } = this.#token;
    this.#at += 1;
    switch (type) {
      case 'number':
        return { type, value: Number(text) };
      case 'text':
        return { type, value: text };
      case 'pattern':
        return { type, source: text };
      case 'name':
        if (this.#takes('[')) return { type: 'element', array: text, subscripts: this.#until(']') };
        return bare.has(text) ? { type: 'call', name: text, args: [] } : { type: 'variable', name: text };
      case 'call':
        this.#expect('(');
        return { type: 'call', name: text, args: this.#until(')') };
      default:
        if (text === 'getline') {
          const target = this.#maybeTarget();
          const source = this.#takes('<') ? this.#value() : null;
          return { type: 'getline', from: source === null ? 'input' : 'file', source, target };
        }
        if (text === '$')
          return { type: 'field', index: this.#oneOf('++', '--') === undefined ? this.#value() : this.#fail() };
        if (text === '(') return this.#grouped();
        this.#at -= 1;
        return this.#fail();
    }
  }

  #grouped(): Expression {
    const items = this.#until(')');
    const [only] = items;
    return items.length === 1 && only !== undefined ? { type: 'group', inner: only } : { type: 'list', items };
  }

  /** Parses expressions that are separated by commas. Inside of brackets, `>` is a comparison. */
  #until(end: string): readonly Expression[] {
    const outer = this.#isPrinting;
    this.#isPrinting = false;
    const items: Expression[] = [];
    while (!this.#takes(end)) {
      this.#skipLines();
      items.push(this.#expression());
      this.#skipLines();
      if (!this.#takes(',') && !this.#sees(end)) this.#fail();
    }
    this.#isPrinting = outer;
    return items;
  }

  #inParentheses(): Expression {
    this.#expect('(');
    const [only, ...more] = this.#until(')');
    return only === undefined || more.length > 0 ? this.#fail() : only;
  }

  #maybeTarget(): AssignmentTarget | null {
    return this.#token.type === 'name' || this.#sees('$') ? this.#asTarget(this.#value()) : null;
  }

  #asTarget(expression: Expression): AssignmentTarget {
    const isTarget = expression.type === 'variable' || expression.type === 'field' || expression.type === 'element';
    return isTarget ? expression : this.#fail();
  }

  get #token(): Token {
    return this.#tokens[this.#at] ?? { type: 'end', text: '' };
  }

  /** Returns whether the next token is this operator or word. String literals never match. */
  #sees(text: string): boolean {
    return (this.#token.type === 'sign' || this.#token.type === 'word') && this.#token.text === text;
  }

  #takes(text: string): boolean {
    const isThere = this.#sees(text);
    if (isThere) this.#at += 1;
    return isThere;
  }

  #oneOf(...texts: readonly string[]): string | undefined {
    return texts.find((text) => this.#takes(text));
  }

  #expect(text: string): void {
    if (!this.#takes(text)) this.#fail();
  }

  #name(): string {
    const { type, text } = this.#token;
    this.#at += 1;
    return type === 'name' || type === 'call' ? text : this.#fail();
  }

  #skipLines(): void {
    while (this.#takes('\n')) continue;
  }

  #skipEnds(): void {
    while (this.#takes('\n') || this.#takes(';')) continue;
  }

  #deeper(): void {
    this.#depth += 1;
    if (this.#depth > scriptDepthMax) throw new UsageError('nested too deeply');
  }

  #fail(): never {
    throw new UsageError(`syntax error at '${this.#token.text.replace('\n', 'end of line')}'`);
  }
}
