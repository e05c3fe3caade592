/**
 * Connects pods to the network of a user's CNI configuration. The plugins run in the namespaces of the node. They
 * change the machine, so they are also called when the node ends: its first process does so after all containers have
 * ended.
 *
 *   FOLDER/SANDBOX.net       the network namespace of a pod
 *   FOLDER/SANDBOX.remove    a script that calls the plugins to remove the pod
 */
import { accessSync, constants, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { CniSettings, SandboxSpec } from '../../../kubernetes/ports/programs-port.ts';
import {
  addressIn,
  type CniNetwork,
  type CniPlugin,
  chooseConfiguration,
  mapsPorts,
  parseNetwork,
  parseResult,
  pluginError,
  pluginInput,
} from '../network/cni.ts';
import { type NodeNamespaces, quoted, textOf } from './node-namespaces.ts';

/** Where packages install the plugins. */
const pluginFolders = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni'];
const link = 'eth0';

const endScript = `
[ $$ = 1 ] && kill -KILL -1 2>/dev/null
for job in "$1"/*.remove; do if [ -e "$job" ]; then sh "$job" >/dev/null 2>&1; fi; done
umount -l "$1"/*.net 2>/dev/null
rm -rf "$1"
`;

export interface CniAttachment {
  /** The address that the plugins gave to the pod. */
  readonly address: string;
  /** True if a plugin makes the host ports of the pod available. */
  readonly hasPorts: boolean;
}

export class CniNetworks {
  readonly #settings: CniSettings;
  #folder = '';
  /** The error of the last pod, or null if it was connected. */
  #problem: string | null = null;

  constructor(settings: CniSettings) {
    this.#settings = settings;
  }

  /** Returns why no pod can be connected, or null. */
  get blocker(): string | null {
    try {
      this.#network();
      return this.#problem;
    } catch (error) {
      return (error as Error).message;
    }
  }

  /** Connects a pod. `namespace` is the file of its network namespace. Rejects with a message for users. */
  async add(node: NodeNamespaces, sandbox: string, namespace: string, spec: SandboxSpec): Promise<CniAttachment> {
    try {
      const attachment = await this.#add(node, sandbox, namespace, spec);
      this.#problem = null;
      return attachment;
    } catch (error) {
      this.#problem = (error as Error).message;
      await this.remove(node, sandbox);
      throw error;
    }
  }

  async #add(node: NodeNamespaces, sandbox: string, namespace: string, spec: SandboxSpec): Promise<CniAttachment> {
    const network = this.#network();
    const folder = this.#makeFolder(node);
    const own = join(folder, `${sandbox}.net`);
    writeFileSync(own, '');
    await node.run('mount --bind "$1" "$2"', [namespace, own]);
    const environment = environmentOf(sandbox, own, spec, this.#folders().join(':'));
    const removal = join(folder, `${sandbox}.remove`);
    let previous: object | null = null;
    for (const plugin of network.plugins) {
      // If the plugin fails, it can have done a part of its work.
      writeFileSync(removal, this.#removal(network, environment, previous, spec));
      const output = join(folder, `${sandbox}.result`);
      const line = this.#lineOf(plugin, { ...environment, CNI_COMMAND: 'ADD' });
      const input = pluginInput(network, plugin, previous, spec.portMappings);
      await node.run(`printf %s "$1" | ${line} > "$2"`, [input, output]).catch((error: Error) => {
        throw new Error(pluginError(plugin.type, textOf(output), error.message));
      });
      previous = parseResult(textOf(output)) ?? previous;
    }
    writeFileSync(removal, this.#removal(network, environment, previous, spec));
    const address = addressIn(previous);
    if (address === null) throw new Error(`the CNI network ${network.name} has given the pod no IPv4 address`);
    return { address, hasPorts: mapsPorts(network) };
  }

  /** Removes a pod from its network, also if it was connected only in part. */
  async remove(node: NodeNamespaces, sandbox: string): Promise<void> {
    if (this.#folder === '') return;
    const own = join(this.#folder, sandbox);
    await node.run('if [ -e "$1.remove" ]; then sh "$1.remove"; fi; umount -l "$1.net"', [own]).catch(() => {});
    await Promise.all(['net', 'remove', 'result'].map((kind) => rm(`${own}.${kind}`, { force: true })));
  }

  /** Returns a script that calls all plugins in reverse order. */
  #removal(
    network: CniNetwork,
    environment: Readonly<Record<string, string>>,
    previous: object | null,
    { portMappings }: SandboxSpec,
  ): string {
    const lines = network.plugins.toReversed().map((plugin) => {
      const input = quoted(pluginInput(network, plugin, previous, portMappings));
      return `printf %s ${input} | ${this.#lineOf(plugin, { ...environment, CNI_COMMAND: 'DEL' })} > /dev/null\n`;
    });
    return lines.join('');
  }

  #lineOf({ type }: CniPlugin, environment: Readonly<Record<string, string>>): string {
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${quoted(value)}`);
    return ['env', ...variables, quoted(this.#programOf(type) ?? type)].join(' ');
  }

  /** Reads the configuration, which can change while the node runs. Throws an error with a message for users. */
  #network(): CniNetwork {
    const { confDir } = this.#settings;
    let names: readonly string[] = [];
    try {
      names = readdirSync(confDir);
    } catch {
      throw new Error(`the folder for CNI configurations, ${confDir}, cannot be read`);
    }
    const name = chooseConfiguration(names);
    if (name === undefined) throw new Error(`there is no CNI configuration (*.conflist or *.conf) in ${confDir}`);
    const path = join(confDir, name);
    const network = parseNetwork(readFileSync(path, 'utf8'), path);
    const missing = network.plugins.find(({ type }) => this.#programOf(type) === null);
    if (missing === undefined) return network;
    const folders = this.#folders().join(', ');
    throw new Error(
      `the CNI plugin ${missing.type} is not in ${folders}: run "apt-get install containernetworking-plugins"`,
    );
  }

  #folders(): readonly string[] {
    const { binDir } = this.#settings;
    return binDir === undefined ? pluginFolders : [binDir];
  }

  #programOf(type: string): string | null {
    const paths = this.#folders().map((folder) => join(folder, type));
    return paths.find((path) => isExecutable(path)) ?? null;
  }

  #makeFolder(node: NodeNamespaces): string {
    if (this.#folder !== '') return this.#folder;
    this.#folder = mkdtempSync(join(tmpdir(), 'threemaster-cni-'));
    node.runAtEnd(endScript, [this.#folder]);
    return this.#folder;
  }
}

function environmentOf(sandbox: string, namespace: string, { podUid, pod }: SandboxSpec, path: string) {
  const names = pod === undefined ? {} : { K8S_POD_NAMESPACE: pod.namespace, K8S_POD_NAME: pod.name };
  const args = { IgnoreUnknown: '1', ...names, K8S_POD_INFRA_CONTAINER_ID: sandbox, K8S_POD_UID: podUid };
  return {
    CNI_CONTAINERID: sandbox,
    CNI_NETNS: namespace,
    CNI_IFNAME: link,
    CNI_ARGS: Object.entries(args)
      .map(([name, value]) => `${name}=${value}`)
      .join(';'),
    CNI_PATH: path,
  };
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
