/**
 * Reads YAML documents. All YAML of users and clients is read here: bodies of requests, manifests, kubeconfigs, fault
 * plans. The values are those that kubectl reads; see scalars.ts.
 */
import { Composer, type CST, type Document, isMap, isScalar, isSeq, LineCounter, Parser } from 'yaml';
import { type Lexemes, lexemesOf } from './lexemes.ts';
import { treeOf, type YamlTree, YamlTreeError } from './yaml-tree.ts';

/** Lower than the limit for JSON, because it is compared with an estimate from the indentation. */
const textDepthMax = 300;
/** The maximum depth of a tree. Functions on trees are recursive and must not overflow the stack. */
export const treeDepthMax = 500;

/** The parser rejects a comment directly after a closing quote, as in `"a"# b`. Kubernetes allows it. */
const gluedComment = 'Comments must be separated from other tokens';

/** A string that is not YAML, or has no equivalent in JSON. */
export class YamlError extends Error {
  /** The error code of the parser. Empty if the text is valid YAML. */
  readonly code: string;
  /** These begin with 1. The line is 0 if the error concerns the whole text. */
  readonly line: number;
  readonly column: number;

  constructor(message: string, position: { readonly line: number; readonly column: number }, code = '') {
    super(message);
    this.name = 'YamlError';
    this.code = code;
    this.line = position.line;
    this.column = position.column;
  }
}

/**
 * Reads the first document of a string, as Kubernetes does; the others are ignored. An empty string is null. Throws
 * YamlError.
 */
export function readDocument(given: string): YamlTree {
  // A carriage return alone also ends a line. The parser only knows those before line feeds.
  const text = given.includes('\r') ? given.replaceAll(/\r(?!\n)/g, '\n') : given;
  const lines = new LineCounter();
  const document = parsedDocument(text, lines);
  if (document === undefined) return { tree: null, repeated: [], rewritten: [] };
  try {
    return treeOf(document, lines, treeDepthMax);
  } catch (problem: unknown) {
    if (!(problem instanceof YamlTreeError)) throw problem;
    throw new YamlError(problem.message, { line: problem.line, column: 1 });
  }
}

/**
 * Parses the first document of a string. Its nodes have the places of their parts in the text, and all scalars are
 * strings. Returns undefined for an empty string. Throws YamlError.
 */
export function parsedDocument(text: string, lines: LineCounter = new LineCounter()): Document.Parsed | undefined {
  const document = firstDocument(text, lines);
  if (document === undefined) return undefined;
  const error = document.errors.find(({ message }) => !message.startsWith(gluedComment));
  if (error !== undefined) throw new YamlError(error.message, positionOf(lines, error.pos[0]), error.code);
  const { explicit, version } = document.directives.yaml;
  if (explicit === true && version !== '1.1')
    throw new YamlError(`%YAML ${version} is not supported, only 1.1`, { line: 1, column: 1 });
  if (text.slice(text.lastIndexOf('\n') + 1).trim() !== '') endLastText(document.contents, text.length);
  return document;
}

/**
 * Removes the line feed that the parser has added to a text block at the end of a string without one. `end` is the
 * length of the whole text.
 */
function endLastText(node: unknown, end: number): void {
  if (isMap(node)) endLastText(node.items.at(-1)?.value, end);
  else if (isSeq(node)) endLastText(node.items.at(-1), end);
  else if (isScalar<string>(node) && node.type?.startsWith('BLOCK') === true && (node.range?.[1] ?? 0) >= end)
    node.value = node.value.replace(/\n$/, '');
}

function firstDocument(text: string, lines: LineCounter): Document.Parsed | undefined {
  const split = lexemesOf(text, textDepthMax);
  if (split.type === 'refused') throw refusal(text, split);
  // With this schema, all scalars are strings, and treeOf gives them their values. Its check of keys would compare each
  // key with all others of the map.
  const [first] = new Composer({
    schema: 'failsafe',
    uniqueKeys: false,
    resolveKnownTags: false,
    prettyErrors: false,
    keepSourceTokens: true,
  }).compose(tokensOf(split.lexemes, lines), true, text.length);
  return first as Document.Parsed | undefined;
}

function* tokensOf(lexemes: readonly string[], lines: LineCounter): Generator<CST.Token, void> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of lexemes) yield* parser.next(lexeme);
  yield* parser.end();
}

function refusal(text: string, { problem, offset }: Extract<Lexemes, { type: 'refused' }>): YamlError {
  if (problem === 'depth') return new YamlError('exceeded max depth', { line: 0, column: 0 });
  const lineStart = text.lastIndexOf('\n', offset - 1) + 1;
  const position = { line: text.slice(0, lineStart).split('\n').length, column: offset - lineStart + 1 };
  return new YamlError('a tab where only spaces can be', position, 'TAB_AS_INDENT');
}

function positionOf(lines: LineCounter, offset: number): { readonly line: number; readonly column: number } {
  const { line, col } = lines.linePos(offset);
  return { line, column: col };
}
