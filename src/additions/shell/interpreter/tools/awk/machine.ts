/** The interpreter of the built-in shell's `awk`. It runs a parsed program for each input record, usually a line. */
import { shellDepthMax } from '../../limits.ts';
import { Pace, type Task } from '../../tasks.ts';
import type { ToolCall } from '../../tool.ts';
import { Channels } from './channels.ts';
import { callFunction } from './functions.ts';
import { arrayOf, type Cell, Variables } from './memory.ts';
import { Patterns } from './patterns.ts';
import { Record } from './record.ts';
import type { AssignmentTarget, AwkScript, Expression, Rule, Statement } from './syntax.ts';
import { asNumber, asText, compareValues, formatText, fromOutside, isTrue, joined, type Value } from './values.ts';

/** The result of a statement such as `next`, `exit` or `break`. */
class Leave {
  readonly what: 'next' | 'exit' | 'break' | 'continue' | 'return';
  readonly value: Value;

  constructor(what: Leave['what'], value: Value) {
    this.what = what;
    this.value = value;
  }
}

/** The cost of a step, as a number of moved bytes. */
const stepCost = 64;

export class AwkMachine {
  readonly call: ToolCall;
  readonly variables: Variables;
  readonly record: Record;
  readonly patterns = new Patterns();
  readonly channels: Channels;
  readonly #program: AwkScript;
  readonly #pace = new Pace();
  /** Rules with two patterns for which the range is open. */
  readonly #open = new Set<Rule>();
  #depth = 0;
  #code = 0;

  constructor(call: ToolCall, program: AwkScript, operands: readonly string[]) {
    this.call = call;
    this.#program = program;
    this.variables = new Variables(call.memory);
    this.record = new Record(this.variables, this.patterns);
    this.channels = new Channels(this, operands);
  }

  /** Runs the program. Returns its exit code. */
  *run(): Task<number> {
    const { rules } = this.#program;
    const all = (type: Rule['type']): readonly Rule[] => rules.filter((rule) => rule.type === type);
    try {
      const left = yield* this.#runRules(all('BEGIN'));
      const readsInput = left === null && all('each').length + all('END').length > 0;
      if (readsInput) yield* this.#runRecords(all('each'));
      // The END rules also run after `exit`.
      yield* this.#runRules(all('END'));
      return this.#code;
    } finally {
      yield* this.channels.close();
    }
  }

  *#runRules(rules: readonly Rule[]): Task<Leave | null> {
    for (const { body } of rules) {
      const left = body === null ? null : yield* this.#perform(body);
      if (left?.what === 'exit') return left;
    }
    return null;
  }

  *#runRecords(rules: readonly Rule[]): Task<void> {
    for (let text = yield* this.channels.next(); text !== null; text = yield* this.channels.next()) {
      this.record.set(text);
      for (const rule of rules) {
        if (!(yield* this.#fits(rule))) continue;
        const left = rule.body === null ? yield* this.#print(null) : yield* this.#perform(rule.body);
        if (left?.what === 'exit') return;
        if (left?.what === 'next') break;
      }
    }
  }

  *#fits(rule: Rule): Task<boolean> {
    const [first, last] = rule.patterns;
    if (first === undefined) return true;
    if (last === undefined) return isTrue(yield* this.evaluate(first));
    if (!this.#open.has(rule) && !isTrue(yield* this.evaluate(first))) return false;
    this.#open.add(rule);
    if (isTrue(yield* this.evaluate(last))) this.#open.delete(rule);
    return true;
  }

  /** Executes a statement. Returns how it was left, or null. */
  *#perform(statement: Statement): Task<Leave | null> {
    yield* this.#pace.after(stepCost);
    switch (statement.type) {
      case 'block':
        for (const each of statement.body) {
          const left = yield* this.#perform(each);
          if (left !== null) return left;
        }
        return null;
      case 'do':
        yield* this.evaluate(statement.value);
        return null;
      case 'print':
        return yield* this.#print(statement);
      case 'if':
        if (isTrue(yield* this.evaluate(statement.condition))) return yield* this.#perform(statement.body);
        return statement.otherwise === null ? null : yield* this.#perform(statement.otherwise);
      case 'loop':
        return yield* this.#loop(statement);
      case 'each': {
        // Keys that the loop adds are not included.
        const keys = [...this.variables.array(statement.array).keys()];
        for (const key of keys) {
          this.variables.set(statement.name, fromOutside(key));
          const left = yield* this.#perform(statement.body);
          if (left?.what === 'break') break;
          if (left !== null && left.what !== 'continue') return left;
        }
        return null;
      }
      case 'delete': {
        const array = this.variables.array(statement.array);
        if (statement.subscripts !== null) this.variables.delete(array, yield* this.#key(statement.subscripts));
        else for (const key of array.keys()) this.variables.delete(array, key);
        return null;
      }
      case 'leave': {
        const value = statement.value === null ? undefined : yield* this.evaluate(statement.value);
        if (statement.what === 'exit' && statement.value !== null) this.#code = asNumber(value) & 0xff;
        return new Leave(statement.what, value);
      }
    }
  }

  *#loop({ first, condition, next, body, isLate }: Extract<Statement, { type: 'loop' }>): Task<Leave | null> {
    if (first !== null) yield* this.#perform(first);
    for (let isFirst = true; ; isFirst = false) {
      const isAsked = condition !== null && !(isLate && isFirst);
      if (isAsked && !isTrue(yield* this.evaluate(condition))) return null;
      const left = yield* this.#perform(body);
      if (left?.what === 'break') return null;
      if (left !== null && left.what !== 'continue') return left;
      if (next !== null) yield* this.#perform(next);
    }
  }

  /** Prints the values. Null means the whole record. */
  *#print(statement: Extract<Statement, { type: 'print' }> | null): Task<null> {
    const { variables } = this;
    const values: Value[] = [];
    for (const each of statement?.args ?? []) values.push(yield* this.evaluate(each));
    const format = variables.text('OFMT');
    const text =
      statement?.isFormatted === true
        ? formatText(asText(values[0]), values.slice(1))
        : (values.length === 0
            ? this.record.text
            : values.map((value) => asText(value, format)).join(variables.text('OFS'))) + variables.text('ORS');
    if (statement === null || statement.to === null) yield* this.call.stdout.write(text);
    else yield* this.channels.write(statement.to.operator, asText(yield* this.evaluate(statement.to.target)), text);
    return null;
  }

  *evaluate(expression: Expression): Task<Value> {
    switch (expression.type) {
      case 'number':
      case 'text':
        return expression.value;
      case 'group':
        return yield* this.evaluate(expression.inner);
      case 'pattern':
        return Number(yield* this.patterns.fits(expression.source, this.record.text));
      case 'variable':
      case 'field':
      case 'element':
        return yield* this.#read(expression);
      case 'assign': {
        const right = yield* this.evaluate(expression.value);
        const { operator, target } = expression;
        const value =
          operator === '='
            ? right
            : calculated(operator.slice(0, -1), asNumber(yield* this.#read(target)), asNumber(right));
        yield* this.assign(target, value);
        return value;
      }
      case 'step': {
        const before = asNumber(yield* this.#read(expression.target));
        yield* this.assign(expression.target, before + expression.by);
        return expression.isBefore ? before + expression.by : before;
      }
      case 'choice':
        return yield* this.evaluate(
          isTrue(yield* this.evaluate(expression.condition)) ? expression.chosen : expression.otherwise,
        );
      case 'unary': {
        const value = yield* this.evaluate(expression.operand);
        return expression.operator === '!'
          ? Number(!isTrue(value))
          : expression.operator === '-'
            ? -asNumber(value)
            : asNumber(value);
      }
      case 'binary':
        return yield* this.#combine(expression);
      case 'in':
        return Number(this.variables.array(expression.array).has(yield* this.#key(expression.subscripts)));
      case 'list':
        return yield* this.#key(expression.items);
      case 'getline':
        return yield* this.channels.getline(expression);
      case 'call':
        return yield* this.#call(expression);
    }
  }

  *#combine({ operator, left, right }: Extract<Expression, { type: 'binary' }>): Task<Value> {
    const first = yield* this.evaluate(left);
    if (operator === '&&') return Number(isTrue(first) && isTrue(yield* this.evaluate(right)));
    if (operator === '||') return Number(isTrue(first) || isTrue(yield* this.evaluate(right)));
    if (operator === '~' || operator === '!~') {
      const fits = yield* this.patterns.fits(yield* this.source(right), asText(first));
      return Number(fits === (operator === '~'));
    }
    const second = yield* this.evaluate(right);
    const format = (): string => this.variables.text('CONVFMT');
    if (operator === ' ') return joined(asText(first, format()), asText(second, format()));
    if (/^[<>=!]/.test(operator)) return Number(holds(operator, compareValues(first, second)));
    return calculated(operator, asNumber(first), asNumber(second));
  }

  /** Returns the value of an expression as a pattern. */
  *source(expression: Expression): Task<string> {
    return expression.type === 'pattern' ? expression.source : asText(yield* this.evaluate(expression));
  }

  *#key(subscripts: readonly Expression[]): Task<string> {
    const parts: string[] = [];
    for (const each of subscripts) parts.push(asText(yield* this.evaluate(each)));
    return parts.join(this.variables.text('SUBSEP'));
  }

  *#read(target: AssignmentTarget): Task<Value> {
    switch (target.type) {
      case 'variable':
        return target.name === 'NF' ? this.record.count : this.variables.get(target.name);
      case 'field':
        return yield* this.record.field(asNumber(yield* this.evaluate(target.index)));
      case 'element': {
        const key = yield* this.#key(target.subscripts);
        const array = this.variables.array(target.array);
        // Reading an element creates it.
        if (!array.has(key)) this.variables.put(array, key, undefined);
        return array.get(key);
      }
    }
  }

  *assign(target: AssignmentTarget, value: Value): Task<void> {
    switch (target.type) {
      case 'variable':
        if (target.name === 'NF') this.record.resize(asNumber(value));
        else this.variables.set(target.name, value);
        return;
      case 'field':
        this.record.setField(asNumber(yield* this.evaluate(target.index)), asText(value));
        return;
      case 'element':
        this.variables.put(this.variables.array(target.array), yield* this.#key(target.subscripts), value);
    }
  }

  *#call({ name, args }: Extract<Expression, { type: 'call' }>): Task<Value> {
    const own = this.#program.functions.get(name);
    if (own === undefined) return yield* callFunction(this, name, args);
    if (this.#depth > shellDepthMax) throw new Error('nested too deeply');
    const locals = new Map<string, Cell>();
    for (const [index, parameter] of own.parameters.entries()) {
      const arg = args[index];
      const cell = arg?.type === 'variable' && arg.name !== 'NF' ? this.variables.cell(arg.name) : null;
      const isArray = cell !== null && (cell.array !== null || cell.value === undefined);
      const value = arg === undefined || isArray ? undefined : yield* this.evaluate(arg);
      const local = this.variables.local(value, isArray ? cell : null);
      if (isArray && cell.array !== null) arrayOf(local);
      locals.set(parameter, local);
    }
    const outer = this.variables.locals;
    this.variables.locals = locals;
    this.#depth += 1;
    try {
      return (yield* this.#perform(own.body))?.value;
    } finally {
      this.variables.locals = outer;
      this.variables.drop(locals);
      this.#depth -= 1;
    }
  }
}

function holds(operator: string, order: number): boolean {
  switch (operator) {
    case '<':
      return order < 0;
    case '<=':
      return order <= 0;
    case '>':
      return order > 0;
    case '>=':
      return order >= 0;
    case '==':
      return order === 0;
    default:
      return order !== 0;
  }
}

function calculated(operator: string, left: number, right: number): number {
  switch (operator) {
    case '+':
      return left + right;
    case '-':
      return left - right;
    case '*':
      return left * right;
    case '/':
    case '%':
      if (right === 0) throw new Error('division by zero');
      return operator === '/' ? left / right : left % right;
    default:
      return left ** right;
  }
}
