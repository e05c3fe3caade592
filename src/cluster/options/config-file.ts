/** Reads a config file: the options of a cluster as YAML or JSON. */
import { argumentProblem, type Schema } from '../../base/argument-checks.ts';
import { isJsonObject } from '../../kubernetes/api/json/json.ts';
import { forPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import type { SourceNode } from '../../kubernetes/api/yaml/source-tree.ts';
import { checkOptions } from './check-options.ts';
import { checkScheduler } from './check-scheduler.ts';
import { configShape } from './config-schema.ts';
import { type Environment, needed, type OperatingSystem } from './environment.ts';
import { isFile } from './manifest.ts';
import { type ClusterOptions, ClusterOptionsError } from './options.ts';
import { documentCharactersMax, keysNamedIn, SingleDocument } from './yaml-file.ts';

type Values = Readonly<Record<string, unknown>>;

interface ConfigFile {
  readonly path: string;
  readonly os: OperatingSystem;
}

/** Matches the options whose values are paths, and those that can also name a package. */
const pathOptions =
  /^(dataDirectory|stages|apply(\.\d+)?|shareWithPods\.\d+|images\..+|cni\.\w+|apiServer\.(certificateFolder|audit\.file))$/;
const moduleOptions = /^scheduler\.modules\.\d+$/;

/** Takes the options in the file, and returns them combined with the other options of the start. */
type Complete = (written: ClusterOptions) => ClusterOptions | Promise<ClusterOptions>;

/**
 * Resolves with the options in a file, with absolute paths. Rejects with ClusterOptionsError if they are invalid
 * together with those that `complete` adds. If the file is to blame, the message begins with its path and the line.
 */
export async function readConfig(
  location: string | URL,
  environment: Environment,
  complete: Complete,
): Promise<ClusterOptions> {
  const os = needed(environment.os, 'config');
  const path = os.pathOf(location);
  const document = parse(await readText(path, 'cannot read the config file', os), path);
  const values = normalize(forPrograms(document.value ?? {}), configShape.schema ?? {}, document.root, '', {
    path,
    os,
  }) as Values;
  const written = without(values, (name) => name === '$schema' || (values[name] === null && isOption(name)));
  const where = (subject: string): string => `${path}:${document.lineOf(subject)}`;
  if (isFile(written['stages']))
    written['stages'] = await readText(written['stages'], `${where('stages')}: cannot read the stages file`, os);
  const check = async (some: Values): Promise<string | null> =>
    argumentProblem('', configShape, some) ?? problemOf(await complete(some), environment);
  const problem = await check(written);
  if (problem === null) return written;
  const named = keysNamedIn(problem);
  // Checks that compare options do not say which one is wrong. It is one without which the problem disappears.
  for (const name of [...named.slice(0, 1), ...Object.keys(written)]) {
    if ((await check(without(written, (each) => each === name))) === problem) continue;
    throw new ClusterOptionsError(`${where(name === named[0] ? problem : name)}: ${problem}`);
  }
  throw new ClusterOptionsError(problem);
}

function readText(path: string | URL, failure: string, os: OperatingSystem): Promise<string> {
  return os.readTextFile(path, documentCharactersMax).catch(({ message }: Error) => {
    throw new ClusterOptionsError(`${failure}: ${message}`);
  });
}

function parse(text: string, path: string): SingleDocument {
  const refusal = (problem: string): Error => new ClusterOptionsError(`${path}: ${problem}`);
  const document = new SingleDocument(text, refusal);
  const { value } = document;
  const expected = 'expected options such as `masters: 3`';
  if (value === undefined) throw refusal(`the file is empty; ${expected}`);
  if (!isJsonObject(value)) throw refusal(`the file is ${Array.isArray(value) ? 'a list' : 'plain text'}; ${expected}`);
  if ('apiVersion' in value && 'kind' in value)
    throw refusal(`this is a ${value['kind']} of ${value['apiVersion']}; ${expected}, with manifests under \`apply\``);
  return document.assertUnambiguous('list manifests under `apply`');
}

/**
 * Returns a value as a program would write it. YAML reads `cpu: 4` and `emulatedVersion: 1.30` as numbers, where the
 * options are strings, and paths are relative to the file. `at` is the dotted name of the value.
 */
function normalize(
  value: unknown,
  schema: Schema,
  sourceNode: SourceNode | undefined,
  at: string,
  file: ConfigFile,
): unknown {
  if (typeof value === 'number' && schema.type === 'string')
    return normalize(sourceNode?.source ?? String(value), schema, sourceNode, at, file);
  if (typeof value === 'string') return withAbsolutePath(value, at, file);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]) => {
    const innerSchema = schema.items ?? schema.properties?.[key] ?? (schema.additionalProperties || {});
    const innerAt = at === '' ? key : `${at}.${key}`;
    return [key, normalize(inner, innerSchema, sourceNode?.children.get(key), innerAt, file)] as const;
  });
  return Array.isArray(value) ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

function withAbsolutePath(value: string, at: string, { path, os }: ConfigFile): string {
  const isModule = moduleOptions.test(at);
  if (!(isModule || pathOptions.test(at)) || value === '' || value.includes('\n') || value.startsWith('data:'))
    return value;
  const absolute = os.pathOf(value, os.joinPath(path, '..'));
  return isModule && !value.startsWith('.') && os.fileType(absolute) !== 'file' ? value : absolute;
}

function without(values: Values, isLeftOut: (name: string) => boolean): Record<string, unknown> {
  return Object.fromEntries(Object.entries(values).filter(([name]) => !isLeftOut(name)));
}

function isOption(name: string): boolean {
  return Object.hasOwn(configShape.schema?.properties ?? {}, name);
}

async function problemOf(options: ClusterOptions, environment: Environment): Promise<string | null> {
  try {
    const { scheduler } = checkOptions(options, environment.os);
    if (scheduler !== null && options.scheduler !== undefined) await checkScheduler(scheduler, environment);
    return null;
  } catch (error) {
    if (error instanceof ClusterOptionsError) return error.message;
    throw error;
  }
}
