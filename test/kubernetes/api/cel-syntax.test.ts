/** The syntax of expressions by the grammar of cel-go, and the positions in its errors. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compileExpression } from '../../../src/kubernetes/api/cel/compile.ts';
import { jsonOf } from '../../../src/kubernetes/api/cel/objects.ts';
import { CompileError, parseExpression } from '../../../src/kubernetes/api/cel/syntax.ts';
import { dyn, typeOf } from '../../../src/kubernetes/api/cel/types.ts';

const labels = new Map([['app.kubernetes.io/name', 'shop']]);
const values = { object: new Map([['labels', labels]]) };
const variables = new Map([
  ['object', dyn],
  ['Object', typeOf(dyn)],
]);

function evaluate(expression) {
  const compiled = compileExpression(expression, variables);
  if (compiled.type === 'malformed') throw new Error(compiled.message);
  const outcome = compiled.program.evaluate(values, { units: 1000 });
  if (outcome.type !== 'value') throw new Error(outcome.message);
  return jsonOf(outcome.value);
}

test.each([
  ['object.labels.`app.kubernetes.io/name`', 'shop'],
  ['object.?labels.?`no-such/name`.orValue("none")', 'none'],
  ['-9223372036854775808', -(2n ** 63n)],
  ['0x1F + 1', 32],
  ['.5 + 1e1', 10.5],
  [String.raw`"\x41\u00e9\U0001F600\101\n\"" + r"\d"`, 'Aé😀A\n"\\d'],
  [String.raw`string(b"\x41\102")`, 'AB'],
  ['"""a "quoted" word"""', 'a "quoted" word'],
  ['// first\n1 // second\n + 1', 2],
  ['[1, 2,].map(x, {"a": x,})', [{ a: 1 }, { a: 2 }]],
  ['false ? 1 : true ? 2 : 3', 2],
  ['1 - 2 - 3 + 2 * 3 % 4', -2],
  ['!!true && --1 == 1', true],
  ['object.labels.size() in [1]', true],
  ['[dyn(Object{a: 1})].map(x, [has(x.a), has(x.b)])', [[true, false]]],
  [
    'Object{spec: Object.spec{replicas: 3, ?paused: optional.none(), ports: [Object.spec.ports{port: 80}]}}',
    { spec: { replicas: 3, ports: [{ port: 80 }] } },
  ],
])('%s', (expression, expected) => {
  expect(evaluate(expression)).toEqual(expected);
});

describe('error positions', () => {
  test.each([
    ['1 +', 3, "mismatched input '<EOF>' expecting {'[', '{'"],
    ['(1', 2, "mismatched input '<EOF>' expecting ')'"],
    ['1 2', 2, "mismatched input '2' expecting <EOF>"],
    ['a.1', 1, "mismatched input '.1' expecting <EOF>"],
    ['a @ b', 2, "token recognition error at: '@'"],
    ['"open', 0, "token recognition error at: '\"'"],
    ['for', 0, 'reserved identifier: for'],
    ['9223372036854775808', 0, 'invalid int literal'],
    [String.raw`"\q"`, 0, 'unable to unescape string'],
    ['{1: 2', 5, "expecting ','"],
  ])('%s', (expression, place, message) => {
    const parse = () => parseExpression(expression);
    expect(parse).toThrow(expect.objectContaining({ place, message: expect.stringContaining(message) }));
  });

  test("points to a function's opening parenthesis, or to the operator", () => {
    const marks = ['nope(1)', '1 + "a"', 'object.labels[1 + true]'].map((text) => {
      const compiled = compileExpression(text, variables);
      return compiled.type === 'malformed' ? compiled.message.split('\n').at(-1) : '';
    });
    expect(marks).toEqual([' | ....^', ' | ..^', ' | ................^']);
  });
});

test('rejects expressions that are too deep or too long', () => {
  for (const text of [`${'('.repeat(10_000)}1`, `${'-'.repeat(10_000)}a`, '1+'.repeat(60_000), `${'[1],'.repeat(9)}`]) {
    expect(() => parseExpression(text)).toThrow(CompileError);
  }
});

test('any string compiles or gives a CompileError', async () => {
  const words = 'a . ? [ ] ( ) { } , : - ! " \' """ \\ 1 .5 u && ` in true // b" r has é'.split(' ');
  const word = fc.constantFrom(...words, ' ', '\n');
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 30 }), (parts) => {
      try {
        parseExpression(parts.join(''));
      } catch (error) {
        if (!(error instanceof CompileError)) throw error;
      }
    }),
    { numRuns: 3000 },
  );
});
