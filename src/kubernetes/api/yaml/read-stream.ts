/**
 * Reads files with any number of documents, as kubectl does: YAML documents behind lines with `---`, or JSON objects
 * one after another, as `jq -c` writes them. Models apimachinery pkg/util/yaml/decoder.go.
 */
import type { Json } from '../json/json.ts';
import { duplicateFieldTexts } from '../json/json-scan.ts';
import { readJson } from '../json/json-text.ts';
import { readDocument, YamlError } from './read-document.ts';

export interface StreamDocument {
  readonly tree: Json;
  readonly encoding: 'json' | 'yaml';
  /** Returns the number of its first line that is neither empty nor a comment. */
  readonly line: () => number;
  /** Returns the API server's message for each key that an object has twice. Lines count in the whole text. */
  readonly duplicates: () => readonly string[];
}

/** Returns the documents in order, without empty ones. Throws YamlError with the place in the whole text. */
export function readStream(text: string): readonly StreamDocument[] {
  const { objects, rest } = leadingObjects(text);
  if (rest === text.length) return objects;
  // A string that begins with several JSON objects is JSON. After a single one, or none, the braces can be those of
  // YAML.
  if (objects.length > 1) throw new YamlError('what follows the JSON objects is not JSON', positionAt(text, rest));
  return [...objects, ...documentsFrom(text, rest)].filter(({ tree }) => tree !== null);
}

/** Returns the JSON objects at the beginning of a string, and the place behind them and the spaces that follow. */
function leadingObjects(text: string): { readonly objects: readonly StreamDocument[]; readonly rest: number } {
  const objects: StreamDocument[] = [];
  let index = skipSpaces(text, 0);
  while (text[index] === '{') {
    const end = endOfObject(text, index);
    if (end === null) break;
    const json = text.slice(index, end);
    const tree = jsonIn(json);
    if (tree === undefined) break;
    const start = index;
    const line = (): number => positionAt(text, start).line;
    objects.push({ tree, line, encoding: 'json', duplicates: () => duplicateFieldTexts(json) });
    index = skipSpaces(text, end);
  }
  return { objects, rest: objects.length === 0 && index < text.length ? 0 : index };
}

function skipSpaces(text: string, from: number): number {
  const spaces = /\s*/y;
  spaces.lastIndex = from;
  return from + (spaces.exec(text)?.[0].length ?? 0);
}

/** Returns the place behind the brace that closes the object at `start`, or null if there is none. */
function endOfObject(text: string, start: number): number | null {
  const part = /[^"{}]*(?:"[^"\\]*(?:\\.[^"\\]*)*"|[{}])/y;
  let depth = 0;
  part.lastIndex = start;
  for (let found = part.exec(text); found !== null; found = part.exec(text)) {
    const last = found[0].at(-1);
    if (last === '{') depth += 1;
    else if (last === '}') depth -= 1;
    if (depth === 0) return part.lastIndex;
  }
  return null;
}

function jsonIn(text: string): Json | undefined {
  try {
    return readJson(text);
  } catch {
    return undefined;
  }
}

function documentsFrom(text: string, start: number): readonly StreamDocument[] {
  const documents: StreamDocument[] = [];
  let line = text.slice(0, start).split('\n').length;
  let lines: string[] = [];
  const end = (): void => {
    if (lines.length > 0) documents.push(documentIn(lines, line - 1 - lines.length));
    lines = [];
  };
  for (const each of text.slice(start).split(/\r\n?|\n/)) {
    if (each.startsWith('---')) {
      const behind = each.slice('---'.length).trim();
      if (behind !== '' && !behind.startsWith('#'))
        throw new YamlError('only a comment can follow --- on the same line', { line, column: 5 });
      end();
    } else {
      lines.push(each);
    }
    line += 1;
  }
  end();
  return documents;
}

function documentIn(lines: readonly string[], linesBefore: number): StreamDocument {
  try {
    const { tree, rewritten } = readDocument(`${lines.join('\n')}\n`);
    const moved = (message: string): string => message.replace(/\d+/, (own) => `${linesBefore + Number(own)}`);
    const line = (): number => linesBefore + 1 + lines.findIndex((each) => !/^\s*(?:#|$)/.test(each));
    return { tree, line, encoding: 'yaml', duplicates: () => rewritten.map(moved) };
  } catch (error: unknown) {
    if (!(error instanceof YamlError) || error.line === 0) throw error;
    throw new YamlError(error.message, { line: linesBefore + error.line, column: error.column }, error.code);
  }
}

function positionAt(text: string, offset: number): { readonly line: number; readonly column: number } {
  const before = text.slice(0, offset).split('\n');
  return { line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
}
