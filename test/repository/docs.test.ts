/** Checks the documentation: its tables equal those in the sources, and what it names is there. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { limitsPage } from '../../scripts/limits.ts';
import { pagesWithOptionTables } from '../../scripts/option-tables.ts';
import { profilePages } from '../../scripts/profile-tables.ts';
import { repositoryText } from '../../scripts/repository-text.ts';
import { performancePage } from '../../scripts/user-bugs-table.ts';
import { fileRule, generatedRule, matches, rule, type TextFile } from './rule.ts';

const pages = /^((actors|docs|scripts|src|test)\/.*|[A-Z]+)\.md$/;

generatedRule('docs/reference/limits.md is what the sources say; otherwise run npm run docs', () => [
  ['docs/reference/limits.md', limitsPage()],
]);

generatedRule('the pages have the table of options; otherwise run npm run docs', () => [...pagesWithOptionTables()]);

generatedRule('docs/reference/profiles.md has the shortcuts and the figures; otherwise run npm run docs', profilePages);

generatedRule('docs/reference/performance.md has the recorded searches; otherwise run npm run docs', () => [
  performancePage(),
]);

function anchorsOf(markdown: string): string[] {
  return matches(markdown, /^#+ (.*)/gm).map((title) =>
    title
      .trim()
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

/** Returns the links of a page that lead to no file, or to no heading of it. */
function brokenLinks({ path: page, text }: TextFile): string[] {
  const broken = [...text.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)].filter(([, file = '', anchor]) => {
    const path = join(dirname(page), file);
    if (!existsSync(path)) return true;
    return anchor !== undefined && !anchorsOf(file === '' ? text : repositoryText(path)).includes(anchor);
  });
  return broken.map(([link]) => link);
}

fileRule('links between the pages lead somewhere', {
  files: pages,
  problems: brokenLinks,
  bad: ['README.md', '# A b\n[](#b)', '[](none.md)', '[](README.md#none)'],
});

fileRule('pages that ship link only to files that ship', {
  files: /^(README\.md|CHANGELOG\.md|docs\/(?!internals\/).*\.md)$/,
  problems: ({ path, text }) =>
    matches(text, /\]\((?!https?:)([^)#]+)/g).filter(
      (link) =>
        !/^(README\.md|CHANGELOG\.md|examples\/|docs\/(?!internals\/))/.test(posix.join(posix.dirname(path), link)),
    ),
  bad: ['docs/guides/new.md', '[](../internals/architecture.md)', '[](../../CONTRIBUTING.md)'],
});

fileRule('files that the pages name are there', {
  files: pages,
  problems: ({ text }) =>
    matches(text, /`((?:src|actors|test|scripts|benchmarks|examples)\/[\w./-]+)`/g).filter(
      (path) => !path.includes('NAME') && !existsSync(path),
    ),
  bad: ['docs/new.md', 'See `src/none.ts`.'],
});

fileRule('the two pages that a contributor reads first stay short', {
  files: /^(docs\/internals\/architecture|CONTRIBUTING)\.md$/,
  problems: ({ path, text }) =>
    (path === 'CONTRIBUTING.md' ? text.length > 8_000 : matches(text, /\S+/g).length > 2_500) ? ['too long'] : [],
  bad: ['CONTRIBUTING.md', 'a'.repeat(8_001)],
});

fileRule('actors/README.md has a row for each actor', {
  files: /^actors\/README\.md$/,
  problems: ({ text }) =>
    readdirSync('actors').filter((name) => existsSync(`actors/${name}/main.ts`) && !text.includes(`\n| \`${name}\``)),
  bad: ['actors/README.md', '\n| `store` |'],
});

fileRule('docs/internals/architecture.md names each folder of src/', {
  files: /^docs\/internals\/architecture\.md$/,
  problems: ({ text }) => readdirSync('src').filter((name) => !name.includes('.') && !text.includes(`\`src/${name}`)),
  bad: ['docs/internals/architecture.md', '`src/base`'],
});

rule('docs/internals/dependencies.md has each package', {
  inputs() {
    const { dependencies, devDependencies } = JSON.parse(repositoryText('package.json'));
    return Object.keys({ ...dependencies, ...devDependencies }).filter((name) => !name.startsWith('@types/'));
  },
  problems: (name) =>
    repositoryText('docs/internals/dependencies.md').includes(`**${name.replace('@biomejs/', '')}`) ? [] : [name],
  bad: ['left-pad'],
});

function hasTest(file: string, title: string): boolean {
  return existsSync(join('test', file)) && repositoryText(join('test', file)).includes(title);
}

rule('test/repository/requirements.md names a test that there is, or a page with figures, for each requirement', {
  inputs: () =>
    repositoryText('test/repository/requirements.md')
      .split(/\n(?=- |## )/)
      .filter((item) => /^- (?!\[[^\]]+\]\(#)/.test(item)),
  problems(requirement) {
    const named = [...requirement.matchAll(/`(\S+\.ts)` "([^"]{7,})"/g)];
    const isShown = named.every(([, file = '', title = '']) => hasTest(file, title));
    return (named.length === 0 ? requirement.includes('/performance.md)') : isShown) ? [] : [requirement];
  },
  bad: ['- It works.', '- It works. `none.test.ts` "it works"', '- It works. `repository/rule.ts` "no such title"'],
});

rule('docs/reference/differences.md names tests that there are', {
  inputs: () => matches(repositoryText('docs/reference/differences.md'), /[\w./-]+\.test\.ts/g),
  problems: (file) => (hasTest(file, '') ? [] : [file]),
  bad: ['base/none.test.ts'],
});
