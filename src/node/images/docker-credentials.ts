/**
 * Finds the registry credentials for an image in a Docker `config.json`, the format that image pull secrets also use.
 * Models kubernetes pkg/credentialprovider keyring.go.
 */
import { decodeBase64 } from '../../base/base64.ts';
import { utf8Text } from '../../base/bytes.ts';
import type { Credential } from './content.ts';
import { type ImageReference, registryHostOf } from './reference.ts';

/** The credentials for a registry, or for a part of it. */
export interface RegistryEntry {
  /** Host and perhaps a path, without scheme. */
  readonly key: string;
  readonly credential: Credential | null;
}

/** Reads the field `auths` of a credentials file. Returns nothing if it is malformed. */
export function registryEntries(auths: unknown): readonly RegistryEntry[] {
  if (typeof auths !== 'object' || auths === null) return [];
  return Object.entries(auths).map(([key, entry]) => ({
    key: key.replace(/^https?:\/\//, '').replace(/\/(?:v[12]\/?)?$/, ''),
    credential: credentialOf(entry),
  }));
}

/** Returns the credentials for an image, the most specific first. */
export function credentialsFor(
  { registry, repository }: ImageReference,
  entries: readonly RegistryEntry[],
): readonly Credential[] {
  const address = { host: registryHostOf(registry), path: `/${repository}/` };
  return entries
    .filter(({ key }) => matches(key, address))
    .toSorted((left, right) => right.key.length - left.key.length)
    .flatMap(({ credential }) => credential ?? []);
}

function credentialOf(entry: unknown): Credential | null {
  const { username, password, auth } = (entry ?? {}) as Record<string, unknown>;
  if (typeof username === 'string' && typeof password === 'string') return { username, password };
  if (typeof auth !== 'string') return null;
  const text = utf8Text(decodeBase64(auth));
  const colon = text.indexOf(':');
  return colon < 0 ? null : { username: text.slice(0, colon), password: text.slice(colon + 1) };
}

interface RegistryAddress {
  readonly host: string;
  readonly path: string;
}

function matches(key: string, { host, path }: RegistryAddress): boolean {
  const slash = key.indexOf('/');
  const keyHost = registryHostOf(slash < 0 ? key : key.slice(0, slash));
  const keyPath = slash < 0 ? '/' : `${key.slice(slash).replace(/\/$/, '')}/`;
  const labels = keyHost.split('.');
  const own = host.split('.');
  return (
    labels.length === own.length &&
    labels.every((label, index) => matchesLabel(label, own[index] ?? '')) &&
    path.startsWith(keyPath)
  );
}

/** A `*` matches any characters within one label of a host name. */
function matchesLabel(pattern: string, label: string): boolean {
  const [first = '', ...rest] = pattern.split('*');
  if (rest.length === 0) return pattern === label;
  if (!label.startsWith(first)) return false;
  let at = first.length;
  for (const part of rest.slice(0, -1)) {
    const found = label.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  const last = rest.at(-1) ?? '';
  return label.length - at >= last.length && label.endsWith(last);
}
