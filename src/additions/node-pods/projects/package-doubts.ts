/**
 * Finds the packages that a program imports although its image may lack them. A test is `unknown` until it accepts the
 * line of the Dockerfile that leaves this open.
 */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import type { Doubt } from '../../../lab/stress/core/evidence/rule.ts';
import { compileFile } from '../../../platform/io/user-modules/compile-file.ts';
import { transformSync } from '../../../platform/io/user-modules/esbuild.ts';
import { resolveLink } from '../../../platform/io/user-modules/resolve.ts';
import type { Link } from '../../../runtime/ports/modules-port.ts';
import { nodeOptionsOf } from '../../containers/images/node-options.ts';
import { doubtAt } from './dockerfile-doubts.ts';
import type { OpenProject } from './dockerfile-project.ts';
import { packageAround } from './omitted-paths.ts';

type Started = Pick<ChildRequest, 'program' | 'env'>;

export function packageDoubts(
  { project, doubtedPackages = [] }: OpenProject,
  started: readonly Started[],
): readonly Doubt[] {
  const { folder, facts } = project.place;
  if (facts === undefined || doubtedPackages.length === 0) return [];
  const mains = started.flatMap(({ program }) => (program.type === 'module' ? program.path : []));
  const preloads = started.flatMap((each) => preloadsOf(each, folder));
  const imported = importedBy([...mains, ...preloads]);
  const searchesGlobals = started.some(({ env }) => env['NODE_PATH'] !== undefined);
  return doubtedPackages.flatMap(({ line, folders, isGlobal }) => {
    const used = isGlobal ? (searchesGlobals ? [] : imported) : [...imported, ...mains, ...preloads];
    const found = used.map(packageAround).find((each) => folders.includes(each.folder));
    if (found === undefined) return [];
    const text = isGlobal
      ? `this step installs ${found.name} globally, where the program's import of it would not find it: move it to dependencies`
      : `the program uses the package ${found.name}, and it is not known whether the image has it after this step: install it without a condition, as with RUN npm ci`;
    return doubtAt(facts, line, text);
  });
}

function preloadsOf({ program, env }: Started, folder: string): readonly string[] {
  const options = program.type === 'module' ? nodeOptionsOf(program.execArgv, env, () => ({})) : null;
  if (options?.type !== 'options') return [];
  const specifiers = [
    ...options.preloads.map(({ specifier }) => specifier),
    ...(options.resolver === 'tsx' ? ['tsx'] : []),
  ];
  const parent = pathToFileURL(join(folder, 'preload')).href;
  return specifiers.flatMap((specifier) => orNothing(() => pathsOf([resolveLink(specifier, parent, 'import')])));
}

/** Returns the files that the project's own code names in an `import` or a `require`, starting from some files. */
function importedBy(entries: readonly string[]): readonly string[] {
  const imported = new Set<string>();
  const reached = new Set(entries);
  // The loop also visits the files that it adds.
  for (const path of reached) {
    if (packageAround(path).name !== '') continue;
    const next = orNothing(() => {
      const { file } = transformSync(compileFile(pathToFileURL(realpathSync(path)).href));
      return pathsOf([...file.imports, ...file.dynamicImports, ...file.requires]);
    });
    for (const each of next) {
      imported.add(each);
      reached.add(each);
    }
  }
  return [...imported];
}

function pathsOf(links: readonly Link[]): readonly string[] {
  return links.filter(({ url }) => url.startsWith('file:')).map(({ url }) => fileURLToPath(url));
}

/** A file that is missing or cannot be compiled fails when the container loads it. */
function orNothing(find: () => readonly string[]): readonly string[] {
  try {
    return find();
  } catch {
    return [];
  }
}
