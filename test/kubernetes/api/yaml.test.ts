/**
 * YAML as kubectl and kube-apiserver read and write it (sigs.k8s.io/yaml). test/external/kubectl/yaml.test.ts compares
 * many more texts with kubectl itself.
 */
import { describe, expect, test } from 'vitest';
import { readDocument, YamlError } from '../../../src/kubernetes/api/yaml/read-document.ts';
import { readStream } from '../../../src/kubernetes/api/yaml/read-stream.ts';
import { writeYaml } from '../../../src/kubernetes/api/yaml/write-yaml.ts';

const read = (text: string) => readDocument(text).tree;

test.each<[string, unknown]>([
  // Texts that other parsers turn into something else.
  ['12:30', '12:30'],
  ['12:30:45', '12:30:45'],
  ['52:54:00:12:34:56', '52:54:00:12:34:56'],
  ['2024-01-02', '2024-01-02'],
  ['2024-01-02 03:04:05', '2024-01-02 03:04:05'],
  ['2024-01-02T03:04:05Z', '2024-01-02T03:04:05Z'],
  ['1.2.3', '1.2.3'],
  ['1e400', '1e400'],
  ['0x', '0x'],
  ['!Ref thing', 'thing'],
  ['!!str 12', '12'],
  ['"yes"', 'yes'],
  // Values that look like texts.
  ['yes', true],
  ['Off', false],
  ['n', false],
  ['~', null],
  ['', null],
  ['0644', 420],
  ['0o644', 420],
  ['0888', 888],
  ['0x1F', 31],
  ['-0b11', -3],
  ['1_000', 1000],
  ['7e2', 700],
  ['.5', 0.5],
  ['1.', 1],
  ['9223372036854775807', 9223372036854775807n],
  ['18446744073709551616', 18446744073709551616],
  ['!!binary aGk=', 'hi'],
  ['!!int "3"', 3],
])('%s', (text, value) => {
  expect(read(`a: ${text}`)).toEqual({ a: value });
});

test('keys become strings, and the last duplicate wins', () => {
  expect(read('on: a\n0x10: b\n1.50: c\n2024-01-02: d\n')).toEqual({ true: 'a', 16: 'b', 1.5: 'c', '2024-01-02': 'd' });
  const { tree, repeated } = readDocument('a: 1\nb:\n  c: 1\n  c: 2\na: 3\nyes: 1\ntrue: 2\n');
  expect(tree).toEqual({ a: 3, b: { c: 2 }, true: 2 });
  expect(repeated).toEqual([
    'line 4: key "c" already set in map',
    'line 5: key "a" already set in map',
    'line 7: key true already set in map',
  ]);
  expect(read('__proto__: {a: 1}')).toEqual(JSON.parse('{"__proto__": {"a": 1}}'));
});

test('merged maps replace the keys before them, and the first of several maps wins', () => {
  const anchors = 'x: &x {a: 1, b: 1}\ny: &y {b: 2, c: 2}\n';
  expect(read(`${anchors}z:\n  b: 0\n  <<: *x\n  a: 9\n`)).toMatchObject({ z: { a: 9, b: 1 } });
  expect(read(`${anchors}z: {<<: [*x, *y]}\n`)).toMatchObject({ z: { a: 1, b: 1, c: 2 } });
  expect(read('"<<": 1')).toEqual({ '<<': 1 });
});

test('inside of quotes and brackets, lines may begin anywhere', () => {
  expect(read('a:\n  b: "one\ntwo"\n  c: [x,\nz\n]\n  d: {\n"e": 1\n}\n')).toEqual({
    a: { b: 'one two', c: ['x', 'z'], d: { e: 1 } },
  });
  expect(read('a: "b"#c')).toEqual({ a: 'b' });
});

test('a text block at the end has a line feed only if the file ends with one', () => {
  expect(read('a: |\n  b')).toEqual({ a: 'b' });
  expect(read('a: |\n  b\n')).toEqual({ a: 'b\n' });
  expect(read('a: |\r\n  b\r\n  c\r\n')).toEqual({ a: 'b\nc\n' });
});

test.each([
  ['a tab before a key', 'a:\n\tb: 1', 2],
  ['a tab in an empty line', 'a: "b"\n\t\nc: d\n', 2],
  ['a tab behind a dash', 'a:\n-\tb\n', 2],
  ['a tab at the beginning of a text block', 'a: |\n  \tall: build\n', 2],
  ['another version of YAML', '%YAML 1.2\n---\na: b', 1],
  ['infinity, which JSON does not have', 'a: 1\nb: .inf', 2],
  ['a list as a key', '? [a]\n: b', 1],
  ['a key without a value of its own', 'a: b: c', 1],
  ['a wrong tag', 'a: !!int hunter2', 1],
  ['an alias without an anchor', 'a: *hunter2', 1],
  ['an anchor that contains itself', 'a: &a [*a]', 1],
  ['something else than maps to merge', '<<: hunter2', 1],
])('%s is refused, with its line and without its content', (_, text, line) => {
  const attempt = () => read(text);
  expect(attempt).toThrow(YamlError);
  expect(attempt).toThrow(expect.objectContaining({ line, message: expect.not.stringContaining('hunter2') }));
});

describe('files with several documents', () => {
  const treesOf = (text: string) => readStream(text).map(({ tree }) => tree);

  test('are separated by lines with dashes, which can have a comment', () => {
    const text = '# first\n---\n--- # a\na: |\n  ---\n...\n---\n\n--- \nb: 1\n---';
    for (const lineEnd of ['\n', '\r\n'])
      expect(treesOf(text.replaceAll('\n', lineEnd))).toEqual([{ a: '---\n' }, { b: 1 }]);
    expect(treesOf('a: |\n  b')).toEqual([{ a: 'b\n' }]);
  });

  test('can be JSON objects, one after another', () => {
    const braces = { a: '} "{\\' };
    expect(treesOf(`${JSON.stringify(braces)}\n{"b": 12345678901234567}{"c":\n1}\n`)).toEqual([
      braces,
      { b: 12345678901234567n },
      { c: 1 },
    ]);
    expect(treesOf('{"a": 1}\n---\nb: 1\n')).toEqual([{ a: 1 }, { b: 1 }]);
    expect(treesOf('{a: 1}')).toEqual([{ a: 1 }]);
    expect(treesOf(' {"a": 1, }\n')).toEqual([{ a: 1 }]);
  });

  test('have errors with the line in the whole file', () => {
    expect(() => readStream('a: 1\n---\nb: 1\nc: }\n')).toThrow(expect.objectContaining({ line: 4 }));
    expect(() => readStream('a: 1\n--- b: 1\n')).toThrow(expect.objectContaining({ line: 2 }));
    expect(() => readStream('{"a": 1}\n{"b": 1}\n{"c": }')).toThrow(expect.objectContaining({ line: 3 }));
  });
});

test('output has sorted keys, and quotes strings that are ambiguous in YAML 1.1', () => {
  const texts = ['no', 'y', '1_000', '0b11', '012', '1e3', '12:30', '2024-01-02', '~', ''];
  expect(writeYaml({ texts })).toBe(`texts:\n${texts.map((text) => `- "${text}"\n`).join('')}`);
  expect(writeYaml({ b: { a10: 1, a2: [{ c: 'it is', d: null }], e: {} }, a: ' x', c: 'a: b', f: undefined })).toBe(
    "a: ' x'\nb:\n  a2:\n  - c: it is\n    d: null\n  a10: 1\n  e: {}\nc: 'a: b'\n",
  );
  expect(writeYaml({ a: '#!/bin/sh\necho a\n', b: 'x\ty\nz' })).toBe('a: |\n  #!/bin/sh\n  echo a\nb: "x\\ty\\nz"\n');
});

test('values round-trip through YAML', () => {
  const texts = [
    'a\u0085b',
    'a\u2028b',
    '\ufeff',
    '\u0000',
    '\n',
    '\na',
    'a\n\n',
    ' a\nb',
    'a \nb',
    '- a',
    '---',
    '<<',
    '😀',
  ];
  const value = {
    list: texts,
    map: Object.fromEntries(texts.map((text, index) => [text, index])),
    long: 'ab '.repeat(99),
  };
  expect(read(writeYaml(value))).toEqual(value);
});
