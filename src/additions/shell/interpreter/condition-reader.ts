/**
 * Parses the condition between `[[` and `]]`. Words are not split there, and `&&`, `||`, `<` and parentheses are
 * operators of the condition.
 */
import { scriptDepthMax } from './limits.ts';
import { type Condition, ShellSyntaxError, type Word } from './syntax.ts';
import { type Cursor, isMetacharacter, type ReadScript, readExpression, readWord } from './words.ts';

const binaryOperator = /^(?:(?:=~|==?|!=|-(?:eq|ne|lt|le|gt|ge|nt|ot|ef))(?=\s)|[<>])/;
const unaryOperator = /^-[a-zA-Z](?=\s)/;

/** Parses a condition. Begins after `[[` and stops after `]]`. */
export function readCondition(cursor: Cursor, readScript: ReadScript): Condition {
  const reader = new ConditionReader(cursor, readScript);
  const condition = reader.either();
  if (!reader.isAtEnd) throw new ShellSyntaxError('expected "]]"');
  cursor.at += 2;
  return condition;
}

class ConditionReader {
  readonly #cursor: Cursor;
  readonly #readScript: ReadScript;
  #depth = 0;

  constructor(cursor: Cursor, readScript: ReadScript) {
    this.#cursor = cursor;
    this.#readScript = readScript;
  }

  get isAtEnd(): boolean {
    this.#skip();
    const { text, at } = this.#cursor;
    const next = text.charAt(at + 2);
    return text.startsWith(']]', at) && (next === '' || isMetacharacter(next));
  }

  either(): Condition {
    let condition = this.#both();
    while (this.#takes('||')) condition = { type: 'or', left: condition, right: this.#both() };
    return condition;
  }

  #both(): Condition {
    let condition = this.#one();
    while (this.#takes('&&')) condition = { type: 'and', left: condition, right: this.#one() };
    return condition;
  }

  #one(): Condition {
    this.#depth += 1;
    if (this.#depth > scriptDepthMax) throw new ShellSyntaxError('nested too deeply');
    try {
      return this.#primary();
    } finally {
      this.#depth -= 1;
    }
  }

  #primary(): Condition {
    if (this.#find(/^!(?=\s)/) !== '') return { type: 'not', operand: this.#one() };
    if (this.#takes('(')) {
      const inner = this.either();
      if (!this.#takes(')')) throw new ShellSyntaxError('expected ")"');
      return inner;
    }
    const start = this.#cursor.at;
    const unary = this.#find(unaryOperator);
    if (unary !== '' && !this.isAtEnd && this.#peek(binaryOperator) === '') {
      return { type: 'unary', operator: unary, operand: this.#word() };
    }
    this.#cursor.at = start;
    const left = this.#word();
    const operator = this.#find(binaryOperator);
    if (operator === '') return { type: 'unary', operator: '-n', operand: left };
    this.#skip();
    const right = operator === '=~' ? readExpression(this.#cursor, this.#readScript) : this.#word();
    return { type: 'binary', operator, left, right };
  }

  #word(): Word {
    const word = this.isAtEnd ? [] : readWord(this.#cursor, this.#readScript);
    if (word.length === 0) throw new ShellSyntaxError('unexpected end of the condition');
    return word;
  }

  #takes(sign: string): boolean {
    this.#skip();
    if (!this.#cursor.text.startsWith(sign, this.#cursor.at)) return false;
    this.#cursor.at += sign.length;
    return true;
  }

  #peek(form: RegExp): string {
    this.#skip();
    return form.exec(this.#cursor.text.slice(this.#cursor.at, this.#cursor.at + 4))?.[0] ?? '';
  }

  /** Consumes the text that matches. Returns an empty string if it does not match here. */
  #find(form: RegExp): string {
    const found = this.#peek(form);
    this.#cursor.at += found.length;
    return found;
  }

  #skip(): void {
    while (/\s/.test(this.#cursor.text.charAt(this.#cursor.at))) this.#cursor.at += 1;
  }
}
