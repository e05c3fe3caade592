/** Checks that neither files nor top folders import each other in a cycle, also if they import only types. */
import { posix } from 'node:path';
import { importsOf, readFiles, rule, type TextFile } from './rule.ts';

type Graph = ReadonlyMap<string, ReadonlySet<string>>;

const sources = /^(src|actors)\/.*(?<!\.d)\.tsx?$/;
const entryPoints = /^src\/[^/]+$/;

/** Returns the imports between the groups that `groupOf` puts the files in. Files without a group are left out. */
function graphOf(files: readonly TextFile[], groupOf: (path: string) => string | null): Graph {
  const graph = new Map<string, Set<string>>();
  for (const { path, text } of files) {
    const from = groupOf(path);
    for (const specifier of importsOf(text).filter((name) => name.startsWith('.'))) {
      const to = groupOf(posix.join(posix.dirname(path), specifier));
      if (from !== null && to !== null && from !== to) graph.set(from, (graph.get(from) ?? new Set()).add(to));
    }
  }
  return graph;
}

/** Returns a cycle for each back edge of a depth-first search. */
function cyclesOf(graph: Graph): string[] {
  const cycles: string[] = [];
  const finished = new Set<string>();
  const visit = (vertex: string, path: readonly string[]): void => {
    if (path.includes(vertex)) return void cycles.push([...path.slice(path.indexOf(vertex)), vertex].join(' -> '));
    if (finished.has(vertex)) return;
    for (const next of graph.get(vertex) ?? []) visit(next, [...path, vertex]);
    finished.add(vertex);
  };
  for (const vertex of graph.keys()) visit(vertex, []);
  return cycles;
}

function topFolderOf(path: string): string | null {
  if (entryPoints.test(path)) return null;
  return path.startsWith('actors/') ? 'actors' : path.split('/', 2).join('/');
}

const importing = (path: string, specifier: string): TextFile => ({
  path,
  text: `import type { A } from '${specifier}';`,
});

rule<readonly TextFile[]>('no files import each other in a cycle', {
  inputs: () => [readFiles(sources)],
  problems: (files) => cyclesOf(graphOf(files, (path) => path)),
  bad: [
    [importing('src/base/a.ts', './b.ts'), importing('src/base/b.ts', './a.ts')],
    [
      importing('src/base/a.ts', './b.ts'),
      { path: 'src/base/b.ts', text: "export * from './c.ts';" },
      { path: 'src/base/c.ts', text: "await import('./a.ts');" },
    ],
  ],
});

rule<readonly TextFile[]>('no top folders import each other in a cycle', {
  inputs: () => [readFiles(sources)],
  problems: (files) => cyclesOf(graphOf(files, topFolderOf)),
  bad: [
    [importing('src/lab/a.ts', '../cluster/b.ts'), importing('src/cluster/c.ts', '../lab/d.ts')],
    [
      importing('src/lab/a.ts', '../cluster/b.ts'),
      importing('src/cluster/c.ts', '../store/d.ts'),
      importing('src/store/e.ts', '../lab/f.ts'),
    ],
  ],
});
