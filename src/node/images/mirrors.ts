/** Mirrors: registries from which images are pulled before their own registry is asked. */
import type { Credential } from './challenge.ts';
import { type PullOutcome, type PullResponse, type PullStep, pullImage } from './pull-flow.ts';
import { type ImageReference, imageIdOf, parseReference, registryHostOf } from './reference.ts';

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

/** A name under which an image can be pulled, with the credentials for that registry. */
export interface ImageSource {
  readonly reference: ImageReference;
  readonly credentials: readonly Credential[];
}

/**
 * Pulls an image from its mirrors, or from its own registry if all of them fail. The id of the image names its own
 * registry in each case.
 */
export function* pullFromSources(
  own: ImageSource,
  mirrors: readonly ImageSource[],
  architecture: string | null,
): Generator<PullStep, PullOutcome, PullResponse> {
  const problems: string[] = [];
  for (const { reference, credentials } of mirrors) {
    const outcome = yield* pullImage(reference, credentials, architecture);
    if (outcome.type === 'failed') problems.push(outcome.message);
    else return { ...outcome, imageId: imageIdOf(own.reference, outcome.imageId.replace(/^.*@/, '')) };
  }
  const outcome = yield* pullImage(own.reference, own.credentials, architecture);
  if (outcome.type === 'pulled' || problems.length === 0) return outcome;
  return { type: 'failed', message: `${outcome.message}; its mirror failed, too: ${problems.join('; ')}` };
}
