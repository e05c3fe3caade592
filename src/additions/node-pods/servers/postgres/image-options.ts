/**
 * Reads the arguments, variables and files of a `postgres` container as the official image does, into the settings of
 * the server and the initial content of its database.
 */

import { gunzipSync } from 'node:zlib';
import { majorOf } from '../../../../kubernetes/ports/server-catalog.ts';
import { ServerError } from '../errors.ts';

export interface ImageInput {
  /** Such as `postgres:16-alpine`. */
  readonly image: string;
  /** The arguments of the server. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly files: {
    exists(path: string): boolean;
    readFile(path: string): Promise<Uint8Array>;
    readdir(path: string): Promise<readonly string[]>;
  };
  /** Reports something that works here, but puts the data of a real server at risk. */
  readonly warn: (text: string) => void;
}

type DataInput = Pick<ImageInput, 'image' | 'env' | 'warn'> & { readonly files: Pick<ImageInput['files'], 'exists'> };

export interface ServerArguments {
  /** Such as `lock_timeout=1s`. */
  readonly settings: readonly string[];
  readonly port: number;
  /** Undefined for all addresses. */
  readonly host: string | undefined;
}

/** What a new data directory begins with. */
export interface InitialData {
  readonly user: string;
  readonly password: string;
  readonly database: string;
  readonly authMethod: string;
  /** That of the clients on localhost. */
  readonly localAuthMethod: string;
  readonly initdbArgs: readonly string[];
  readonly scripts: readonly { readonly path: string; readonly sql: string }[];
}

const scriptsFolder = '/docker-entrypoint-initdb.d';
export const imageLocale = 'en_US.utf8';
const home = '/var/lib/postgresql';
export const formerData = `${home}/data`;
/** Stands for the image's own VOLUME, which ends with its container. */
export const anonymousVolume = '/var/lib/anonymous-volume';
const shortOptions: Readonly<Record<string, string>> = {
  B: 'shared_buffers',
  N: 'max_connections',
  h: 'listen_addresses',
  p: 'port',
};
export const noReplication = 'replication is not supported, because each pod is a single server';
const refusedSettings: readonly (readonly [RegExp, string])[] = [
  [/^(?:primary_|restore_command|recovery_target|synchronous_standby_names=.)/, noReplication],
  [/^hba_file=/, 'set POSTGRES_HOST_AUTH_METHOD instead'],
  [/^data_directory=/, 'set PGDATA instead'],
  [/^include(?:_dir|_if_exists)?=/, 'put all settings into one file'],
];

/** Returns the folder of the data. Version 18 of the image has moved PGDATA and its VOLUME. */
export function dataPathOf({ image, env, files, warn }: DataInput): string {
  const major = majorOf(image);
  const path = env['PGDATA'] || formerData;
  if (major === null) return path;
  if (major < 18) {
    if (!`${path}/`.startsWith(`${formerData}/`) || files.exists(formerData) || !files.exists(home)) return path;
    warn(`${image} loses its data with its container, even with a volume at ${home}: mount one at ${formerData}`);
    return anonymousVolume;
  }
  const usual = `${home}/${major}/docker`;
  if (env['PGDATA'] && path !== usual) return path;
  if (files.exists(formerData))
    throw new ServerError(`${image} does not use the volume at ${formerData}: mount it at ${home}`);
  return usual;
}

export async function readArguments({ args, env, files }: ImageInput): Promise<ServerArguments> {
  const given = settingsIn(args);
  const file = lastValue(given, 'config_file');
  const ofFile = file === undefined ? settingsOfImage(env) : settingsInFile(await textOf(files, file));
  const settings = [...ofFile, ...given].filter((setting) => !setting.startsWith('config_file='));
  for (const [pattern, remedy] of refusedSettings) {
    const refused = settings.find((setting) => pattern.test(setting));
    if (refused !== undefined) throw new ServerError(`the setting ${refused.split('=')[0]} is refused: ${remedy}`);
  }
  const port = Number(lastValue(settings, 'port') ?? (env['PGPORT'] || 5_432));
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new ServerError('the port must be from 1 to 65535');
  const addresses = (lastValue(settings, 'listen_addresses') ?? 'localhost').split(',');
  const isLocal = addresses.every((address) => /^(?:localhost|127\.0\.0\.1|::1|)$/.test(address.trim()));
  return { settings, port, host: isLocal ? '127.0.0.1' : undefined };
}

export async function readInitialData(input: ImageInput): Promise<InitialData> {
  const { env, files } = input;
  const variable = async (name: string): Promise<string> => {
    const file = env[`${name}_FILE`];
    if (file && env[name]) throw new ServerError(`both ${name} and ${name}_FILE are set: remove one`);
    return file ? (await textOf(files, file)).replace(/\n+$/, '') : (env[name] ?? '');
  };
  const user = (await variable('POSTGRES_USER')) || 'postgres';
  if (user.startsWith('pg_'))
    throw new ServerError(
      `superuser name "${user}" is disallowed; role names cannot begin with "pg_": change POSTGRES_USER`,
    );
  const whole = await variable('POSTGRES_PASSWORD');
  // The entry point passes it in a file, of which `initdb` reads one line.
  const password = whole.replace(/\r*(?:\n.*)?$/s, '');
  const encryption = lastValue((await readArguments(input)).settings, 'password_encryption')?.toLowerCase();
  const given = env['POSTGRES_HOST_AUTH_METHOD'] || (encryption === 'md5' ? 'md5' : 'scram-sha-256');
  const authMethod = checkedMethod('POSTGRES_HOST_AUTH_METHOD', given);
  if (whole === '' && authMethod !== 'trust')
    throw new ServerError(
      'the database is uninitialized and the superuser has no password: set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust',
    );
  const database = (await variable('POSTGRES_DB')) || user;
  const args = initdbArgsIn(await variable('POSTGRES_INITDB_ARGS'));
  const local = lastValue(args, '--auth-host') ?? lastValue(args, '--auth') ?? 'trust';
  const localAuthMethod = checkedMethod('--auth-host in POSTGRES_INITDB_ARGS', local);
  const initdbArgs = withLocaleOf(
    env,
    args.filter((word) => !word.startsWith('--auth')),
  );
  return { user, password, database, authMethod, localAuthMethod, initdbArgs, scripts: await readScripts(input) };
}

function checkedMethod(name: string, method: string): string {
  if (['trust', 'password', 'md5', 'scram-sha-256'].includes(method)) return method;
  throw new ServerError(`${name} must be scram-sha-256, md5, password or trust, not "${method}"`);
}

/** Returns the locale of a category such as `LC_COLLATE`. The image sets LANG. */
function localeOf(env: ImageInput['env'], category: string): string {
  return env['LC_ALL'] || env[category] || (env['LANG'] ?? imageLocale) || 'C';
}

/** Adds what `initdb` takes from the variables of its container, if that is not the default. */
function withLocaleOf(env: ImageInput['env'], args: readonly string[]): readonly string[] {
  if (args.some((word) => /^--(?:no-locale$|locale=)/.test(word))) return args;
  const locales = { '--lc-collate': localeOf(env, 'LC_COLLATE'), '--lc-ctype': localeOf(env, 'LC_CTYPE') };
  const chosen = Object.entries(locales).filter(([, locale]) => !isImageLocale(locale));
  const encoding = isAscii(locales['--lc-ctype']) ? ['--encoding=SQL_ASCII'] : [];
  return [...encoding, ...chosen.map((option) => option.join('=')), ...args];
}

export function isImageLocale(locale: string): boolean {
  return /^en_US\.utf-?8$/i.test(locale);
}

function isAscii(locale: string): boolean {
  return locale === 'C' || locale === 'POSIX';
}

/** Returns what the configuration file of the image says. A `config_file` replaces it. */
function settingsOfImage({ TZ: zone = '' }: ImageInput['env']): readonly string[] {
  return ['listen_addresses=*', ...(/^[a-z][\w/+-]*$/i.test(zone) ? [`timezone=${zone}`] : [])];
}

function settingsIn(args: readonly string[]): readonly string[] {
  const settings: string[] = [];
  for (let rest = [...args], word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, letter = '', attached] = /^-([-cBNhp])(.*)$/s.exec(word) ?? [];
    const value = letter === '' ? '' : attached || (rest.shift() ?? '');
    const setting = letter in shortOptions ? `${shortOptions[letter]}=${value}` : value;
    const [, name, text] = /^([\w.-]+)=(.*)$/s.exec(setting.trimStart()) ?? [];
    if (name === undefined)
      throw new ServerError(`the argument "${word.split('=')[0]}" is not supported: give settings as "-c NAME=VALUE"`);
    settings.push(`${name.replaceAll('-', '_').toLowerCase()}=${text}`);
  }
  return settings;
}

function settingsInFile(text: string): readonly string[] {
  return text.split('\n').flatMap((line, index) => {
    if (/^\s*(?:#|$)/.test(line)) return [];
    const [, name, quoted, bare] =
      /^\s*([\w.]+)[\s=]+(?:'((?:[^'\\]|''|\\.)*)'|([^\s#']+))\s*(?:#.*)?$/s.exec(line) ?? [];
    if (name === undefined) throw new ServerError(`line ${index + 1} of config_file is not "NAME = VALUE"`);
    return `${name.toLowerCase()}=${bare ?? quoted?.replace(/['\\](.)/g, '$1')}`;
  });
}

export function lastValue(settings: readonly string[], name: string): string | undefined {
  return settings.findLast((setting) => setting.startsWith(`${name}=`))?.slice(name.length + 1);
}

/** The other options of `initdb` name files of the machine. */
function initdbArgsIn(text: string): readonly string[] {
  const joined = text
    .replace(/["']/g, '')
    .replace(/(?<=^|\s)-E\s*/, '--encoding=')
    .replace(/\s+(?=[^\s-])/g, '=');
  const args = joined.split(/\s+/).filter((word) => word !== '');
  const refused = args.find(
    (word) => !/^(?:-k|--(?:no-)?(?:data-checksums|locale)|--(?:auth|encoding|locale|lc-|icu-).*)$/.test(word),
  );
  if (refused === undefined) return args;
  throw new ServerError(`POSTGRES_INITDB_ARGS can choose the encoding, the locale and checksums: remove ${refused}`);
}

async function readScripts({ image, env, files }: ImageInput): Promise<InitialData['scripts']> {
  const names = files.exists(scriptsFolder) ? await files.readdir(scriptsFolder) : [];
  // The image's shell sorts them. Alpine has no collations, and glibc's skips punctuation.
  const byBytes = image.includes('alpine') || !isImageLocale(localeOf(env, 'LC_COLLATE'));
  const order = byBytes ? undefined : new Intl.Collator('en-US', { ignorePunctuation: true }).compare;
  const scripts: InitialData['scripts'][number][] = [];
  for (const name of names
    .filter((each) => !each.startsWith('.'))
    .sort()
    .sort(order)) {
    const path = `${scriptsFolder}/${name}`;
    if (/\.(?:sh|sql\.xz|sql\.zst)$/.test(name))
      throw new ServerError(`${path} cannot be run: put its statements into a file that ends with .sql or .sql.gz`);
    if (/\.sql(?:\.gz)?$/.test(name)) scripts.push({ path, sql: await textOf(files, path) });
  }
  return scripts;
}

async function textOf(files: ImageInput['files'], path: string): Promise<string> {
  try {
    const bytes = await files.readFile(path);
    return new TextDecoder().decode(path.endsWith('.gz') ? gunzipSync(bytes) : bytes);
  } catch (error) {
    throw new ServerError(`cannot read ${path}: ${(error as Error).message}`);
  }
}
