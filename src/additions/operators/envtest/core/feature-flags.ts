/**
 * Reads `--emulated-version`, `--feature-gates` and `--runtime-config` as kube-apiserver does. The API server checks
 * the names and the version.
 */
import { binaryVersionFlag } from './flag-tables.ts';
import { type FlagValues, lastOf, listOf, parseBoolean } from './read-flags.ts';

export interface FeatureFlags {
  readonly emulatedVersion?: string;
  readonly binaryVersion?: string;
  readonly featureGates: Readonly<Record<string, boolean>>;
  readonly runtimeConfig: Readonly<Record<string, boolean>>;
  readonly refusesPrivileged: boolean;
}

type Switches = Record<string, boolean>;

/** The component to which versions and gates belong if they name none. */
const component = 'kube';

/** Returns the settings, or a string that says what is wrong. */
export function readFeatureFlags(values: FlagValues): FeatureFlags | string {
  const versions = listOf(values, 'emulated-version').map((text) => splitComponent(text, '='));
  const gates = listOf(values, 'feature-gates').map((text) => splitComponent(text, ':'));
  const foreign = [...versions, ...gates].find(([owner]) => owner !== component);
  if (foreign !== undefined) return `component not registered: ${foreign[0]}`;
  if (versions.length > 1) return `duplicate version flag, ${versions.map((pair) => pair.join('=')).join(' and ')}`;
  const featureGates = readGates(gates.map(([, text]) => text));
  if (typeof featureGates === 'string') return featureGates;
  const runtimeConfig = readRuntimeConfig(listOf(values, 'runtime-config'));
  if (typeof runtimeConfig === 'string') return runtimeConfig;
  const emulatedVersion = versions[0]?.[1].replace(/^v/, '');
  const binaryVersion = lastOf(values, binaryVersionFlag);
  return {
    ...(binaryVersion === undefined ? {} : { binaryVersion }),
    ...(emulatedVersion === undefined ? {} : { emulatedVersion }),
    featureGates,
    runtimeConfig,
    refusesPrivileged: lastOf(values, 'allow-privileged') !== 'true',
  };
}

function splitComponent(text: string, separator: string): readonly [owner: string, rest: string] {
  const at = text.indexOf(separator);
  return at === -1 ? [component, text.trim()] : [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}

function readGates(pairs: readonly string[]): Switches | string {
  const gates = new Map<string, boolean>();
  for (const pair of pairs) {
    const [name, text] = splitPair(pair);
    if (text === undefined) return `missing bool value for ${name}`;
    const isOn = parseBoolean(text);
    if (isOn === null) return `invalid value of ${name}=${text}, err: ${notBoolean(text)}`;
    gates.set(name, isOn);
  }
  return Object.fromEntries(gates);
}

/** A key without a value turns its API on. */
function readRuntimeConfig(pairs: readonly string[]): Switches | string {
  const config = new Map<string, boolean>();
  for (const pair of pairs) {
    const [key, text = ''] = splitPair(pair);
    const isOn = text === '' || parseBoolean(text);
    if (isOn === null) return `invalid value of ${key}: ${text}, err: ${notBoolean(text)}`;
    config.set(key, isOn);
  }
  return Object.fromEntries(config);
}

function splitPair(pair: string): readonly [key: string, value?: string] {
  const at = pair.indexOf('=');
  return at === -1 ? [pair.trim()] : [pair.slice(0, at).trim(), pair.slice(at + 1).trim()];
}

function notBoolean(text: string): string {
  return `strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`;
}
