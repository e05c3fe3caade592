/** The manifests that `apply` accepts, and the messages about invalid ones. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseManifest } from '../../src/cluster/options/manifest.ts';
import { manifestText } from './on-node.ts';

const yaml = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n';
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-manifest-'));
  writeFileSync(join(folder, 'web.yaml'), Buffer.from(`\uFEFF${yaml}`, 'utf16le'));
});

afterAll(() => rmSync(folder, { recursive: true }));

test('a manifest is a string, a file by path or URL, or bytes', async () => {
  const path = join(folder, 'web.yaml');
  for (const given of [yaml, path, pathToFileURL(path), Buffer.from(yaml)])
    expect(await manifestText(given)).toBe(yaml);
  for (const line of ['{"kind": "List"}', 'kind: List', '[]', '', '---', '# nothing']) {
    expect(await manifestText(line)).toBe(line);
  }
});

test('objects are taken as they are, one or several', async () => {
  const [first, second] = ['a', 'b'].map((name) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }));
  expect(parseManifest(await manifestText(first))).toEqual([first]);
  expect(parseManifest(await manifestText([first, second]))).toEqual([first, second]);
  expect(parseManifest(await manifestText([]))).toEqual([]);
  await expect(manifestText([{ ...first, kind: undefined }]).then(parseManifest)).rejects.toThrow(
    'apiVersion and kind',
  );
  for (const none of [null, undefined, 7])
    await expect(manifestText(none)).rejects.toThrow(
      `a manifest must be a string, a path, a URL, bytes or objects, not ${none}`,
    );
});

test('the error for a missing file names it', async () => {
  const path = join(folder, 'wbe.yaml');
  await expect(manifestText(path)).rejects.toThrow(`${path}: there is no such file`);
  await expect(manifestText(folder)).rejects.toThrow('is a folder, not a file');
  await expect(manifestText(Buffer.from('a: é', 'latin1'))).rejects.toThrow('the manifest is not UTF-8');
});

describe('malformed input is reported with its line', () => {
  const cases: readonly (readonly [name: string, text: string, message: string])[] = [
    ['a tab', yaml.replace('  name', '\tname'), 'line 4 is indented with a tab; use spaces'],
    ['a fence before it', `\`\`\`yaml\n${yaml}`, 'line 1 is ```yaml, which is Markdown'],
    ['a fence behind it', `${yaml}\`\`\`\n`, 'line 5 is ```, which is Markdown'],
    ['no-break spaces', yaml.replace('  name', '\u00A0\u00A0name'), 'line 4 is indented with a character that YAML'],
    [
      'a no-break space behind a colon',
      yaml.replace('kind: ', 'kind:\u00A0'),
      'line 2 has a special space after the colon',
    ],
    ['a directive', `%YAML 1.1\n---\n${yaml}`, 'line 1 is a directive, which kubectl refuses'],
    ['text behind the dashes', `--- ${yaml}`, 'only a comment can follow --- on the same line at line 1'],
  ];
  test.each(cases)('%s', (_, text, message) => {
    expect(() => parseManifest(text)).toThrow(message);
  });

  test.each([
    '{password: hunter2, x: [}',
    'password: "hunter2 \\y"',
    'password: |hunter2',
    'a: b\n  hunter2: c',
    '"a": "b" hunter2',
    "password: 'hunter2",
    '} hunter2',
  ])('the error omits the contents, which may be secret: %s', (text) => {
    expect(() => parseManifest(text)).toThrow(/^(?!.*hunter2).* at line \d+, column \d+$/s);
  });
});

test('the last value of a duplicate field wins', () => {
  expect(parseManifest(`${yaml}data: {a: b}\ndata: {c: d}\n`)).toMatchObject([{ data: { c: 'd' } }]);
});

test('typed lists are expanded, and their items can omit the kind', () => {
  const [first, second] = ['a', 'b'].map((name) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } }));
  const list = {
    apiVersion: 'v1',
    kind: 'ConfigMapList',
    metadata: {},
    items: [first, { metadata: second?.metadata }],
  };
  expect(parseManifest(JSON.stringify(list))).toEqual([first, second]);
  expect(parseManifest(JSON.stringify({ ...list, items: [] }))).toEqual([]);
  expect(parseManifest(JSON.stringify(list), { kinds: ['Secret'] })).toEqual([]);
  const own = { apiVersion: 'example.com/v1', kind: 'Menu', metadata: { name: 'a' }, items: ['soup'] };
  expect(parseManifest(JSON.stringify(own))).toEqual([own]);
});

test('a block scalar can contain code fences, tabs and non-breaking spaces', () => {
  const data = 'data:\n  readme: |\n    ```\n    \ttab\n    \u00A0space\n    ```\n';
  expect(parseManifest(`${yaml}${data}`)).toMatchObject([{ data: { readme: '```\n\ttab\n\u00A0space\n```\n' } }]);
});

test('each document of a joined file is read, or the message names the character that prevents it', () => {
  const names = (text) => parseManifest(text).map(({ metadata }) => metadata.name);
  const other = yaml.replace('name: a', 'name: b');
  expect(names(`${yaml}---\n\uFEFF${other}`)).toEqual(['a', 'b']);
  expect(names(`${yaml}---\n${other}`.replaceAll('\n', '\r'))).toEqual(['a', 'b']);
  for (const rest of [`\uFEFF---\n${other}`, '\u001A'])
    expect(() => names(yaml + rest)).toThrow('line 5 begins with an invisible character');
});
