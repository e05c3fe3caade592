/** Checks the documentation: the limits equal those in the sources, and all links work. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { limitsPage } from '../../scripts/limits.ts';
import { pagesWithOptionTables } from '../../scripts/option-tables.ts';

const pages = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  ...['docs', 'scripts', 'src', 'test'].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.md'))
      .map((name) => join(folder, name)),
  ),
];

test('docs/limits.md is what the sources say; otherwise run npm run docs', () => {
  expect(readFileSync('docs/limits.md', 'utf8')).toBe(limitsPage());
});

test.each([...pagesWithOptionTables()])('%s has the table of options; otherwise run npm run docs', (page, text) => {
  expect(readFileSync(page, 'utf8')).toBe(text);
});

/** Returns the links of a page that lead to no file, or to no heading of it. */
function brokenLinks(page: string, text: string): string[] {
  const anchorsOf = (markdown: string): string[] =>
    [...markdown.matchAll(/^#+ (.*)/gm)].map(([, title = '']) =>
      title
        .trim()
        .toLowerCase()
        .replace(/[^\w -]/g, '')
        .replaceAll(' ', '-'),
    );
  const broken = [...text.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)].filter(([, file = '', anchor]) => {
    const path = join(dirname(page), file);
    if (!existsSync(path)) return true;
    return anchor !== undefined && !anchorsOf(file === '' ? text : readFileSync(path, 'utf8')).includes(anchor);
  });
  return broken.map(([link]) => `${page}: ${link}`);
}

test('links between the pages lead somewhere', () => {
  expect(brokenLinks('README.md', '# A b\n[](#a-b) [](#b) [](none.md) [](README.md#none)')).toHaveLength(3);
  expect(pages.flatMap((page) => brokenLinks(page, readFileSync(page, 'utf8')))).toEqual([]);
});

test('files that the pages name are there', () => {
  const missing = pages.flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/`((?:src|actors|test|scripts|benchmarks|examples)\/[\w./-]+)`/g)]
      .map((match) => match[1] as string)
      .filter((path) => !path.includes('NAME') && !existsSync(path))
      .map((path) => `${page}: ${path}`),
  );
  expect(missing).toEqual([]);
});

test('docs/architecture.md has each room that there is, at its layer', () => {
  const rooms = JSON.parse(readFileSync('rooms.json', 'utf8')) as Record<string, { readonly layer: number }>;
  const there = Object.entries(rooms).map(([room, { layer }]) => `${layer} ${room}`);
  expect(Object.keys(rooms).filter((room) => !existsSync(room))).toEqual([]);
  const named = [...readFileSync('docs/architecture.md', 'utf8').matchAll(/^\| (\d+) +\| `([^`]+)`/gm)];
  expect(named.map(([, layer, room]) => `${layer} ${room}`).toSorted()).toEqual(there.toSorted());
});

test('docs/dependencies.md has each package', () => {
  const { dependencies, devDependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as Record<string, object>;
  const page = readFileSync('docs/dependencies.md', 'utf8');
  const packages = Object.keys({ ...dependencies, ...devDependencies }).filter((name) => !name.startsWith('@types/'));
  expect(packages.filter((name) => !page.includes(`**${name.replace('@biomejs/', '')}`))).toEqual([]);
});

test('test/requirements.md names a test that there is, or a page with figures, for each requirement', () => {
  const there = readFileSync('test/requirements.md', 'utf8');
  const features = there.split(/\n(?=- |## )/).filter((item) => /^- (?!\[[^\]]+\]\(#)/.test(item));
  expect(features.length).toBeGreaterThan(80);
  const unshown = features.filter((feature) => {
    const named = [...feature.matchAll(/`(\S+\.ts)` "([^"]{7,})"/g)];
    if (named.length === 0) return !feature.includes('/performance.md)');
    return !named.every(([, file = '', title = '']) => {
      const path = join('test', file);
      return existsSync(path) && readFileSync(path, 'utf8').includes(title);
    });
  });
  expect(unshown).toEqual([]);
});

test('docs/deviations.md names tests that there are', () => {
  const named = [...readFileSync('docs/deviations.md', 'utf8').matchAll(/[\w./-]+\.test\.ts/g)].map(String);
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter((file) => !existsSync(join('test', file)))).toEqual([]);
});
