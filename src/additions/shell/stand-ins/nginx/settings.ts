/**
 * Interprets the configuration of nginx: servers with their locations. Models the nginx modules core, http_core, index,
 * rewrite, proxy, headers.
 */
import { ConfigurationError, type Directive } from './syntax.ts';

interface Listen {
  /** The first argument of the directive. */
  readonly target: string;
  readonly port: number;
  readonly isSecure: boolean;
  readonly isDefault: boolean;
}

interface AddedHeader {
  readonly name: string;
  readonly value: string;
  /** Add the header to errors, too. */
  readonly isAlways: boolean;
}

/** The settings for a request. Locations inherit settings that they do not have themselves. */
export interface Scope {
  readonly root: string;
  readonly alias: string | null;
  readonly index: readonly string[];
  readonly tryFiles: readonly string[] | null;
  readonly lists: boolean;
  readonly defaultType: string;
  readonly isLogged: boolean;
  readonly headers: readonly AddedHeader[];
  readonly errorPages: ReadonlyMap<number, string>;
  readonly proxyHeaders: readonly (readonly [name: string, value: string])[];
  readonly proxyPass: string | null;
  /** The status, and a string or a URL. */
  readonly fixedResponse: readonly [status: number, text: string] | null;
  readonly rewrites: readonly Rewrite[];
}

export interface Rewrite {
  readonly pattern: RegExp;
  readonly replacement: string;
  readonly flag: string;
}

export interface Location {
  readonly type: '=' | '^~' | '~' | 'prefix';
  readonly path: string;
  readonly pattern: RegExp | null;
  readonly scope: Scope;
}

export interface Server {
  readonly listens: readonly Listen[];
  readonly names: readonly string[];
  readonly certificate: string;
  readonly key: string;
  readonly scope: Scope;
  readonly locations: readonly Location[];
}

export interface Settings {
  readonly servers: readonly Server[];
  /** Addresses by the name of the group. */
  readonly upstreams: ReadonlyMap<string, readonly string[]>;
  /** Directives without an effect, for the log. */
  readonly unknown: readonly string[];
}

const firstScope: Scope = {
  root: '/etc/nginx/html',
  alias: null,
  index: ['index.html'],
  tryFiles: null,
  lists: false,
  defaultType: 'text/plain',
  isLogged: true,
  headers: [],
  errorPages: new Map(),
  proxyHeaders: [],
  proxyPass: null,
  fixedResponse: null,
  rewrites: [],
};

/** Directives that do not affect what is served. */
const withoutEffect =
  /^(user|worker_\w+|pid|error_log|events|use|multi_accept|include|types|types_hash_\w+|sendfile\w*|tcp_\w+|keepalive_\w+|gzip\w*|server_tokens|log_format|client_\w+|send_timeout|large_client_header_buffers|reset_timedout_connection|charset|proxy_(http_version|buffer\w*|\w+_timeout|redirect|cache_bypass|busy_buffers_size|request_buffering)|resolver\w*|ssl_(protocols|ciphers|prefer_server_ciphers|session_\w+)|server_name_in_redirect|port_in_redirect|absolute_redirect|http2|daemon|master_process|etag|expires|open_file_cache\w*|server_names_hash_\w+|log_not_found|working_directory|thread_pool|env|pcre_jit)$/;

/** Interprets all directives. Throws ConfigurationError for an invalid one. */
export function settingsOf(directives: readonly Directive[]): Settings {
  const unknown: string[] = [];
  const upstreams = new Map<string, readonly string[]>();
  const servers: Server[] = [];
  const note = ({ name, sourceLine }: Directive): void => {
    if (!withoutEffect.test(name)) unknown.push(`"${name}" in ${sourceLine}`);
  };
  for (const directive of directives) {
    if (directive.name !== 'http') {
      note(directive);
      continue;
    }
    const inner = directive.block ?? [];
    const scope = scopeOf(firstScope, inner, (each) => {
      if (each.name === 'upstream') upstreams.set(each.args[0] ?? '', addressesOf(each));
      else if (each.name !== 'server') note(each);
    });
    for (const each of inner) if (each.name === 'server') servers.push(serverOf(each, scope, note));
  }
  return { servers, upstreams, unknown };
}

function addressesOf({ block, sourceLine }: Directive): readonly string[] {
  const addresses = (block ?? []).flatMap(({ name, args }) =>
    name === 'server' && args[0] !== undefined ? [args[0]] : [],
  );
  if (addresses.length === 0) throw new ConfigurationError(`no servers are inside upstream in ${sourceLine}`);
  return addresses;
}

function serverOf({ block }: Directive, outer: Scope, note: (directive: Directive) => void): Server {
  const listens: Listen[] = [];
  const names: string[] = [];
  const locations: Location[] = [];
  let certificate = '';
  let key = '';
  const inner: Directive[] = [];
  const scope = scopeOf(outer, block ?? [], (directive) => {
    const [first = ''] = directive.args;
    if (directive.name === 'listen') listens.push(...listenOf(directive));
    else if (directive.name === 'server_name') names.push(...directive.args);
    else if (directive.name === 'ssl_certificate') certificate = first;
    else if (directive.name === 'ssl_certificate_key') key = first;
    else if (directive.name === 'location') inner.push(directive);
    else note(directive);
  });
  for (const directive of inner) locations.push(...locationsOf(directive, scope, note));
  const usual: Listen = { target: '80', port: 80, isSecure: false, isDefault: false };
  return { listens: listens.length === 0 ? [usual] : listens, names, certificate, key, scope, locations };
}

/**
 * Parses `80`, `127.0.0.1:80`, `[::]:80`, `*:80`. The address is always that of the pod, so a second address with the
 * same port adds nothing.
 */
function listenOf({ args, sourceLine }: Directive): readonly Listen[] {
  const [target = '', ...more] = args;
  if (target.startsWith('unix:'))
    throw new ConfigurationError(`there are no sockets in files: "listen ${target}" in ${sourceLine}`);
  const digits = /^\d+$/.test(target) ? target : (/:(\d+)$/.exec(target)?.[1] ?? '80');
  const port = Number(digits);
  if (port < 1 || port > 65_535)
    throw new ConfigurationError(`invalid port in "${target}" of the "listen" directive in ${sourceLine}`);
  return [{ target, port, isSecure: more.includes('ssl'), isDefault: more.includes('default_server') }];
}

function locationsOf(directive: Directive, outer: Scope, note: (directive: Directive) => void): readonly Location[] {
  const { args, block, sourceLine } = directive;
  const [first = '', second] = args;
  const [modifier, path] = second === undefined ? ['', first] : [first, second];
  if (!['', '=', '^~', '~', '~*'].includes(modifier))
    throw new ConfigurationError(`invalid location modifier "${modifier}" in ${sourceLine}`);
  const inner: Directive[] = [];
  // Settings that replace the files of a location are not inherited.
  const own = { ...outer, proxyPass: null, fixedResponse: null, alias: null, tryFiles: null, rewrites: [] };
  const scope = scopeOf(own, block ?? [], (each) => (each.name === 'location' ? inner.push(each) : note(each)));
  const isPattern = modifier.startsWith('~');
  const type = isPattern ? '~' : modifier === '' ? 'prefix' : (modifier as '=' | '^~');
  const pattern = isPattern ? patternOf(path, modifier === '~*' ? 'i' : '', sourceLine) : null;
  return [{ type, path, pattern, scope }, ...inner.flatMap((each) => locationsOf(each, scope, note))];
}

function patternOf(text: string, flags: string, sourceLine: string): RegExp {
  try {
    return new RegExp(text, flags);
  } catch (error) {
    throw new ConfigurationError(`${(error as Error).message} in ${sourceLine}`, { cause: error });
  }
}

type Mutable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

/**
 * Reads the directives that are valid on every level, and passes the others to `other`. Headers are only inherited if
 * the level has none itself.
 */
function scopeOf(outer: Scope, directives: readonly Directive[], other: (directive: Directive) => void): Scope {
  const scope: Mutable<Scope> = { ...outer };
  const headers: AddedHeader[] = [];
  const proxyHeaders: [string, string][] = [];
  const rewrites: Rewrite[] = [];
  const readers: Readonly<Record<string, (args: readonly string[], sourceLine: string) => void>> = {
    root: ([path = '']) => (scope.root = path),
    alias: ([path = '']) => (scope.alias = path),
    index: (names) => (scope.index = names),
    try_files: (names) => (scope.tryFiles = names),
    autoindex: ([value]) => (scope.lists = value === 'on'),
    default_type: ([type = '']) => (scope.defaultType = type),
    access_log: ([value]) => (scope.isLogged = value !== 'off'),
    add_header: ([name = '', value = '', always]) => headers.push({ name, value, isAlways: always === 'always' }),
    proxy_set_header: ([name = '', value = '']) => proxyHeaders.push([name, value]),
    proxy_pass: ([target = '']) => (scope.proxyPass = target),
    error_page: (args) => {
      const page = args.at(-1) ?? '';
      const codes = args.slice(0, -1).filter((each) => /^\d+$/.test(each));
      scope.errorPages = new Map([...scope.errorPages, ...codes.map((code) => [Number(code), page] as const)]);
    },
    return: ([first = '', second], sourceLine) => {
      if (scope.fixedResponse !== null) return;
      const isStatus = /^\d{3}$/.test(first);
      if (!isStatus && !/^(https?:|\$scheme)/.test(first))
        throw new ConfigurationError(`invalid return code "${first}" in ${sourceLine}`);
      scope.fixedResponse = isStatus ? [Number(first), second ?? ''] : [302, first];
    },
    rewrite: ([pattern = '', replacement = '', flag = ''], sourceLine) =>
      rewrites.push({ pattern: patternOf(pattern, '', sourceLine), replacement, flag }),
  };
  for (const directive of directives) {
    const read = Object.hasOwn(readers, directive.name) ? readers[directive.name] : undefined;
    if (read === undefined) other(directive);
    else read(directive.args, directive.sourceLine);
  }
  if (headers.length > 0) scope.headers = headers;
  if (proxyHeaders.length > 0) scope.proxyHeaders = proxyHeaders;
  if (rewrites.length > 0) scope.rewrites = rewrites;
  return scope;
}

/** Finds the server for a host name among the servers of one port. */
export function findServer(servers: readonly Server[], host: string, port: number): Server | undefined {
  const name = host.replace(/:\d+$/, '').toLowerCase();
  const matches = (wanted: string): boolean => {
    if (wanted.startsWith('~')) return new RegExp(wanted.slice(1), 'i').test(name);
    if (wanted.startsWith('*.')) return name.endsWith(wanted.slice(1));
    if (wanted.startsWith('.')) return name === wanted.slice(1) || name.endsWith(wanted);
    return wanted.endsWith('.*') ? name.startsWith(wanted.slice(0, -1)) : wanted === name;
  };
  const exact = servers.find(({ names }) => names.includes(name));
  const isDefault = ({ listens }: Server): boolean =>
    listens.some((listen) => listen.port === port && listen.isDefault);
  return exact ?? servers.find(({ names }) => names.some(matches)) ?? servers.find(isDefault) ?? servers[0];
}

/**
 * Finds the location for a path. The order is: an exact match, the longest prefix if it has `^~`, the first matching
 * pattern, the longest prefix.
 */
export function findLocation(locations: readonly Location[], path: string): Location | undefined {
  const exact = locations.find((location) => location.type === '=' && location.path === path);
  if (exact !== undefined) return exact;
  const prefixes = locations.filter(
    (location) => (location.type === 'prefix' || location.type === '^~') && path.startsWith(location.path),
  );
  const longest = prefixes.toSorted((left, right) => right.path.length - left.path.length)[0];
  if (longest?.type === '^~') return longest;
  return locations.find(({ pattern }) => pattern?.test(path) === true) ?? longest;
}
