/** Writes docs/reference/api from the doc comments. A test checks that it is up to date. `npm run docs`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { entryPoints } from '../entry-points.ts';
import { type Export, exportsOf } from './exports.ts';
import { withInherited } from './inherited.ts';
import { type LinkOf, section } from './markdown.ts';

interface Page {
  readonly name: string;
  readonly title: string;
  readonly entry: keyof typeof entryPoints;
  /** An export is on the last page of its entry whose pattern matches the declaring file. */
  readonly files?: RegExp;
  /** The exports that come first. The others follow in alphabetical order, values before types. */
  readonly first?: readonly string[];
}

const folder = 'docs/reference/api';
const notice = '<!-- Generated from the doc comments by `npm run docs`. -->';
const pages: readonly Page[] = [
  { name: 'cluster', title: 'Clusters', entry: 'threemaster', first: ['Cluster', 'Member', 'ClusterOptions'] },
  {
    name: 'kubernetes',
    title: 'Kubernetes API client',
    entry: 'threemaster',
    files: /src\/kubernetes\/|\/api\/(api-|apply-|wait|why|metric)|\/why\/|\/servers\/|simulated-(ext|web)/,
    first: ['ApiClient'],
  },
  {
    name: 'store',
    title: 'Store, locks and elections',
    entry: 'threemaster',
    files: /\/store\/|\/api\/(transaction-|coordination)/,
    first: ['StoreClient', 'LockHandle'],
  },
  {
    name: 'actors',
    title: 'Actors',
    entry: 'threemaster',
    files: /\/actor-api\/|src\/runtime\/(actor|spawned)\/|spawned-actor|host-world|actor-locks/,
    first: ['defineActor', 'ActorBehaviour', 'ActorContext'],
  },
  {
    name: 'controllers',
    title: 'Controllers',
    entry: 'threemaster',
    files: /\/actor-api\/controllers\//,
    first: ['defineController', 'ControllerOptions', 'ReconcileContext'],
  },
  { name: 'faults', title: 'Faults', entry: 'threemaster', files: /\/faults[/.]/, first: ['FaultPlans', 'FaultPlan'] },
  {
    name: 'containers',
    title: 'Containers and images',
    entry: 'threemaster',
    files: /src\/(additions\/(shell|node-pods)|node\/images)\/|programs-port/,
    first: ['ContainerMain', 'Container'],
  },
  { name: 'vitest', title: 'Vitest integration', entry: 'threemaster/vitest' },
  { name: 'lab', title: 'The lab', entry: 'threemaster/lab', first: ['stress', 'fuzz', 'replay'] },
  {
    name: 'scheduler',
    title: 'Scheduler plugins',
    entry: 'threemaster/scheduler',
    first: ['SchedulerPlugins', 'Plugin', 'FilterPlugin', 'ScorePlugin', 'PluginStatus', 'PodInfo', 'NodeInfo'],
  },
];

/** Kubernetes documents the fields of its own kinds. */
const isKind = ({ file }: Export): boolean => file.includes('/src/kubernetes/kinds/');

function exportsOn(page: Page, types: string): readonly Export[] {
  const pageOf = ({ file }: Export): Page | undefined =>
    pages.findLast(({ entry, files }) => entry === page.entry && (files?.test(file) ?? true));
  const { first = [] } = page;
  const rank = ({ name, declarations }: Export): number => {
    const isType = declarations.every(({ source }) => /^(interface|type) /.test(source));
    return first.includes(name) ? first.indexOf(name) : first.length + Number(isType);
  };
  return exportsOf(types, entryPoints[page.entry])
    .filter((each) => pageOf(each) === page)
    .toSorted((left, right) => rank(left) - rank(right) || left.name.localeCompare(right.name, 'en'));
}

function indexPage(sections: ReadonlyMap<Page, readonly Export[]>, types: string): string {
  const lists = [...sections].map(([{ name: page, title, entry }, exported]) => {
    const links = exported.map(({ name }) => `[${name}](${page}.md#${name.toLowerCase().replace('$', '')})`);
    return `## [${title}](${page}.md)\n\nFrom \`${entry}\`: ${links.join(', ')}.`;
  });
  const all = pages.flatMap((page) => exportsOn(page, types));
  const names = (list: readonly string[]): string => list.map((name) => `\`${name}\``).join(', ');
  return [
    '# API reference',
    ...lists,
    '## Kubernetes kinds',
    `\`threemaster\` also exports types for these Kubernetes objects: ${names(all.filter(isKind).map(({ name }) => name))}.`,
  ].join('\n\n');
}

/** Returns the text of each page by its path. `types` is the folder of the declarations. */
export function apiPages(types: string): ReadonlyMap<string, string> {
  const sections = new Map(pages.map((page) => [page, exportsOn(page, types).filter((each) => !isKind(each))]));
  const linkOf: LinkOf = (name) => {
    const page = pages.find((each) => sections.get(each)?.some((exported) => exported.name === name));
    return page && `${page.name}.md#${name.toLowerCase().replace('$', '')}`;
  };
  const documented = [...sections.values()].flat();
  const texts = [...sections].map(([{ name, title, entry }, exported]) => {
    const head = `# ${title}\n\nImport these from \`${entry}\`. The [index](README.md) lists all names.`;
    return [
      name,
      [head, ...exported.map((each) => section(withInherited(each, documented), linkOf))].join('\n\n'),
    ] as const;
  });
  const all = [['README', indexPage(sections, types)] as const, ...texts];
  return new Map(all.map(([name, text]) => [`${folder}/${name}.md`, `${notice}\n\n${text}\n`]));
}

if (process.argv[1]?.endsWith('main.ts')) {
  mkdirSync(folder, { recursive: true });
  for (const [path, text] of apiPages('dist/types')) writeFileSync(path, text);
}
