/**
 * Tests of the disk model as transcripts. Each line that begins with `> ` is a command, and the following lines are its
 * output. REWRITE=1 writes the actual output into the files. Review the diff, because it is the only check.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryText } from '../../../scripts/repository-text.ts';
import { Transcript } from './transcript.ts';

const folder = import.meta.dirname;
const isRewriting = process.env['REWRITE'] === '1';

function replay(text: string): string {
  const transcript = new Transcript();
  const output: string[] = [];
  for (const line of text.split('\n')) {
    if (line.startsWith('#') || line === '') output.push(line);
    else if (line.startsWith('> '))
      output.push(
        line,
        ...transcript
          .run(line.slice(2))
          .split('\n')
          .map((part) => `  ${part}`),
      );
  }
  return output.join('\n');
}

for (const name of readdirSync(folder).filter((file) => file.endsWith('.txt'))) {
  test(`the transcript ${name} comes out as written`, () => {
    const path = join(folder, name);
    const text = repositoryText(path);
    const actual = replay(text);
    if (isRewriting) writeFileSync(path, actual);
    else expect(actual).toBe(text);
    expect(actual).toContain('> ');
  });
}
