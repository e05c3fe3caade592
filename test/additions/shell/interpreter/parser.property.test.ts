/** Every text is either parsed as a script or causes a syntax error. */
import * as fc from 'fast-check';
import { test } from 'vitest';
import { parseScript } from '../../../../src/additions/shell/interpreter/parse-script.ts';
import { ShellSyntaxError } from '../../../../src/additions/shell/interpreter/syntax.ts';

const pieces = [
  'if',
  'then',
  'fi',
  'while',
  'do',
  'done',
  'for',
  'in',
  'case',
  'esac',
  '{',
  '}',
  '(',
  ')',
  ';',
  ';;',
  '&',
  '&&',
  '|',
  '||',
  '\n',
  ' ',
  '$',
  '$(',
  '${',
  '$((',
  '))',
  '`',
  '"',
  "'",
  '\\',
  '<',
  '>',
  '<<',
  'E',
  'x',
  '=',
  '*',
  '[',
  '!',
  '#',
  'f()',
  '2>&1',
];

test('any string parses or gives a syntax error', async () => {
  const text = fc.array(fc.oneof(fc.constantFrom(...pieces), fc.string({ maxLength: 3 })), { maxLength: 24 });
  await fc.assert(
    fc.property(text, (parts) => {
      try {
        parseScript(parts.join(''));
      } catch (error) {
        if (!(error instanceof ShellSyntaxError)) throw error;
      }
    }),
    { numRuns: 3_000 },
  );
});
