/**
 * The names of images in registries: `HOST[:PORT]/REPOSITORY[:TAG][@DIGEST]`. The host is required, because there is no
 * default registry. Models distribution/reference.
 */
import { isDigest } from './digest.ts';
import { repositoryCharactersMax } from './name-limits.ts';

export interface ImageReference {
  /** The host and port, as in the name. */
  readonly registry: string;
  readonly repository: string;
  /** If the name has neither a tag nor a digest, it is `latest`. If it has only a digest, it is null. */
  readonly tag: string | null;
  readonly digest: string | null;
}

const component = '[a-z0-9]+(?:(?:\\.|_|__|-+)[a-z0-9]+)*';
const repositoryForm = new RegExp(`^${component}(?:/${component})*$`);
const tagForm = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/;
const hostForm = /^(?:[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9A-Fa-f:]+\])(?::\d{1,5})?$/;

export function isRepository(name: string): boolean {
  return name.length <= repositoryCharactersMax && repositoryForm.test(name);
}

export function isTag(name: string): boolean {
  return tagForm.test(name);
}

/**
 * Adds the registry to a name without one, as other container runtimes do: `nginx` is an image of docker.io.
 */
export function withRegistry(name: string): string {
  const first = name.split('/')[0] ?? '';
  const hasRegistry = name.includes('/') && (first === 'localhost' || /[.:]/.test(first));
  return hasRegistry ? name : `docker.io/${name}`;
}

/** Parses a name. Returns null if it is invalid or contains no registry. */
export function parseReference(text: string): ImageReference | null {
  const slash = text.indexOf('/');
  const registry = text.slice(0, Math.max(slash, 0));
  const isHost = registry === 'localhost' || /[.:]/.test(registry);
  if (!isHost || !hostForm.test(registry)) return null;
  const [path = '', digest = null, ...more] = text.slice(slash + 1).split('@');
  const colon = path.indexOf(':');
  const repository = colon < 0 ? path : path.slice(0, colon);
  const tag = colon < 0 ? (digest === null ? 'latest' : null) : path.slice(colon + 1);
  if (more.length > 0 || !isRepository(repository)) return null;
  if ((tag !== null && !isTag(tag)) || (digest !== null && !isDigest(digest))) return null;
  // `docker.io/node` is short for `docker.io/library/node`.
  const isOfficial = /^(?:index\.)?docker\.io$/.test(registry) && !repository.includes('/');
  return { registry, repository: isOfficial ? `library/${repository}` : repository, tag, digest };
}

/** Returns the reference in the URL of the manifest: the digest if the name has one, otherwise the tag. */
export function manifestNameOf({ tag, digest }: ImageReference): string {
  return digest ?? tag ?? 'latest';
}

/** Returns the name of an image with its digest. It always refers to the same content. */
export function imageIdOf({ registry, repository }: ImageReference, digest: string): string {
  return `${registry}/${repository}@${digest}`;
}

/**
 * Returns the base URL of a registry's API. As in Docker, registries in 127.0.0.0/8 use HTTP and all others HTTPS. The
 * images of docker.io are on another host.
 */
export function registryUrl(registry: string): string {
  if (registryHostOf(registry) === 'docker.io') return 'https://registry-1.docker.io/v2/';
  return `${isLoopback(registry) ? 'http' : 'https'}://${registry}/v2/`;
}

function isLoopback(registry: string): boolean {
  const host = registry.replace(/:\d+$/, '');
  return host === 'localhost' || host === '[::1]' || /^127(?:\.\d{1,3}){3}$/.test(host);
}

/** Returns the usual host name of a registry, because Docker's registry has two. */
export function registryHostOf(host: string): string {
  return host === 'index.docker.io' ? 'docker.io' : host;
}
