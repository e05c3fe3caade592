/** The stage `nodejs` checks the list of results, and reads no Markdown. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

test.for(['README.md', 'docs/reference/simulated-pods.md'])('%s has the figure of the tests of Node.js', (page) => {
  const lines = readFileSync('test/external/nodejs/sample.txt', 'utf8').trim().split('\n');
  const passes = lines.filter((line) => line.startsWith('pass ')).length;
  expect(readFileSync(page, 'utf8')).toMatch(new RegExp(`passes ${passes} of (a sample of )?${lines.length} `));
});
