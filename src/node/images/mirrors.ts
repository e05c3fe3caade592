/**
 * Registry mirrors. An image pull tries the mirror of the image's registry first, and then the registry itself. For
 * example, with `{ 'docker.io': '127.0.0.1:5000' }`, `nginx` is looked up as `127.0.0.1:5000/library/nginx`.
 */
import { type ImageReference, parseReference, registryHostOf } from './reference.ts';

/** The mirror of each registry, as HOST[:PORT] and perhaps a path. */
export type RegistryMirrors = Readonly<Record<string, string>>;

/** Describes what is wrong with mirrors. Returns null if they are valid. */
export function mirrorProblem(mirrors: RegistryMirrors): string | null {
  for (const [from, to] of Object.entries(mirrors)) {
    if (parseReference(`${from}/image`)?.registry !== from) {
      return `${JSON.stringify(from)} must be a registry, such as docker.io or 10.0.0.1:5000`;
    }
    if (typeof to !== 'string' || parseReference(`${to}/image`) === null) {
      return `the mirror of ${from} must be a registry without https://, such as 127.0.0.1:5000, not ${JSON.stringify(to)}`;
    }
  }
  return null;
}

/**
 * Returns the names of an image in the mirror of its registry, in the order in which they are tried. An image such as
 * `docker.io/library/nginx` can also be called `nginx` there, because `threemaster image load` uses this name.
 */
export function namesInMirror(
  { registry, repository, tag, digest }: ImageReference,
  mirrors: RegistryMirrors,
): readonly ImageReference[] {
  const from = registryHostOf(registry);
  const [, to] = Object.entries(mirrors).find(([name]) => registryHostOf(name) === from) ?? [];
  if (to === undefined) return [];
  const short = from === 'docker.io' ? repository.replace(/^library\//, '') : repository;
  const end = `${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;
  return [...new Set([repository, short])].flatMap((name) => parseReference(`${to}/${name}${end}`) ?? []);
}
