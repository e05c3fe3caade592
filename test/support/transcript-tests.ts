/**
 * Tests as transcripts. Each line that begins with `> ` is a command, and the following lines are its output.
 * REWRITE=1 writes the actual output into the files. Review the diff, because it is the only check.
 */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryText } from '../../scripts/repository-text.ts';

interface Interpreter {
  run(line: string): string;
}

const isRewriting = process.env['REWRITE'] === '1';

function replay(text: string, interpreter: Interpreter): string {
  const output: string[] = [];
  for (const line of text.split('\n')) {
    if (line.startsWith('#') || line === '') output.push(line);
    else if (line.startsWith('> ')) {
      const printed = interpreter.run(line.slice(2));
      output.push(line, ...(printed === '' ? [] : printed.split('\n')).map((part) => `  ${part}`));
    }
  }
  return output.join('\n');
}

/** Defines a test for each .txt file of the folder. */
export function testTranscripts(folder: string, create: () => Interpreter): void {
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.txt'))) {
    test(`the transcript ${name} comes out as written`, () => {
      const path = join(folder, name);
      const text = repositoryText(path);
      const actual = replay(text, create());
      if (isRewriting) writeFileSync(path, actual);
      else expect(actual).toBe(text);
      expect(actual).toContain('> ');
    });
  }
}
