/**
 * Makes tests of rules. Such a test cannot pass by doing nothing: it needs inputs, and must refuse its bad examples.
 */
import { readdirSync, statSync } from 'node:fs';
import { expect, test } from 'vitest';
import { repositoryText } from '../../scripts/repository-text.ts';

export interface TextFile {
  /** From the root of the repository, with slashes. */
  readonly path: string;
  readonly text: string;
}

interface Rule<Input> {
  readonly inputs: () => readonly Input[];
  /** Returns how an input breaks the rule. */
  readonly problems: (input: Input) => readonly string[];
  readonly bad: readonly [Input, ...Input[]];
}

export function rule<Input>(title: string, { inputs, problems, bad }: Rule<Input>): void {
  test(title, () => {
    for (const example of bad) expect(problems(example), `accepted: ${JSON.stringify(example)}`).not.toEqual([]);
    const all = inputs();
    expect(all.length, 'the number of inputs').toBeGreaterThan(0);
    expect(all.flatMap((input) => problems(input))).toEqual([]);
  });
}

interface FileRule {
  /** Matches the paths of the files that the rule is for. */
  readonly files: Pick<RegExp, 'test'>;
  readonly problems: (file: TextFile) => readonly string[];
  /** A path, and texts that such a file must not have. */
  readonly bad: readonly [string, string, ...string[]];
}

export function fileRule(title: string, { files, problems, bad: [path, first, ...others] }: FileRule): void {
  const checked = (file: TextFile) =>
    files.test(file.path) ? problems(file).map((text) => `${file.path}: ${text}`) : [];
  const bad = [{ path, text: first }, ...others.map((text) => ({ path, text }))] as const;
  rule(title, { inputs: () => readFiles(files), problems: checked, bad });
}

/** `made` returns the paths of files with the texts that a script makes for them. */
export function generatedRule(title: string, made: () => readonly (readonly [string, string])[]): void {
  rule(title, {
    inputs: made,
    problems: ([path, text]) => (repositoryText(path) === text ? [] : [path]),
    bad: [['README.md', 'another text']],
  });
}

const folders = ['actors', 'benchmarks', 'docs', 'examples', 'scripts', 'src', 'test'];
let paths: readonly string[] | undefined;

/** Reads the files of the repository whose paths match. */
export function readFiles(files: Pick<RegExp, 'test'>): TextFile[] {
  paths ??= [
    ...readdirSync('.'),
    ...folders.flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
        (name) => `${folder}/${name.replaceAll('\\', '/')}`,
      ),
    ),
  ];
  const chosen = paths.filter((path) => files.test(path) && statSync(path).isFile());
  return chosen.sort().map((path) => ({ path, text: repositoryText(path) }));
}

/** Returns the first group of each match, or the match if it has none. */
export function matches(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map((match) => match[1] ?? match[0]);
}

/** Returns the text without comments. */
export function code(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '$1');
}

/** Returns the specifiers of all imports and re-exports, including dynamic imports. */
export function importsOf(text: string): string[] {
  const pattern = /(?:^|\n)\s*(?:import|export)\s(?:[^'";]*?\sfrom\s)?'([^']+)'|\bimport\('([^']+)'\)/g;
  return [...text.matchAll(pattern)].map((match) => (match[1] ?? match[2]) as string);
}
