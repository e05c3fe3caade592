/**
 * Files mean what kubectl reads in them: seeded documents, and what kubectl makes of them without a cluster. The file
 * is read by `label --local`, which prints all fields of each object.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseManifest } from '../../../src/cluster/options/manifest.ts';
import { textOfProgram } from '../../../src/kubernetes/api/json/json-for-programs.ts';
import { readJson } from '../../../src/kubernetes/api/json/json-text.ts';
import { writeYaml } from '../../../src/kubernetes/api/yaml/write-yaml.ts';
import { chosenBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const documents = 600;
const words =
  `yes|No|y|N|on|OFF|true|True|tRue|null|~||""|0|-0|00|007|0644|0o644|08|019|0x1F|-0x1f|0b101|0b2|1_000|1_|_1|1__0
1.5|1.|.5|-.5|+.5|.5_5|1e3|1E+3|1e400|-1e400|7e12345|123456789012345678|9223372036854775807|9223372036854775808|1e17|1e21
18446744073709551616|12:30|12:30:45|190:20:30.15|52:54:00:12:34:56|2024-01-02|2024-1-2T3:04:05Z|2024-01-02 03:04:05|1.2.3
10.0.0.0/8|100m|1k|50%|+|.|..|-a|:a|a:b|a#b|=|"yes"|'a''b'|"\u00e9\\n"|!!str 12|!!int "3"|!!float 3|!!binary aGk=|!Ref a
[]|{}|[a,b]|[yes, 01, {a: b}]|{a: 1, "b":2}|{"a":1}|{a, b: !!str }|"a"#c|a/b|C:\\x|http://a:80/b?c#d|$(A)|é|日本`.split(
    /[|\n]/,
  );
const names = `a b a yes 0x1 01 1.5 0.00001 3.14159265358979 "a" 'b' 2024-01-02 12:30 a.b/c é 1e7 <<`.split(' ');

const space = fc.constantFrom('', '', ' ', ' # c', '\t');
const scalar = fc.tuple(fc.constantFrom(...words), space).map(([word, end]) => ` ${word}${end}`);
const line = fc.constantFrom('x', 'x  ', '  y', '', '# z', '- a: b', '\u00e9 "\'', 'tab\tin');
const block = fc
  .tuple(fc.constantFrom('|', '>', '|-', '>-', '|+', '>+', '| # c'), fc.array(line, { maxLength: 4 }))
  .map(([style, lines]) => ` ${style}\n  first\n${lines.map((each) => `  ${each}`).join('\n')}`);
const folded = fc.constantFrom(
  ' a\n  b',
  ' "a\n  b"',
  ' "a\\\n  b"',
  " 'a\n\n  b'",
  ' a\n\n  b',
  ' [a,\n  b]',
  ' "a\nb"',
);
const { map } = fc.letrec<{ map: string; value: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    scalar,
    scalar,
    block,
    folded,
    tie('map').map((text) => `\n  ${text.replaceAll('\n', '\n  ')}`),
    fc
      .array(tie('map'), { minLength: 1, maxLength: 3 })
      .map((maps) => maps.map((text) => `\n- ${text.replaceAll('\n', '\n  ')}`).join('')),
  ),
  map: fc
    .array(fc.tuple(fc.constantFrom(...names), tie('value')), { minLength: 1, maxLength: 4 })
    .map((fields) =>
      fields.map(([name, value]) => (name === '<<' ? '<<: {a: 1, m: 2}' : `${name}:${value}`)).join('\n'),
    ),
}));

const object = (name: string, data: string): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}\ndata:\n  ${data.replaceAll('\n', '\n  ')}\n`;

test.skipIf(chosenBinaries().length === 0)('kubectl parses generated YAML files the same way', async () => {
  using kubectl = new Kubectl(chosenBinaries()[0] as never, '/dev/null');
  const samples = await fc.sample(map, { seed: 1, numRuns: documents });
  const file = samples.map((data, index) => object(`c-${index}`, data)).join('---\n');
  expect(parseManifest(file.replaceAll('\n', '\r\n'))).toEqual(parseManifest(file));
  const printed = parseManifest(await kubectl.ok('label --local -f - a=b -o json', file));
  expect(printed).toHaveLength(documents);
  const own = parseManifest(file);
  printed.forEach((object, index) => expect(object, samples[index]).toMatchObject({ ...own[index], metadata: {} }));
  const written = writeYaml(readJson(textOfProgram({ apiVersion: 'v1', kind: 'List', items: own })));
  expect(parseManifest(await kubectl.ok('label --local -f - a=b -o json', written))).toEqual(printed);
});
