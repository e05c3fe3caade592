/**
 * Reads a connection string of PostgreSQL, in the form `host=db port=5432` or as a URL.
 * Models conninfo_parse and conninfo_uri_parse_options of libpq.
 */

export type ConnectionOptions = Readonly<Record<string, string>>;

type Entry = readonly [keyword: string, value: string];

const keywords = new Set(
  `service user password passfile channel_binding connect_timeout dbname host hostaddr port client_encoding options
  application_name fallback_application_name keepalives keepalives_idle keepalives_interval keepalives_count
  tcp_user_timeout sslmode requiressl sslnegotiation sslcompression sslcert sslkey sslcertmode sslpassword sslrootcert
  sslcrl sslcrldir sslsni sslkeylogfile requirepeer require_auth min_protocol_version max_protocol_version
  ssl_min_protocol_version ssl_max_protocol_version gssencmode krbsrvname gsslib gssdelegation replication
  target_session_attrs load_balance_hosts scram_client_key scram_server_key oauth_issuer oauth_client_id
  oauth_client_secret oauth_scope`.split(/\s+/),
);
const urlForm = /^postgres(?:ql)?:\/\/(?:([^@/:]*)(?::[^@/]*)?@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s;

/** Any other string is the name of a database. Throws an error with the message of libpq. */
export function readConnectionString(text: string): ConnectionOptions {
  const url = urlForm.exec(text);
  if (url !== null) return Object.fromEntries(entriesOfUrl(url));
  return text.includes('=') ? Object.fromEntries(entriesOfPairs(text)) : { dbname: text };
}

function* entriesOfPairs(text: string): Generator<Entry> {
  const pair = /([^=\s]*)\s*(?:(=)\s*(?:'((?:[^'\\]|\\.)*)(')?|((?:[^\s\\]|\\.?)*)))?\s*/sy;
  for (const whole = text.trimStart(); pair.lastIndex < whole.length;) {
    const [, keyword = '', equals, quoted, end, bare = ''] = pair.exec(whole) ?? [];
    if (equals === undefined) throw new Error(`missing "=" after "${keyword}" in connection info string`);
    if (quoted !== undefined && end === undefined)
      throw new Error('unterminated quoted string in connection info string');
    if (!keywords.has(keyword)) throw new Error(`invalid connection option "${keyword}"`);
    yield [keyword, (quoted ?? bare).replace(/\\(.?)/gs, '$1')];
  }
}

function entriesOfUrl([, user = '', authority = '', dbname = '', query = '']: RegExpExecArray): readonly Entry[] {
  const places = authority.split(',').map((place) => {
    const [, bracketed, plain, port = ''] = /^(?:\[([^\]]+)\]|(?!\[)([^:]*))(?::(.*))?$/s.exec(place) ?? [];
    const host = bracketed ?? plain;
    if (host === undefined) throw new Error(`invalid IPv6 host address in URI: "${place}"`);
    return { host, port };
  });
  const host = places.map((each) => each.host).join(',');
  const port = places.map((each) => each.port).join(',');
  const given = Object.entries({ user, host, port, dbname }).filter(([, value]) => value !== '');
  const parameters = query === '' ? [] : query.replace(/&$/, '').split('&').map(parameterOf);
  return [...given.map(([keyword, value]): Entry => [keyword, decoded(value)]), ...parameters];
}

function parameterOf(text: string): Entry {
  const [keyword = '', value, extra] = text.split('=').map(decoded);
  if (value === undefined || extra !== undefined) {
    const problem = value === undefined ? 'missing' : 'extra';
    throw new Error(`${problem} key/value separator "=" in URI query parameter: "${keyword}"`);
  }
  if (keyword === 'ssl' && value === 'true') return ['sslmode', 'require'];
  if (!keywords.has(keyword)) throw new Error(`invalid URI query parameter: "${keyword}"`);
  return [keyword, value];
}

function decoded(text: string): string {
  if (/%(?![\da-f]{2})|%00/i.test(text)) throw new Error(`invalid percent-encoded token: "${text}"`);
  return text.replace(/(?:%..)+/g, (bytes) => Buffer.from(bytes.replaceAll('%', ''), 'hex').toString());
}
