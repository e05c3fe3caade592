/**
 * Splits a YAML text into lexemes for the parser, and checks them first:
 * - The depth. The parser is recursive. Near the end of the stack, V8 can abort the whole process instead of throwing,
 *   because it cannot compile a regular expression there. So catching the error is not sufficient. The check uses an
 *   upper limit: two levels for each column of indentation (a list item can be at the indentation of its key), one for
 *   each indicator, and one for each bracket.
 * - Tabs in the indentation, which this parser accepts in places where Kubernetes does not.
 */
import { Lexer } from 'yaml';

/** The private members of the `yaml` library's lexer that `lenientLexer` uses. */
interface OpenLexer {
  readonly buffer: string;
  readonly pos: number;
  readonly flowLevel: number;
  indentNext: number;
  continueScalar(offset: number): number;
  parseFlowCollection(): Generator<string, unknown>;
}

export type Lexemes =
  | { readonly type: 'lexemes'; readonly lexemes: readonly string[] }
  /** `offset` is the place of the problem in the text. */
  | { readonly type: 'refused'; readonly problem: 'depth' | 'tab'; readonly offset: number };

const scalarMark = '\x1f';
/** Lexemes without characters in the text: the beginning of a document, and an unfinished list or map. */
const emptyLexemes = new Set(['\x02', '\x18', scalarMark]);
/** Many indicators in a row are refused, because the lexer is recursive for them. */
const indicatorRun = /(?:[-?:][ \t]+){100}/;

/** Returns the lexemes of `text` if it certainly has at most `depthMax` levels. */
export function lexemesOf(text: string, depthMax: number): Lexemes {
  const run = indicatorRun.exec(text);
  if (run !== null) return { type: 'refused', problem: 'depth', offset: run.index };
  const lexemes: string[] = [];
  const check = new Check(depthMax);
  for (const lexeme of lenientLexer().lex(text)) {
    const problem = check.problemAt(lexeme);
    if (problem !== null) return { type: 'refused', problem, offset: check.offset };
    lexemes.push(lexeme);
  }
  return { type: 'lexemes', lexemes };
}

/**
 * Returns a lexer for which indentation has no meaning inside of brackets and quotes, as in YAML 1.1. YAML 1.2 demands
 * it there.
 */
function lenientLexer(): Lexer {
  const lexer = new Lexer();
  // These members are private in the types of the library.
  const open = lexer as unknown as OpenLexer;
  const { continueScalar, parseFlowCollection } = open;
  open.continueScalar = (offset) => {
    const isFree = open.flowLevel > 0 || /["']/.test(open.buffer[open.pos] ?? '');
    const { indentNext } = open;
    if (isFree) open.indentNext = 0;
    const result = continueScalar.call(open, offset);
    open.indentNext = indentNext;
    return result;
  };
  open.parseFlowCollection = function* (): Generator<string, unknown> {
    const { indentNext } = open;
    open.indentNext = 0;
    const result = yield* parseFlowCollection.call(open);
    open.indentNext = indentNext;
    return result;
  };
  return lexer;
}

class Check {
  /** The place of the current lexeme in the text. */
  offset = 0;
  readonly #depthMax: number;
  #length = 0;
  #brackets = 0;
  #columns = 0;
  #indicators = 0;
  #isLineStart = true;
  #isBehindIndicator = false;
  #isScalarNext = false;
  #blockHeader = '';

  constructor(depthMax: number) {
    this.#depthMax = depthMax;
  }

  problemAt(lexeme: string): 'depth' | 'tab' | null {
    this.offset += this.#length;
    const isScalar = this.#isScalarNext;
    this.#length = emptyLexemes.has(lexeme) && !isScalar ? 0 : lexeme.length;
    this.#isScalarNext = lexeme === scalarMark && !isScalar;
    if (isScalar) {
      this.#isLineStart = this.#isBehindIndicator = false;
      return this.#isTabbed(lexeme) ? 'tab' : null;
    }
    if (lexeme === scalarMark) return null;
    if (lexeme === '\n' || lexeme === '\r\n') {
      this.#startLine();
      return null;
    }
    if (lexeme === '[' || lexeme === '{') this.#brackets += 1;
    else if (lexeme === ']' || lexeme === '}') this.#brackets = Math.max(0, this.#brackets - 1);
    else if (this.#brackets === 0 && this.#takeStructure(lexeme)) return 'tab';
    return this.#brackets + 2 * this.#columns + this.#indicators > this.#depthMax ? 'depth' : null;
  }

  /** Inside brackets, line breaks and indentation have no meaning. */
  #startLine(): void {
    this.#isLineStart = true;
    if (this.#brackets === 0) this.#columns = this.#indicators = 0;
  }

  /** Handles a lexeme outside of brackets. Returns whether it has a tab that stands for indentation. */
  #takeStructure(lexeme: string): boolean {
    const isSpace = /^[ \t]+$/.test(lexeme);
    if (isSpace && this.#isLineStart) this.#columns = lexeme.length;
    const isTabbed =
      isSpace && ((this.#isLineStart && lexeme.startsWith('\t')) || (this.#isBehindIndicator && lexeme.includes('\t')));
    const isIndicator = lexeme === '-' || lexeme === '?' || lexeme === ':';
    if (isIndicator) this.#indicators += 1;
    if (/^[|>]/.test(lexeme)) this.#blockHeader = lexeme;
    this.#isBehindIndicator = lexeme === '-' || lexeme === '?';
    this.#isLineStart = false;
    return isTabbed;
  }

  /** Returns whether the first line of a text block begins with a tab, so that its indentation is not known. */
  #isTabbed(scalar: string): boolean {
    const header = this.#blockHeader;
    this.#blockHeader = '';
    return header !== '' && !/\d/.test(header) && /^(?: *\r?\n)* *\t/.test(scalar);
  }
}
