/**
 * Dockerfiles and `.dockerignore` are read as the tests of BuildKit's parser and of moby's pattern matcher expect.
 * BUILDKIT names a copy of github.com/moby/buildkit, and PATTERNMATCHER one of github.com/moby/patternmatcher.
 */
import { describe, expect, test } from 'vitest';
import { stagesOf } from '../../../src/additions/containers/images/build-stages.ts';
import { parseDockerfile } from '../../../src/additions/containers/images/dockerfile.ts';
import { ignoreRules } from '../../../src/additions/containers/images/dockerignore.ts';
import { wordOf, wordsOf } from '../../../src/additions/containers/images/substitution.ts';
import { type Case, dockerfileCases, outcomeOf, patternCases, type Reader } from './cases.ts';

function accepted<Result extends object>(result: Result): Exclude<Result, { type: 'invalid' }> {
  if ('type' in result && result.type === 'invalid') throw new Error(JSON.stringify(result));
  return result as Exclude<Result, { type: 'invalid' }>;
}

const reader: Reader = {
  parse: (text) => accepted(parseDockerfile(text)),
  check: (text) => accepted(stagesOf(accepted(parseDockerfile(text)), {}, null)),
  word: wordOf,
  words: wordsOf,
  isIgnored: (patterns, path) => ignoreRules(patterns.join('\n')).isIgnored(path),
};

function judge(suites: Readonly<Record<string, readonly Case[]>>, counts: Readonly<Record<string, number>>): void {
  test.each(Object.entries(counts))('%s has at least %i cases', (name, count) => {
    expect(suites[name]?.length).toBeGreaterThanOrEqual(count);
  });
  for (const [name, cases] of Object.entries(suites))
    test.each(cases)(`${name}: $title`, (each) => {
      expect(outcomeOf(each, reader)).toEqual(each.expected);
    });
}

const { BUILDKIT: buildkit, PATTERNMATCHER: matcher } = process.env;

describe.runIf(buildkit)('BuildKit', () => {
  judge(buildkit ? dockerfileCases(buildkit) : {}, {
    files: 37,
    documents: 35,
    lists: 16,
    instructions: 18,
    variables: 299,
  });
});

describe.runIf(matcher)('patternmatcher', () => {
  judge(matcher ? { patterns: patternCases(matcher) } : {}, { patterns: 126 });
});
