/**
 * Decides which files of a local project a `worker` container sees at which paths, by the COPY instructions of the
 * project's Dockerfile. The image is not built, so what a RUN would have made in a stage, such as `dist`, is expected
 * at the same path in the project.
 */
import { baseName, folderName, joinPath, partsOf } from '../../shell/interpreter/paths.ts';
import { hasWildcard, matchesPattern } from '../../shell/interpreter/pattern.ts';
import type { CopyStep } from './build-plan.ts';
import type { DockerfileImage, DockerfileStage } from './dockerfile-image.ts';
import { isWithin } from './image-entries.ts';

/** The files of the project. Their paths begin with a slash, which stands for the build context. */
export interface BuildContext {
  typeOf(source: string): 'file' | 'folder' | null;
  namesIn(source: string): readonly string[];
}

interface Copy {
  readonly path: string;
  readonly source: string;
  /** The folder of a package.json stands for its folder in the project, unless another copy says otherwise. */
  readonly isImplied?: boolean;
}

export interface ProjectLayout {
  /** Where the container sees the build context. */
  readonly alias: string | null;
  /** Where the image has it. */
  readonly root: string;
  readonly workingDirectory: string;
  /** The paths that lead elsewhere. The longest match counts. */
  readonly copies: readonly Copy[];
  /** The sources of all copies, or the whole context if one of these is not known. */
  readonly copied: readonly string[];
  /** Whether the copies can bring further files, because they take a whole package from a stage, or use an image. */
  readonly bringsMore: boolean;
  /** The sources that do not exist. */
  readonly unbuilt: readonly string[];
}

/** An image has other files in these, too, so a copy adds to them. */
export const systemFolders =
  /^\/(?:tmp|etc|dev|proc|root|home|opt|var|var\/tmp|run|(?:usr\/)?(?:local\/)?s?bin|usr(?:\/local)?)?\/?$/;

/** `aliasFor` returns the path at which the project can be shown, if the image has it at another or the same one. */
export function layoutOf(
  image: DockerfileImage,
  context: BuildContext,
  workingDirectory: string,
  aliasFor: (path: string) => string | null,
): ProjectLayout {
  const stageCopies = new StageCopies(image, context);
  const all = stageCopies.of(image);
  const around = all.filter(({ path }) => isWithin(workingDirectory, path));
  const folders = [...all.filter(({ isImplied }) => isImplied), ...around];
  const root = (around.findLast(({ source }) => source === '/') ?? folders.at(-1))?.path ?? workingDirectory;
  const alias = aliasFor(root);
  const moved = (path: string): string => (alias !== null && isWithin(path, root) ? rebased(path, root, alias) : path);
  const wanted = [
    ...all,
    ...all.flatMap((copy) => (moved(copy.path) === copy.path ? [] : { ...copy, path: moved(copy.path) })),
  ];
  const sources = new Map<string, string>();
  const add = (path: string, source: string): void => {
    const isTaken = systemFolders.test(path) || (sources.get(path) ?? source) !== source;
    if (!isTaken || context.typeOf(source) === 'file') sources.set(path, source);
    else for (const name of context.namesIn(source)) add(joinPath(path, name), joinPath(source, name));
  };
  for (const { path, source, isImplied } of wanted)
    if (isImplied && !systemFolders.test(path)) sources.set(path, source);
  for (const { path, source, isImplied } of wanted) if (!isImplied) add(path, source);
  const copies: Copy[] = [];
  for (const [path, source] of [...sources].toSorted(([left], [right]) => left.length - right.length)) {
    const outer = copies.findLast((each) => isWithin(path, each.path)) ?? { path: alias ?? '', source: '/' };
    const isSame =
      outer.path !== '' && isWithin(path, outer.path) && rebased(path, outer.path, outer.source) === source;
    if (!isSame) copies.push({ path, source });
  }
  const unbuilt = all.map(({ source }) => source).filter((source) => context.typeOf(source) === null);
  const isKnown = stageCopies.isComplete && unbuilt.length === 0;
  const copied = isKnown ? all.filter(({ isImplied }) => !isImplied).map(({ source }) => source) : ['/'];
  const files = { copies, copied, bringsMore: stageCopies.bringsMore, unbuilt: [...new Set(unbuilt)] };
  return { alias, root, workingDirectory: moved(workingDirectory), ...files };
}

class StageCopies {
  /** False once a copy has a source that cannot be traced to the project. */
  isComplete = true;
  bringsMore = false;
  readonly #stages: DockerfileImage['stages'];
  readonly #context: BuildContext;
  readonly #known = new Map<DockerfileStage['steps'], readonly Copy[]>();

  constructor({ stages }: DockerfileImage, context: BuildContext) {
    this.#stages = stages;
    this.#context = context;
  }

  /** Returns the copies of a stage in their order. */
  of({ steps }: DockerfileStage): readonly Copy[] {
    const known = this.#known.get(steps);
    if (known !== undefined) return known;
    const copies: Copy[] = [];
    const folders = new Set<string>();
    for (const step of steps) {
      if (step.type === 'folder') folders.add(step.path);
      if (step.type !== 'copy') continue;
      const destination = joinPath(step.destination);
      const isFolder = step.destination.endsWith('/') || folders.has(destination) || systemFolders.test(destination);
      for (const copy of step.sources.flatMap((source) => this.#copiesOf(step, joinPath('/', source), isFolder))) {
        folders.add(this.#context.typeOf(copy.source) === 'folder' ? copy.path : folderName(copy.path));
        if (baseName(copy.path) === 'package.json')
          copies.push({ path: folderName(copy.path), source: folderName(copy.source), isImplied: true });
        copies.push(copy);
      }
    }
    this.#known.set(steps, copies);
    return copies;
  }

  #copiesOf({ from, destination, keepsParents }: CopyStep, pattern: string, isFolder: boolean): readonly Copy[] {
    const stage = from?.type === 'stage' ? this.#stages[from.stage] : null;
    this.bringsMore ||= from !== null && !stage;
    if (from !== null && !stage) return [];
    const known = stage ? this.of(stage) : [{ path: '/', source: '/' }];
    return this.#matches(pattern, known).flatMap((path) => {
      const source = this.#sourceOf(path, known);
      if (source === null) this.isComplete = false;
      const type = source === null ? 'folder' : this.#context.typeOf(source);
      const isFile = type === 'file' || (type === null && /[^/]\.\w+$/.test(path));
      const target = joinPath(destination, keepsParents ? path : isFile && isFolder ? baseName(path) : '');
      const inner = known.filter((each) => isWithin(each.path, path));
      this.bringsMore ||= inner.some(({ isImplied }) => isImplied);
      const isCovered = source === null || inner.some((each) => each.path === path);
      return [
        ...(isCovered ? [] : [{ path: target, source }]),
        ...inner.map((each) => ({ ...each, path: rebased(each.path, path, target) })),
      ];
    });
  }

  #matches(pattern: string, known: readonly Copy[]): readonly string[] {
    const inFolder = (folder: string, part: string): readonly string[] => {
      const source = hasWildcard(part) ? this.#sourceOf(folder, known) : null;
      const names =
        source === null ? [part] : this.#context.namesIn(source).filter((name) => matchesPattern(name, part));
      return names.map((name) => joinPath(folder, name));
    };
    return partsOf(pattern).reduce((folders, part) => folders.flatMap((folder) => inFolder(folder, part)), ['/']);
  }

  /** The latest copy that has the file counts. A file that none has is expected beside the package.json. */
  #sourceOf(path: string, known: readonly Copy[]): string | null {
    const around = known.filter((each) => isWithin(path, each.path));
    const sources = [
      ...around.filter(({ isImplied }) => isImplied),
      ...around.filter(({ isImplied }) => !isImplied),
    ].map((each) => rebased(path, each.path, each.source));
    return sources.findLast((source) => this.#context.typeOf(source) !== null) ?? sources[0] ?? null;
  }
}

function rebased(path: string, from: string, to: string): string {
  return joinPath(to, path.slice(from.length));
}
