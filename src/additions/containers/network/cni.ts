/**
 * Parses the configuration of a user's Container Network Interface (CNI) network, and the input and output of its
 * plugins. It does no I/O: `../linux/cni-networks.ts` calls the plugins for Linux containers. Models the specification
 * of CNI 1.0, and how containerd chooses a configuration and calls its plugins.
 */
import type { PortMapping } from '../../../kubernetes/ports/programs-port.ts';

type Json = Readonly<Record<string, unknown>>;

export interface CniPlugin extends Json {
  /** The name of its program. */
  readonly type: string;
}

export interface CniNetwork {
  readonly name: string;
  readonly cniVersion: string;
  readonly plugins: readonly CniPlugin[];
}

/** The version of configurations that name none. */
const oldestVersion = '0.1.0';

/** Returns the name of the configuration that is used: the first one by name. Undefined if there is none. */
export function chooseConfiguration(names: readonly string[]): string | undefined {
  return names.filter((name) => /\.(conf|conflist|json)$/.test(name)).toSorted()[0];
}

/** Parses a configuration. Throws an error with a message for users. `path` is only for this message. */
export function parseNetwork(text: string, path: string): CniNetwork {
  const json = parse(text);
  if (json === null) throw new Error(`the CNI configuration ${path} is no JSON object`);
  const { name, cniVersion = oldestVersion, plugins = [json] } = json;
  if (typeof name !== 'string' || name === '') throw new Error(`the CNI configuration ${path} has no name`);
  const isList = Array.isArray(plugins) && plugins.length > 0 && plugins.every(isPlugin);
  if (!isList) throw new Error(`the CNI configuration ${path} must have plugins, each with a type`);
  return { name, cniVersion: String(cniVersion), plugins };
}

function isPlugin(value: unknown): value is CniPlugin {
  const { type } = (value ?? {}) as Json;
  return typeof type === 'string' && /^[\w.-]+$/.test(type);
}

/** Returns the input of a plugin. `previous` is the result of the plugin before it, or null. */
export function pluginInput(
  { name, cniVersion }: CniNetwork,
  plugin: CniPlugin,
  previous: object | null,
  mappings: readonly PortMapping[],
): string {
  const { capabilities, ...rest } = plugin;
  const takesPorts = (capabilities as Json | undefined)?.['portMappings'] === true && mappings.length > 0;
  const portMappings = mappings.map(({ protocol, hostIp, hostPort, containerPort }) => ({
    hostPort,
    containerPort,
    protocol,
    ...(hostIp === '' ? {} : { hostIP: hostIp }),
  }));
  return JSON.stringify({
    ...rest,
    name,
    cniVersion,
    ...(previous === null ? {} : { prevResult: previous }),
    ...(takesPorts ? { runtimeConfig: { portMappings } } : {}),
  });
}

/** Returns whether a plugin of the network makes the ports of pods available on the machine. */
export function mapsPorts({ plugins }: CniNetwork): boolean {
  return plugins.some(({ capabilities }) => (capabilities as Json | undefined)?.['portMappings'] === true);
}

/** Parses the result of a plugin. Returns null if it is none. */
export function parseResult(text: string): object | null {
  return parse(text);
}

/** Returns the first IPv4 address in the result of the last plugin, or null. */
export function addressIn(result: object | null): string | null {
  const { ips = [], ip4 } = (result ?? {}) as { ips?: readonly { address?: string }[]; ip4?: { ip?: string } };
  const all = [...ips.map(({ address = '' }) => address), ip4?.ip ?? ''];
  return all.find((address) => /^\d+(\.\d+){3}(\/|$)/.test(address))?.replace(/\/.*$/, '') ?? null;
}

/** Returns the error in the output of a plugin that has failed. `errors` is what it wrote elsewhere. */
export function pluginError(type: string, output: string, errors: string): string {
  const { msg, details } = (parse(output) ?? {}) as { msg?: string; details?: string };
  const parts = [msg, details].filter((part) => part !== undefined && part !== '');
  return `the CNI plugin ${type} has failed: ${parts.length === 0 ? errors : parts.join(': ')}`;
}

function parse(text: string): Json | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Json) : null;
  } catch {
    return null;
  }
}
