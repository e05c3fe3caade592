/**
 * CEL functions for URLs: absolute URIs and absolute paths. Models apiserver pkg/cel/library/urls.go over Go's net/url.
 */
import { utf8 } from '../../../base/bytes.ts';
import type { FunctionTable } from './function-table.ts';
import { type CelValue, EvaluationError, OpaqueValue } from './values.ts';

const type = 'kubernetes.URL';

interface Parts {
  readonly scheme: string;
  /** The host, including the port. */
  readonly host: string;
  readonly path: string;
  readonly query: string;
}

class Url extends OpaqueValue {
  readonly type = type;
  readonly parts: Parts;
  readonly identity: string;
  constructor(parts: Parts, text: string) {
    super();
    this.parts = parts;
    this.identity = text;
  }
}

const badEscape = /%(?![0-9a-f]{2})/i;

/**
 * Returns the parts or an error message. A fragment is treated as part of the path or query, as in Go's
 * url.ParseRequestURI, unless the caller has removed it.
 */
function parse(text: string): Parts | string {
  if ([...text].some((character) => character < ' ' || character === '\u007f')) {
    return 'net/url: invalid control character in URL';
  }
  const [, scheme = '', rest = ''] = /^(?:([a-zA-Z][a-zA-Z0-9+.-]*):)?(.*)$/s.exec(text) ?? [];
  if (scheme === '' && rest.startsWith(':')) return 'missing protocol scheme';
  const mark = rest.indexOf('?');
  const [before, query] = mark === -1 ? [rest, ''] : [rest.slice(0, mark), rest.slice(mark + 1)];
  if (!before.startsWith('/')) {
    return scheme === '' ? 'invalid URI for request' : { scheme: scheme.toLowerCase(), host: '', path: '', query };
  }
  const [, authority = '', path = before] = (scheme === '' ? null : /^\/\/([^/]*)(.*)$/s.exec(before)) ?? [];
  const problem = hostProblem(authority) ?? (badEscape.test(path) ? 'invalid URL escape' : undefined);
  if (problem !== undefined) return problem;
  return { scheme: scheme.toLowerCase(), host: authority.slice(authority.lastIndexOf('@') + 1), path, query };
}

function hostProblem(authority: string): string | undefined {
  const at = authority.lastIndexOf('@');
  if (at !== -1 && !/^[\w\-.~!$&'()*+,;=:%@]*$/.test(authority.slice(0, at))) return 'net/url: invalid userinfo';
  const host = authority.slice(at + 1);
  const [, name = '', port = ''] = /^(\[[^\]]*\]|[^:]*)(.*)$/s.exec(host) ?? [];
  if (host.startsWith('[') && !name.endsWith(']')) return "missing ']' in host";
  // A host name contains colons only in brackets (IPv6). So any other colon begins a port, which has only digits.
  if (!/^(?::\d*)?$/.test(port)) return `invalid port ${JSON.stringify(port)} after host`;
  if (badEscape.test(name)) return 'invalid URL escape';
  return /[^\w\-.~!$&'()*+,;=:[\]<>"%\u0080-\uffff]/.test(name) ? 'invalid character in host name' : undefined;
}

function parsed(text: string): Url {
  const problem = parse(text);
  const parts = parse(text.replace(/#.*$/s, ''));
  if (typeof problem === 'string' || typeof parts === 'string') {
    const cause = typeof problem === 'string' ? problem : String(parts);
    throw new EvaluationError(`URL parse error during conversion from string: parse ${JSON.stringify(text)}: ${cause}`);
  }
  return new Url(parts, text);
}

/** Escapes characters that are invalid in a path. Existing escape sequences are kept. */
function escapedPath({ parts: { path } }: Url): string {
  return path.replace(/[^\w\-.~!$&'()*+,;=:@/%[\]]+/g, (odd) =>
    Array.from(utf8(odd), (byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join(''),
  );
}

function portOf({ parts: { host } }: Url): string {
  return /:(\d*)$/.exec(host.replace(/^\[.*\]/s, ''))?.[1] ?? '';
}

function hostnameOf({ parts: { host } }: Url): string {
  const [, inner] = /^\[(.*)\]/s.exec(host) ?? [];
  return inner ?? host.replace(/:\d*$/, '');
}

function queryOf({ parts: { query } }: Url): CelValue {
  const found = new Map<CelValue, string[]>();
  for (const pair of query.split('&')) {
    const [key, value] = splitPair(pair);
    if (pair === '' || pair.includes(';') || key === undefined || value === undefined) continue;
    found.set(key, [...(found.get(key) ?? []), value]);
  }
  return found;
}

function splitPair(pair: string): readonly [string | undefined, string | undefined] {
  const equals = pair.indexOf('=');
  const parts = equals === -1 ? [pair, ''] : [pair.slice(0, equals), pair.slice(equals + 1)];
  return [unescaped(parts[0] as string), unescaped(parts[1] as string)];
}

function unescaped(text: string): string | undefined {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    return undefined;
  }
}

export const urlFunctions: FunctionTable = {
  url: [[`(string) ${type}`, parsed]],
  isURL: [['(string) bool', (text: string) => typeof parse(text) !== 'string']],
  getScheme: [[`${type}.() string`, ({ parts }: Url) => parts.scheme]],
  getHost: [[`${type}.() string`, ({ parts }: Url) => parts.host]],
  getHostname: [[`${type}.() string`, hostnameOf]],
  getPort: [[`${type}.() string`, portOf]],
  getEscapedPath: [[`${type}.() string`, escapedPath]],
  getQuery: [[`${type}.() map<string, list<string>>`, queryOf]],
};
