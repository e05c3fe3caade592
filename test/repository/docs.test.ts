/** Checks the documentation: its tables equal those in the sources, and what it names is there. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { commandsPage } from '../../scripts/command-tables.ts';
import { limitsPage } from '../../scripts/limits.ts';
import { pagesWithOptionTables } from '../../scripts/option-tables.ts';
import { profilePages } from '../../scripts/profile-tables.ts';
import { repositoryText } from '../../scripts/repository-text.ts';
import { performancePage } from '../../scripts/user-bugs-table.ts';
import { fileRule, generatedRule, matches, readFiles, rule, type TextFile } from './rule.ts';

const pages = /^((actors|docs|scripts|src|test)\/.*|[A-Z]+)\.md$/;

generatedRule('docs/reference/limits.md is what the sources say; otherwise run npm run docs', () => [
  ['docs/reference/limits.md', limitsPage()],
]);

generatedRule('the pages have the table of options; otherwise run npm run docs', () => [...pagesWithOptionTables()]);

generatedRule('docs/reference/profiles.md has the shortcuts and the figures; otherwise run npm run docs', profilePages);

generatedRule('docs/reference/performance.md has the recorded searches; otherwise run npm run docs', () => [
  performancePage(),
]);

generatedRule('docs/reference/commands.md has each visible command and flag; otherwise run npm run docs', () => [
  commandsPage(),
]);

let writtenManual: string | undefined;

rule('a page of the manual that is not generated names each exported value', {
  inputs: () => matches(repositoryText('test/repository/public-surface.txt'), /^value \S+ ([\w$]+)$/gm),
  problems(name) {
    writtenManual ??= readFiles(/^docs\/(?!internals\/|reference\/(api\/|commands\.md)).*\.md$/)
      .flatMap(({ text }) => matches(text, /```[\s\S]*?```|`[^`]+`/g))
      .join('\n');
    return new RegExp(`(?<![\\w$])${name.replace('$', '\\$')}(?![\\w$])`).test(writtenManual) ? [] : [name];
  },
  bad: ['someNewExport', 'Clust'],
});

/** These read what earlier releases have stored, or test that, and so must say which release wrote what. */
const aboutStoredData = [
  'docs/reference/upgrading.md',
  'src/additions/containers/programs/process-runtime.ts',
  'src/additions/operators/search/explore-operator.ts',
  'src/cluster/faults/core/forms.ts',
  'src/cluster/lifecycle/former-host-paths.ts',
  'src/cluster/recovery/quota-choice.ts',
  'src/cluster/topology/data-folder.ts',
  'src/lab/engine/core/failure.ts',
  'src/lab/engine/core/trial.ts',
  'src/platform/io/sockets/addresses.ts',
  'src/store/replica/command',
  'test/clusters/threads/administration.slow.test.ts',
  'test/external/kubectl/apply.slow.test.ts',
  'test/store/replica/former-quota.test.ts',
  'test/support/fixtures/',
];
const releases = matches(repositoryText('CHANGELOG.md'), /^## (\d+\.\d+)\.\d+$/gm)
  .join('|')
  .replaceAll('.', '\\.');
/** Matches a release with three numbers, and one with two if the words around it show that it is no measurement. */
const release = new RegExp(
  `(?<![\\w.@/^~-])v?(?:${releases})\\.\\d+(?![\\w/-]|\\.\\d)|` +
    `\\b(?:version|release|up to) (?:${releases})(?=[,:;]|\\.?\\s*$|\\. )|\\b(?:${releases}) (?:or|and) (?:earlier|later)`,
  'gim',
);

fileRule('only the changelog and the readers of stored data name a release', {
  files: {
    test: (path) =>
      /\.(md|ts|mjs)$/.test(path) && path !== 'CHANGELOG.md' && !aboutStoredData.some((each) => path.startsWith(each)),
  },
  problems: ({ path, text }) =>
    matches(path.endsWith('.md') ? text : matches(text, /^\s*(?:\/\/|\/?\*).*/gm).join('\n'), release),
  bad: ['docs/new.md', 'It is faster than in 0.7.0.', 'Up to 0.6, it was slow.', 'Files of 0.3 or earlier differ.'],
});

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
