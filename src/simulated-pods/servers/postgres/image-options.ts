/** Reads the arguments, variables and files of a container as the official image does. */

import { gunzipSync } from 'node:zlib';
import { ServerError } from '../errors.ts';
import { majorOf } from '../version.ts';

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
  readonly initdbArgs: readonly string[];
  readonly scripts: readonly { readonly path: string; readonly sql: string }[];
}

const scriptsFolder = '/docker-entrypoint-initdb.d';
const home = '/var/lib/postgresql';
const formerData = `${home}/data`;
/** Stands for the image's own VOLUME, which ends with its container. */
const anonymousVolume = '/var/lib/anonymous-volume';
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
export function dataPathOf({ image, env, files, warn }: ImageInput): string {
  const major = majorOf(image);
  const path = env['PGDATA'] || formerData;
  if (major === null) return path;
  if (major < 18) {
    if (!`${path}/`.startsWith(`${formerData}/`) || files.exists(formerData) || !files.exists(home)) return path;
    warn(`${image} loses its data with its container, even with a volume at ${home}: mount one at ${formerData}`);
    return anonymousVolume;
  }
  if (env['PGDATA']) return path;
  if (files.exists(formerData))
    throw new ServerError(`${image} does not use the volume at ${formerData}: mount it at ${home}`);
  return `${home}/${major}/docker`;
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

export async function readInitialData({ env, files }: ImageInput): Promise<InitialData> {
  const variable = async (name: string): Promise<string> => {
    const file = env[`${name}_FILE`];
    if (file && env[name]) throw new ServerError(`both ${name} and ${name}_FILE are set: remove one`);
    return file ? (await textOf(files, file)).replace(/\n+$/, '') : (env[name] ?? '');
  };
  const user = (await variable('POSTGRES_USER')) || 'postgres';
  const password = await variable('POSTGRES_PASSWORD');
  const authMethod = env['POSTGRES_HOST_AUTH_METHOD'] || 'scram-sha-256';
  if (!['trust', 'password', 'md5', 'scram-sha-256'].includes(authMethod))
    throw new ServerError(
      `POSTGRES_HOST_AUTH_METHOD must be scram-sha-256, md5, password or trust, not "${authMethod}"`,
    );
  if (password === '' && authMethod !== 'trust')
    throw new ServerError(
      'the database is uninitialized and the superuser has no password: set POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust',
    );
  const database = (await variable('POSTGRES_DB')) || user;
  const initdbArgs = initdbArgsIn(await variable('POSTGRES_INITDB_ARGS'));
  return { user, password, database, authMethod, initdbArgs, scripts: await readScripts(files) };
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

/** The other options of `initdb` name files of the machine. Those for authentication only concern local clients. */
function initdbArgsIn(text: string): readonly string[] {
  const joined = text
    .replace(/["']/g, '')
    .replace(/(?<=^|\s)-E\s*/, '--encoding=')
    .replace(/\s+(?=[^\s-])/g, '=');
  const args = joined.split(/\s+/).filter((word) => word !== '' && !word.startsWith('--auth'));
  const refused = args.find(
    (word) => !/^(?:-k|--(?:no-)?(?:data-checksums|locale)|--(?:encoding|locale|lc-|icu-).*)$/.test(word),
  );
  if (refused === undefined) return args;
  throw new ServerError(`POSTGRES_INITDB_ARGS can choose the encoding, the locale and checksums: remove ${refused}`);
}

async function readScripts(files: ImageInput['files']): Promise<InitialData['scripts']> {
  const names = files.exists(scriptsFolder) ? await files.readdir(scriptsFolder) : [];
  const scripts: InitialData['scripts'][number][] = [];
  for (const name of names.filter((each) => !each.startsWith('.')).sort()) {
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
