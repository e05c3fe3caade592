/** Reads the cases of BuildKit's and moby's tests from their data files, and from the tables in their Go sources. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Instruction } from '../../../src/additions/containers/images/dockerfile-instructions.ts';
import type { Lookup } from '../../../src/additions/containers/images/substitution.ts';

/** Each function throws for invalid input. */
export interface Reader {
  parse(text: string): readonly Instruction[];
  check(text: string): unknown;
  word(text: string, lookup: Lookup): string;
  words(text: string, lookup: Lookup): readonly string[];
  isIgnored(patterns: readonly string[], path: string): boolean;
}

export interface Case {
  readonly title: string;
  readonly run: (reader: Reader) => unknown;
  readonly expected: unknown;
}

const error = 'error';
const literal = '(?:"(?:\\\\.|[^"\\\\\\n])*"|`[^`]*`)';

export function outcomeOf({ run }: Case, reader: Reader): unknown {
  try {
    return run(reader);
  } catch {
    return error;
  }
}

function textOf(go: string): string {
  return go.startsWith('`')
    ? go.slice(1, -1)
    : JSON.parse(go.replaceAll('\t', '\\t').replaceAll(/\\./g, (sign) => (sign === '\\x' ? '\\u00' : sign)));
}

/** `S` in a form stands for a string of Go. */
function rowsIn(source: string, form: string): readonly (readonly string[])[] {
  return [...source.matchAll(new RegExp(form.replaceAll(/\bS\b/g, literal), 'gs'))].map((row) => row.slice(1));
}

function stringsIn(source = ''): readonly string[] {
  return rowsIn(source, '(S)').map(([each = '']) => textOf(each));
}

/** Returns the declaration that begins with these words. */
function blockOf(source: string, start: string): string {
  const at = source.indexOf(start);
  if (at < 0) throw new Error(`the tests have no ${start}`);
  return source.slice(at, source.indexOf('\n}\n', at));
}

export function dockerfileCases(copy: string): Readonly<Record<string, readonly Case[]>> {
  const folder = join(copy, 'frontend/dockerfile');
  const read = (...path: readonly string[]): string => readFileSync(join(folder, ...path), 'utf8');
  const filesIn = (name: string, expectedOf: (title: string) => unknown): readonly Case[] =>
    readdirSync(join(folder, 'parser', name)).map((title) => ({
      title,
      run: (reader) => reader.parse(read('parser', name, title, 'Dockerfile')).flatMap(tokensOf),
      expected: expectedOf(title),
    }));
  return {
    files: [
      ...filesIn('testfiles', (title) => dumpedTokens(read('parser/testfiles', title, 'result'))),
      ...filesIn('testfiles-negative', () => error),
    ],
    documents: documentCases(read('parser/parser_heredoc_test.go')),
    lists: listCases(read('parser/json_test.go')),
    instructions: instructionCases(read('instructions/parse_test.go')),
    variables: [
      ...variableCases(read('shell/envVarTest')),
      ...splitCases(read('shell/wordsTest')),
      ...matchCases(read('shell/lex_test.go')),
    ],
  };
}

/** Returns what `Node.Dump` prints, without its parentheses. */
function tokensOf({ name, flags, args, trigger }: Instruction): readonly string[] {
  const head = [`(${name.toLowerCase()}`, ...flags];
  return trigger ? [...head, ...tokensOf(trigger)] : [...head, ...args];
}

/** The dump follows each pair with the sign between its name and value, which has no effect. */
function dumpedTokens(dump: string): readonly string[] {
  return dump.split('\n').flatMap((line) => {
    const tokens = rowsIn(line, '(\\([^\\s")]+|S)').map(([each = '']) => (each.startsWith('(') ? each : textOf(each)));
    return /^\((?:env|label) /.test(line) ? tokens.filter((_, index) => index === 0 || index % 3 !== 0) : tokens;
  });
}

/** The long Dockerfile of the test is split at its empty lines, so that each instruction counts by itself. */
function documentCases(source: string): readonly Case[] {
  const block = source.slice(0, source.indexOf('result, err := Parse'));
  const [, , ...parts] = block.split('`')[1]?.trim().split('\n\n') ?? [];
  const table = block.slice(block.indexOf('nil, // RUN ls')).replace(/\t\tnil, \/\/ INVALID\n/, '');
  const rows = rowsIn(table, '(nil,|\\n\\t\\t\\{.*?\\n\\t\\t\\},)').map(([row = '']) =>
    rowsIn(row, 'Name: +(S),\\s+Content: +(S),\\s+Expand: +(\\w+),([^}]*)').map(
      ([name = '', text = '', expand, rest]) => ({
        name: textOf(name),
        text: rest?.includes('Chomp') ? textOf(text).replaceAll(/^\t+/gm, '') : textOf(text),
        hasVariables: expand === 'true',
      }),
    ),
  );
  if (rows.length !== parts.length) throw new Error(`${parts.length} instructions have ${rows.length} results`);
  const whole = parts.map(
    (text, index): Case => ({
      title: text.split('\n')[0] ?? '',
      run: (reader) => reader.parse(`${text}\n`)[0]?.heredocs,
      expected: rows[index],
    }),
  );
  const lines = rowsIn(source, 'line: +(S),\\s+heredocNames: ([^\\n]*)').map(([line = '', names]): Case => {
    const expected = stringsIn(names);
    const text = [textOf(line), ...expected, ''].join('\n');
    return { title: textOf(line), run: (reader) => reader.parse(text)[0]?.heredocs.map(({ name }) => name), expected };
  });
  return [...whole, ...lines];
}

function listCases(source: string): readonly Case[] {
  const caseOf = (title: string, expected: unknown): Case => ({
    title,
    run: (reader) => reader.parse(`CMD ${title}`)[0]?.args,
    expected,
  });
  return [
    ...stringsIn(blockOf(source, 'var invalidJSON')).map((text) => caseOf(text, error)),
    ...rowsIn(blockOf(source, 'var validJSON'), '(S): +\\{([^\\n]*)').map(([text = '', items]) =>
      caseOf(textOf(text), stringsIn(items)),
    ),
  ];
}

function instructionCases(source: string): readonly Case[] {
  const namesIn = (name: string): readonly string[] => stringsIn(blockOf(source, `func ${name}`).split('}')[0]);
  const lines = [
    ...namesIn('TestCommandsExactlyOneArgument'),
    ...namesIn('TestCommandsAtLeastOneArgument'),
    ...namesIn('TestCommandsNoDestinationArgument').map((name) => `${name} arg1`),
    ...rowsIn(blockOf(source, 'func TestErrorCases'), 'dockerfile: +(S)').map(([text = '']) => textOf(text)),
  ];
  return lines.map((title) => ({ title, run: (reader) => reader.check(`FROM a\n${title}\n`), expected: error }));
}

function lookupIn(variables: readonly string[]): Lookup {
  return (name) => variables.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
}

function variableCases(text: string): readonly Case[] {
  const lookup = lookupIn(['PWD=/home', 'SHELL=bash', 'KOREAN=한국어', 'NULL=']);
  return text.split('\n').flatMap((line) => {
    const [platform, title = '', expected] = line.split('|').map((part) => part.trim());
    return platform === 'A' || platform === 'U' ? { title, run: (reader) => reader.word(title, lookup), expected } : [];
  });
}

function splitCases(text: string): readonly Case[] {
  const lines = text.split('\n');
  return lines.flatMap((line, index) => {
    const [left = '', right] = line.split('|');
    if (right === undefined) return [];
    const lookup = lookupIn(lines.slice(0, index).flatMap((each) => (each.startsWith('ENV ') ? each.slice(4) : [])));
    const expected = right.trim() === error ? error : right.trimStart().split(',');
    return { title: left.trim(), run: (reader) => reader.words(left.trim(), lookup), expected };
  });
}

function matchCases(source: string): readonly Case[] {
  const rows = rowsIn(
    blockOf(source, 'func TestProcessWithMatches('),
    '\\n\\t\\t\\{\\s+(?://[^\\n]*\\s+)*input: +(S),(.*?)\\n\\t\\t\\},',
  );
  return rows.map(([input = '', rest = '']) => {
    const [[variables = ''] = []] = rowsIn(rest, 'envs: +map\\[string\\]string\\{((?:S|[^}])*)\\}');
    const lookup = lookupIn(rowsIn(variables, '(S): +(S)').map((pair) => pair.map(textOf).join('=')));
    const [[expected = '""'] = []] = rowsIn(rest, 'expected: +(S)');
    const title = textOf(input);
    return {
      title,
      run: (reader) => reader.word(title, lookup),
      expected: /expectedErr: +true/.test(rest) ? error : textOf(expected),
    };
  });
}

/** The product asks only about clean paths, so a slash at the end of one is removed. */
export function patternCases(copy: string): readonly Case[] {
  const source = readFileSync(join(copy, 'patternmatcher_test.go'), 'utf8');
  const rows = rowsIn(source, '\\{(S|\\[\\]string\\{[^\\n]*?"\\}), (S), (true|false)(, filepath.ErrBadPattern)?');
  return rows.map(([list, text = '', isMatch, problem]) => {
    const patterns = stringsIn(list);
    const path = textOf(text).replace(/(?<=.)\/$/, '');
    const expected = problem === undefined ? isMatch === 'true' : error;
    return {
      title: `${patterns.join(' ')} for ${textOf(text)}`,
      run: (reader) => reader.isIgnored(patterns, path),
      expected,
    };
  });
}
