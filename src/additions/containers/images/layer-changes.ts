/**
 * Finds the paths that a RUN instruction has removed from an image during a build, so that the new layer can record
 * them as whiteouts.
 */

/**
 * Returns the paths that existed before, but do not exist now, without what was in removed folders. Models
 * opencontainers/image-spec layer.md "Whiteouts".
 */
export function removedPaths(before: readonly string[], now: readonly string[]): readonly string[] {
  const remaining = new Set(now);
  const removed = before.filter((path) => !remaining.has(path));
  const all = new Set(removed);
  return removed.filter((path) => !all.has(folderOf(path)));
}

/** Returns the path of the entry that removes another one from the layers below. */
export function whiteoutOf(path: string): string {
  const folder = folderOf(path);
  const name = path.slice(folder === '' ? 0 : folder.length + 1);
  return `${folder === '' ? '' : `${folder}/`}.wh.${name}`;
}

function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}
