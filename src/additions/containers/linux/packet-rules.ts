/**
 * Keeps the nftables rules for the Linux containers of a node up to date: those for Services, NetworkPolicies and
 * injected faults. The rules belong to one process of nft, so Linux removes them when it ends. Changes that come close
 * together are written as one.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as setTimeoutAsync } from 'node:timers/promises';
import { noPodFaults, type PodFaults } from '../../../kubernetes/ports/pod-faults.ts';
import { noTunnels, type RouteChanges } from '../../../kubernetes/ports/routes.ts';
import { type NodeAddresses } from '../network/fault-rules.ts';
import { type PacketRulesInput, type PodLink, packetRules } from '../network/packet-rules.ts';
import { RefusedRules } from '../network/refused-rules.ts';
import { type NodeNamespaces, toolPath } from './node-namespaces.ts';

/** The rules are written at most once in this time. */
const writeEveryMs = 20;
/** How many times to check whether the rules are loaded, for the first pod of a node or after a change of faults. */
const loadAttemptsMax = 100;

export class PacketRules {
  readonly #addresses: NodeAddresses;
  readonly #pods = new Map<string, PodLink>();
  readonly #refused = new RefusedRules();
  #routes: RouteChanges = { isWhole: true, set: [], removed: [] };
  #node: NodeNamespaces | undefined;
  #nft: ChildProcess | undefined;
  #timer: NodeJS.Timeout | undefined;
  #error = '';
  #isSearching = false;
  /** True once Linux has had the rules of this node. */
  #isLoaded = false;
  #faults = noPodFaults;
  /** The number of changes of the faults. The rules have an empty chain with this number, which shows their version. */
  #faultChanges = 0;
  #faultError: string | null = null;

  constructor(node: NodeAddresses) {
    this.#addresses = node;
  }

  /** Adds the link of a new pod. Throws if the last rules were refused. */
  add(node: NodeNamespaces, pod: PodLink): void {
    if (this.#error !== '') {
      const message = `nft has refused the rules for Services and NetworkPolicies: ${this.#error}`;
      this.#error = '';
      this.#writeSoon();
      throw new Error(message);
    }
    this.#node = node;
    this.#pods.set(pod.link, pod);
    this.#writeSoon();
  }

  /**
   * Resolves when the node's rules are loaded. Without them, no NetworkPolicy would apply to its first pod. Rejects
   * with a message for users.
   */
  async whenLoaded(node: NodeNamespaces): Promise<void> {
    this.#isLoaded ||= await this.#isInForce(node);
    if (!this.#isLoaded)
      throw new Error(`nft has not loaded the rules for Services and NetworkPolicies: ${this.#error}`);
  }

  /** Resolves when the faults are in force, or when `faultError` says why they are not. */
  async setFaults(faults: PodFaults): Promise<void> {
    const isChange = faults.rules.length + this.#faults.rules.length > 0;
    this.#faults = faults;
    if (!isChange || this.#node === undefined) return;
    this.#faultChanges += 1;
    this.#writeSoon();
    const isInForce = await this.#isInForce(this.#node);
    this.#faultError = isInForce ? null : `nft has not loaded the rules (${this.#error}): use the runtime worker`;
  }

  get faultError(): string | null {
    return this.#faultError;
  }

  /** Resolves with true when Linux has the rules with the current faults, and with false if that takes too long. */
  async #isInForce(node: NodeNamespaces): Promise<boolean> {
    for (let attempt = 0; attempt < loadAttemptsMax; attempt += 1) {
      await setTimeoutAsync(writeEveryMs);
      const listed = node.run('nft list chain ip "$1" "$2" > /dev/null', [tableOf(node), this.#versionChain]);
      const isThere = await listed.then(
        () => true,
        () => false,
      );
      if (isThere) return true;
    }
    return false;
  }

  get #versionChain(): string {
    return `faults${this.#faultChanges}`;
  }

  /** Takes the address that CNI plugins have chosen for a pod. */
  setOuterAddress(link: string, outerAddress: string): void {
    const pod = this.#pods.get(link);
    if (pod !== undefined) this.#pods.set(link, { ...pod, outerAddress });
    this.#writeSoon();
  }

  remove(link: string): void {
    this.#pods.delete(link);
    this.#writeSoon();
  }

  /** `routes` contains all current routes, not only the changed ones. */
  setRoutes(routes: RouteChanges): void {
    this.#routes = routes;
    this.#writeSoon();
  }

  /**
   * Removes the rules. During a partition, the links of the pods are deleted first, because otherwise their last
   * packets would cross the partition.
   */
  close(closed?: () => void): void {
    clearTimeout(this.#timer);
    const node = this.#node;
    this.#node = undefined;
    const finish = (): void => {
      this.#nft?.stdin?.end();
      closed?.();
    };
    if (node === undefined || !this.#faults.rules.some(({ drop }) => drop === 1)) return finish();
    node.run('for link; do ip link delete "$link" || true; done', [...this.#pods.keys()]).then(finish, finish);
  }

  #writeSoon(): void {
    if (this.#node === undefined) return;
    this.#timer ??= setTimeout(() => this.#write(), writeEveryMs);
  }

  #write(): void {
    this.#timer = undefined;
    if (this.#node === undefined) return;
    this.#nft ??= this.#start(this.#node);
    this.#nft.stdin?.write(`${packetRules(this.#refused.without(this.#input(this.#node)))}\n`);
  }

  #input(node: NodeNamespaces): PacketRulesInput {
    const { set, limits = null, tunnels = noTunnels } = this.#routes;
    const pods = [...this.#pods.values()];
    return {
      table: tableOf(node),
      linkPrefix: node.linkPrefix,
      nodeAddress: this.#addresses.address,
      pods,
      routes: set,
      limits,
      tunnels,
      faults: { faults: this.#faults, place: this.#addresses, version: this.#versionChain },
    };
  }

  /** nft has loaded nothing of the last rules. Finds out which part it refuses, and loads the others. */
  async #recover(error: string): Promise<void> {
    const node = this.#node;
    if (node === undefined || this.#isSearching) return;
    this.#isSearching = true;
    const input = this.#input(node);
    const search = this.#refused.find(input);
    let next = search.next();
    while (next.done !== true) {
      const rules = packetRules({ ...next.value, table: `${input.table}_check` });
      next = search.next(await isAccepted(node, rules).catch(() => false));
    }
    this.#isSearching = false;
    if (next.value > 0) this.#writeSoon();
    else this.#error ||= error;
  }

  #start(node: NodeNamespaces): ChildProcess {
    const [file = '', ...args] = node.enter(['nft', '-i']);
    const nft = spawn(file, args, {
      env: { PATH: toolPath(), HOME: '/nonexistent' },
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    nft.stderr?.on('data', (bytes: Buffer) => void this.#recover(bytes.toString().split('\n')[0] ?? ''));
    nft.on('error', () => {});
    nft.stdin?.on('error', () => {});
    nft.once('exit', () => {
      this.#nft = undefined;
      this.#writeSoon();
    });
    nft.unref();
    return nft;
  }
}

function tableOf({ linkPrefix }: NodeNamespaces): string {
  return `threemaster_${linkPrefix}`;
}

/** Asks nft whether it could load the rules. */
function isAccepted(node: NodeNamespaces, rules: string): Promise<boolean> {
  const [file = '', ...args] = node.enter(['nft', '--check', '--file', '-']);
  return new Promise((resolve) => {
    const nft = spawn(file, args, { env: { PATH: toolPath() }, stdio: ['pipe', 'ignore', 'ignore'] });
    nft.once('error', () => resolve(false));
    nft.once('close', (code) => resolve(code === 0));
    nft.stdin.on('error', () => {});
    nft.stdin.end(`${rules}\n`);
  });
}
