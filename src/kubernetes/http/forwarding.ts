/**
 * The headers of the proxy subresources: which headers of a request are sent to the port of the pod, and which headers
 * of the response are returned. Omits headers that concern a single connection (hop by hop), and the client's
 * credentials for the API. Models apimachinery pkg/util/proxy/upgradeaware.go, transport.go and
 * pkg/util/net/port_split.go.
 */

/** `[SCHEME:]NAME[:PORT]`, the form in which the path of a proxy names a pod, a Service or a node. */
export interface ForwardName {
  readonly scheme: 'http' | 'https';
  readonly name: string;
  /** A number or a name. Empty: the first port. */
  readonly port: string;
}

/** The parts of a target such as `/api/v1/namespaces/d/pods/web:80/proxy/a/b?c=d`, without decoding. */
export interface ForwardTarget {
  /** `/api/v1/namespaces/d/pods/web:80/proxy` */
  readonly prefix: string;
  /** `/a/b`; empty if nothing follows the prefix. */
  readonly path: string;
  /** `?c=d`, or empty. */
  readonly query: string;
}

type Headers = Readonly<Record<string, string>>;

/** The request that is sent to a port after the connection has been opened. */
export interface ForwardHandshake {
  readonly to: 'port';
  readonly isSecure: boolean;
  readonly target: string;
  /** The path of the proxy. The client sees the pages of the port below this path. */
  readonly prefix: string;
  readonly headers: Headers;
}

const forwarded = /^(\/api\/v1\/namespaces\/[^/?]+\/(?:pods|services)\/[^/?]+\/proxy)(\/[^?]*)?(\?.*)?$/s;
/** The headers of RFC 9110 section 7.6.1, and others that concern one connection. */
const hopByHop: ReadonlySet<string> = new Set([
  'connection',
  'http2-settings',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);
/** `Expect: 100-continue` is answered before the request is forwarded. */
const expectation = 'expect';

/** Returns null if the target is not forwarded to a pod. */
export function forwardTargetOf(target: string): ForwardTarget | null {
  const parts = target.includes('/proxy') ? forwarded.exec(target) : null;
  if (parts === null) return null;
  const [, prefix = '', path = '', query = ''] = parts;
  return { prefix, path, query };
}

/** Returns null for a malformed name. */
export function parseForwardName(text: string): ForwardName | null {
  const parts = text.split(':');
  const [scheme = '', name = '', port = ''] = parts.length === 3 ? parts : ['', ...parts];
  if (parts.length > 3 || name === '' || !['', 'http', 'https'].includes(scheme)) return null;
  return { scheme: scheme === 'https' ? 'https' : 'http', name, port };
}

/**
 * Returns the request for the port. `name` comes from the path, such as `https:web:8443`. `headers` are those of the
 * client.
 */
export function forwardHandshake(name: string, target: ForwardTarget, headers: Headers): ForwardHandshake {
  const { prefix, path, query } = target;
  return {
    to: 'port',
    isSecure: parseForwardName(name)?.scheme === 'https',
    target: `${path === '' ? '/' : path}${query}`,
    prefix,
    headers: forwardedHeaders(headers, target, headers['host'] ?? ''),
  };
}

/** Returns the headers for the pod. `host` is the host that the client has used. */
export function forwardedHeaders(headers: Headers, target: ForwardTarget, host: string): Headers {
  const passed = Object.entries(headers).filter(
    ([name]) =>
      !isHopByHop(name, headers['connection']) &&
      name !== expectation &&
      name !== 'authorization' &&
      !name.startsWith('impersonate-'),
  );
  return {
    ...Object.fromEntries(passed),
    host,
    'x-forwarded-host': host,
    'x-forwarded-proto': 'https',
    'x-forwarded-uri': target.prefix + target.path,
  };
}

/**
 * Returns the headers for the client. `rawHeaders` contains names and values alternately. A redirect within the pod is
 * changed, so that it stays within the proxy.
 */
export function returnedHeaders(rawHeaders: readonly string[], prefix: string, host: string): Record<string, string[]> {
  const headers = endToEndHeaders(rawHeaders);
  const locations = headers['location']?.map((location) => locationOf(location, prefix, host));
  return locations === undefined ? headers : { ...headers, location: locations };
}

/**
 * Returns the headers without those that concern one connection. The names are in lower case. `rawHeaders` contains
 * names and values alternately.
 */
export function endToEndHeaders(rawHeaders: readonly string[]): Record<string, string[]> {
  const headers = collect(rawHeaders, (name) => name.toLowerCase());
  const connection = headers.get('connection')?.join();
  return Object.fromEntries([...headers].filter(([name]) => !isHopByHop(name, connection)));
}

/**
 * Returns all headers of a response with status 101 for the client, with unchanged names. `rawHeaders` contains names
 * and values alternately.
 */
export function switchedHeaders(rawHeaders: readonly string[]): Record<string, string[]> {
  return Object.fromEntries(collect(rawHeaders, (name) => name));
}

/** Returns the headers as a map. A pod may send a header named `constructor`, which exists in every plain object. */
function collect(rawHeaders: readonly string[], nameOf: (name: string) => string): Map<string, string[]> {
  const headers = new Map<string, string[]>();
  for (let at = 0; at + 1 < rawHeaders.length; at += 2) {
    const name = nameOf(rawHeaders[at] as string);
    const value = rawHeaders[at + 1] as string;
    const values = headers.get(name);
    if (values === undefined) headers.set(name, [value]);
    else values.push(value);
  }
  return headers;
}

function isHopByHop(name: string, connection: string | undefined): boolean {
  if (hopByHop.has(name)) return true;
  return (
    connection !== undefined &&
    connection
      .toLowerCase()
      .split(/\s*,\s*/)
      .includes(name)
  );
}

export function locationOf(location: string, prefix: string, host: string): string {
  const [, named = '', path = ''] = /^(?:(?:https?:)?\/\/([^/?#]*))?(.*)$/s.exec(location) ?? [];
  const isElsewhere = named !== '' && named !== host;
  if (isElsewhere || !path.startsWith('/')) return location;
  return path.startsWith(`${prefix}/`) ? path : prefix + path;
}
