/**
 * Splits a Secret value into the credentials inside it, so that secret-values.ts can redact each of them from logs. A
 * program usually logs only the password, not the whole value: from `postgres://app:hunter2@db/shop`, for example, this
 * extracts `hunter2`. It understands URLs, JSON, env and INI files, YAML and connection strings.
 */
import { decodeBase64 } from '../../base/base64.ts';
import { utf8Text } from '../../base/bytes.ts';

export interface SecretPart {
  /** The name that the value has in its Secret, file or URL. */
  readonly key: string;
  readonly value: string;
}

/** Enough for a URL in JSON in an env file. */
const depthMax = 4;
/**
 * Matches the userinfo of a URL. A password may contain an unescaped slash, but in `host:5432/` the number is a port.
 */
const login = String.raw`[^\s/]*|[^\s/:]*:(?!\d+/)\S*`;
const url = new RegExp(
  String.raw`^(?:[a-z][\w+.:-]*://(?:(${login})@)?|([^\s:@/]+:\S*)@)[^\s/?#;]*([^\s?#;]*)[?#;]?(\S*)$`,
  'i',
);
const withScheme = /^[\w+.:-]+:\/\/\S*$/;
const quotedOr = (bare: string): string => String.raw`(?:"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)'|(${bare}))`;
/** A line of an env file, an INI file or YAML. */
const assignment = new RegExp(String.raw`^(?:export |- )?["']?([\w.-]+)["']?\s*(?:=|: )\s*${quotedOr('.+')}`);
/** One of several settings in a line, as in a connection string. */
const setting = new RegExp(String.raw`(?<![\w.-])([\w.-]+)(?:=|["']?: )${quotedOr(String.raw`[^\s;&,}]+`)}`, 'g');
/** A password in a file such as redis.conf or .netrc, or in XML. */
const directive = new RegExp(
  String.raw`(pass(?:word)?|secret|token|key)[ \t>]+${quotedOr(String.raw`[^\s<=:]+`)}`,
  'gi',
);
/** A word that a machine has generated: one with digits and both cases, or a long hexadecimal number. */
const generated = /^(?:(?=.*\d)(?=.*[a-z])(?=.*[A-Z]).{8,}|[\da-f]{16,})$/;
const literal = /^(?:true|false|null)$/i;

/** Returns the part itself, and the values within it if it is a URL, JSON, or a file or line of settings. */
export function partsOf(part: SecretPart, depth = 0): readonly SecretPart[] {
  const value = part.value.trim();
  const inner =
    depth === depthMax
      ? []
      : (jsonParts(part.key, value) ?? [...urlParts(value), ...textParts(part.key, value), ...generatedParts(value)]);
  const distinct = new Map(inner.map((each) => [`${each.key}=${each.value}`, each]));
  const wanted = [...distinct.values()].filter((each) => each.value !== value && !literal.test(each.value));
  return [part, ...wanted.flatMap((each) => partsOf(each, depth + 1))];
}

function jsonParts(key: string, text: string): readonly SecretPart[] | null {
  if (!/^[[{]/.test(text)) return null;
  const parts: SecretPart[] = [];
  try {
    JSON.parse(text, (name, value: unknown) => {
      const isLeaf = typeof value === 'string' || typeof value === 'number';
      if (isLeaf) parts.push({ key: /^\d+$/.test(name) ? key : name, value: String(value) });
      return value;
    });
  } catch {
    return null;
  }
  return parts;
}

/**
 * Splits a URL. Its user, path segments and parameters get keys such as `user` and `database`, which secret-values.ts
 * treats as plain names and redacts only if they look like a token.
 */
function urlParts(text: string): readonly SecretPart[] {
  const found = url.exec(text);
  if (found === null) return [];
  const [, credentials = found[2] ?? '', , path = '', query = ''] = found;
  const [user = '', ...password] = credentials.split(':');
  // With the suffix `.database`, a parameter counts as a plain name, unless its own name contains `pass`, `token` or
  // similar.
  const parameters = query.split(/[&;]/).map((parameter) => {
    const [name = '', ...value] = parameter.split('=');
    return { key: `${name}.database`, value: value.join('=') };
  });
  const parts = [
    { key: 'user', value: user },
    { key: 'password', value: password.join(':') },
    ...path.split('/').map((value) => ({ key: 'database', value })),
    ...parameters,
  ];
  return [...parts, ...parts.map(({ key, value }) => ({ key, value: unescaped(value, decodeURIComponent) }))];
}

function textParts(key: string, text: string): readonly SecretPart[] {
  if (withScheme.test(text)) return [];
  // Docker's config.json has `user:password` in base64.
  if (key === 'auth' && /^[\w+/]+=*$/.test(text)) return [{ key: 'login', value: utf8Text(decodeBase64(text)) }];
  return text.split('\n').flatMap((whole) => {
    const line = whole.trim();
    const own = assignment.exec(line);
    const matches = [...line.matchAll(setting), ...line.matchAll(directive)];
    if (own !== null) matches.push(own);
    const word = line.replace(/^- /, '');
    // A line of a key in PEM, an item of a list, or `user:password`.
    const bare = /^[^\s#]+(?<!:)$/.test(word) && (own === null || word.endsWith('=')) ? [word] : [];
    const passwords = bare.map((each) => each.slice(each.lastIndexOf(':') + 1)).filter((each) => /\D/.test(each));
    return [...matches.flatMap(matchedParts), ...[...bare, ...passwords].map((value) => ({ key, value }))];
  });
}

/** Finds keys and tokens in any other syntax, such as a list or JSON with comments. */
function generatedParts(text: string): readonly SecretPart[] {
  return text.split(/[^\w+-]+/).flatMap((value) => (generated.test(value) ? [{ key: 'token', value }] : []));
}

function matchedParts([, key = '', double, single, bare = '']: RegExpMatchArray): readonly SecretPart[] {
  const values =
    double === undefined
      ? [single ?? bare, ...(single === undefined ? bare.split(' #', 1) : [])]
      : [double, unescaped(`"${double}"`, JSON.parse)];
  return values.map((value) => ({ key, value }));
}

function unescaped(text: string, decode: (text: string) => string): string {
  try {
    return decode(text);
  } catch {
    return text;
  }
}
