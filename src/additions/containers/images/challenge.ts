/**
 * Authentication at a registry. Reads the challenge in a 401 response, and makes the matching header.
 * Models opencontainers/distribution-spec and the token authentication of distribution/distribution.
 */
import { encodeBase64 } from '../../../base/base64.ts';
import { utf8 } from '../../../base/bytes.ts';
import type { Credential } from '../../../node/images/content.ts';

export type Challenge =
  | { readonly type: 'basic' }
  /** `url` is the URL for a token, with its query. */
  | { readonly type: 'bearer'; readonly url: string };

/** A comma separates challenges as well as their parameters, except in quotes. */
const part = /(?:[^",]|"(?:\\.|[^"\\])*")+/gs;
const start = /^([!#$%&'*+.^`|~\w-]+)(?:\s+(?!=)(.*))?$/s;
const parameter = /^([\w-]+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|([^\s"]+))$/s;

/**
 * Parses the header `WWW-Authenticate`, which can offer several ways to log in (RFC 9110, 11.6.1). Returns those that
 * are supported, tokens first. `scope` is used if the challenge contains none.
 */
export function parseChallenges(header: string, scope: string): readonly Challenge[] {
  const offers: { readonly scheme: string; readonly parameters: Map<string, string> }[] = [];
  for (const text of header.match(part) ?? []) {
    const trimmed = text.trim();
    const [, scheme, rest = ''] = start.exec(trimmed) ?? [];
    if (scheme !== undefined) offers.push({ scheme: scheme.toLowerCase(), parameters: new Map() });
    const [, name = '', quoted, plain] = parameter.exec(scheme === undefined ? trimmed : rest.trim()) ?? [];
    const value = quoted?.replaceAll(/\\(.)/gs, '$1') ?? plain;
    if (value !== undefined) offers.at(-1)?.parameters.set(name.toLowerCase(), value);
  }
  const tokens = offers.flatMap(({ scheme, parameters }) => (scheme === 'bearer' ? bearerOf(parameters, scope) : []));
  const isBasic = offers.some(({ scheme }) => scheme === 'basic');
  return [...tokens, ...(isBasic ? [{ type: 'basic' } as const] : [])];
}

function bearerOf(parameters: ReadonlyMap<string, string>, scope: string): readonly Challenge[] {
  const realm = parameters.get('realm') ?? '';
  if (!/^https?:\/\//.test(realm)) return [];
  const service = parameters.get('service');
  const query = [
    ...(service === undefined ? [] : [`service=${encodeURIComponent(service)}`]),
    `scope=${encodeURIComponent(parameters.get('scope') ?? scope)}`,
  ].join('&');
  return [{ type: 'bearer', url: `${realm}${realm.includes('?') ? '&' : '?'}${query}` }];
}

/** Returns the header value for a user name and password. */
export function basicHeader({ username, password }: Credential): string {
  return `Basic ${encodeBase64(utf8(`${username}:${password}`))}`;
}
