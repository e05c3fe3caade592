/**
 * Chooses the files that a COPY or ADD instruction of a Dockerfile puts into an image, and their paths in the image.
 * The image builder uses it.
 */
import type { CopyStep } from './build-plan.ts';
import { invalidAt } from './dockerfile.ts';
import { patternOf } from './dockerignore.ts';
import { cleanParts, type FileTree, partsOf, type TreeFile } from './file-tree.ts';
import type { InvalidInput } from './manifest.ts';

/** A file that a source of COPY names. */
export interface FoundFile<File extends TreeFile> {
  readonly file: File;
  /** The path in the copied folder. Null if the source names the file itself. */
  readonly inside: string | null;
  /** The name of the source. */
  readonly name: string;
}

/** A file with its path in the image, which does not begin with a slash. Null stands for a new folder. */
export interface CopiedFile<File extends TreeFile> {
  readonly file: File | null;
  readonly to: string;
}

/** Returns the files of a step, or an error if a source does not exist. Folders stand for what is in them. */
export function findSources<File extends TreeFile>(
  step: Pick<CopyStep, 'line' | 'from' | 'sources' | 'keepsParents'>,
  tree: FileTree<File>,
): readonly FoundFile<File>[] | InvalidInput {
  const place = step.from === null ? 'the build folder' : 'the image of --from';
  const found: FoundFile<File>[] = [];
  for (const source of step.sources) {
    // As in Docker, a path that leads out of the folder begins at the folder.
    const paths = matches(cleanParts(source), tree);
    const hint = step.from === null ? ', or .dockerignore leaves it out' : '';
    if (paths.length === 0) {
      const isOutside = partsOf(source)[0] === '..';
      return invalidAt(step, isOutside ? `${source} is outside of ${place}` : `${place} has no ${source}${hint}`);
    }
    const pivot = source.indexOf('/./');
    const left = pivot < 0 ? 0 : cleanParts(source.slice(0, pivot)).length;
    for (const path of paths) {
      const name = path.slice(path.lastIndexOf('/') + 1);
      const real = tree.resolve(path);
      const file = real === null ? undefined : tree.find(real);
      if (real === null || (file === undefined && real !== '')) {
        return invalidAt(step, `${path} is a link to a file that ${place} does not have`);
      }
      if (step.keepsParents === true) {
        const kept = cleanParts(path).slice(left).join('/');
        const below = insideOf(tree, real).map((each) => ({ ...each, inside: `${kept}/${each.inside}`, name }));
        found.push(...(file === undefined ? [] : [{ file, inside: kept, name }]), ...below);
      } else if (file !== undefined && file.type !== 'directory') found.push({ file, inside: null, name });
      else found.push(...insideOf(tree, real).map((each) => ({ ...each, name })));
    }
  }
  return found;
}

function matches(parts: readonly string[], tree: FileTree): readonly string[] {
  const wild = parts.findIndex((part) => /[*?[]/.test(part));
  const start = tree.resolve(parts.slice(0, wild < 0 ? -1 : wild).join('/'));
  if (start === null) return [];
  const rest = wild < 0 ? parts.slice(-1) : parts.slice(wild);
  const path = [start, ...rest].filter((part) => part !== '').join('/');
  if (wild < 0) return path === '' || tree.find(path) !== undefined ? [path] : [];
  const pattern = patternOf(path, '');
  return Array.from(tree.all(), (file) => file.path).filter((each) => pattern?.test(each));
}

function insideOf<File extends TreeFile>(
  tree: FileTree<File>,
  folder: string,
): readonly { readonly file: File; readonly inside: string }[] {
  const start = folder === '' ? '' : `${folder}/`;
  return Array.from(tree.all(), (file) => file)
    .filter(({ path }) => path.startsWith(start))
    .map((file) => ({ file, inside: file.path.slice(start.length) }));
}

/**
 * Returns where the files of a step go in an image, with the folders that have to be created. A later file replaces an
 * earlier one, and folders that exist stay as they are.
 */
export function placeFiles<File extends TreeFile>(
  destination: string,
  files: readonly FoundFile<File>[],
  image: FileTree,
): readonly CopiedFile<File>[] | null {
  const target = image.resolve(destination);
  if (target === null) return null;
  const isFolder = destination.endsWith('/') || image.isFolder(target);
  const placed = new Map<string, File | null>();
  const place = (path: string, file: File | null): void => {
    const parts = partsOf(path);
    for (let count = 1; count < parts.length; count += 1) {
      const folder = parts.slice(0, count).join('/');
      if (!image.isFolder(folder) && !placed.has(folder)) placed.set(folder, null);
    }
    const isKnown = path === '' || ((file === null || file.type === 'directory') && image.isFolder(path));
    if (!isKnown) placed.set(path, file);
  };
  if (files.some(({ inside }) => inside !== null) || files.length === 0) place(target, null);
  for (const { file, inside, name } of files) {
    const rest = inside ?? (isFolder ? name : '');
    const path = image.resolve([target, rest].filter((part) => part !== '').join('/'), file.type !== 'directory');
    if (path === null) return null;
    place(path, file);
  }
  return Array.from(placed, ([to, file]) => ({ to, file }));
}
