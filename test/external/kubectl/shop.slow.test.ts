/**
 * The shop of `threemaster demo`, with nginx, Redis and Node.js in Linux containers. It stays open while a master and a
 * node die. The images come from a registry on loopback, which takes the place of docker.io.
 */
import type { ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { blockerOfContainers } from '../../../src/additions/containers/linux/node-namespaces.ts';
import { Cluster } from '../../../src/index.ts';
import { CommandLine } from '../../support/command.ts';
import { missingPackages, pushShopImages } from '../containers/debian-images.ts';
import { type Binary, kubectlBinaries } from './binaries.ts';
import { Kubectl } from './kubectl.ts';

const binary = kubectlBinaries().at(-1);
const skipped = blockerOfContainers() ?? missingPackages() ?? (binary === undefined ? 'kubectl is missing' : null);
const startMs = 300_000;

let registry: Cluster;
let command: CommandLine;

beforeAll(async () => {
  if (skipped !== null) return;
  command = new CommandLine();
  registry = await Cluster.start({ masters: 1, nodes: 0, registry: true });
  await pushShopImages(registry);
});
afterAll(async () => {
  await command?.[Symbol.asyncDispose]();
  await registry?.stop();
});

/** Resolves with the lines that the demo prints until it waits for Ctrl-C. */
async function linesOf({ stdout }: ChildProcess): Promise<readonly string[]> {
  const lines: string[] = [];
  if (stdout === null) throw new Error('the output of the demo is not read');
  for await (const line of createInterface({ input: stdout })) {
    lines.push(line);
    if (line.includes('status --name')) return lines;
  }
  throw new Error(`the demo has ended: ${lines.join('\n')}`);
}

test.skipIf(skipped !== null)(
  `the shop in Linux containers stays open while a master and a node die${skipped === null ? '' : ` (skipped: ${skipped})`}`,
  async () => {
    const mirror = `docker.io=${registry.access.registry}`;
    const lines = await linesOf(command.begin(`demo --runtime containers --registry-mirror ${mirror}`, 'pipe'));
    expect(lines.filter((line) => line.startsWith('FAIL'))).toEqual([]);
    const find = (pattern: RegExp): string => pattern.exec(lines.join('\n'))?.[1] ?? '';
    const shop = find(/The shop is at (\S+)\./);
    using kubectl = new Kubectl(binary as Binary, find(/KUBECONFIG=(\S+)/));
    const names = 'get pods -n shop -o jsonpath={.items[*].spec.runtimeClassName}';
    expect(new Set((await kubectl.ok(names)).split(' '))).toEqual(new Set(['containers']));

    const buy = async (): Promise<number> => {
      const headers = { connection: 'close' };
      const signal = AbortSignal.timeout(5_000);
      const response = await fetch(`${shop}/buy?product=bread`, { method: 'POST', headers, signal }).catch(() => null);
      return response?.status ?? 0;
    };
    const sold = async (): Promise<number> => Number(await (await fetch(`${shop}/sold`)).text());
    const before = await sold();
    const withOrders = await kubectl.ok('get pod orders-0 -n shop -o jsonpath={.spec.nodeName}');
    const node = ['node-0', 'node-1', 'node-2'].find((name) => name !== withOrders);
    for (const member of ['master-0', node]) {
      expect(await command.run(`kill ${member} --name demo`)).toMatchObject({ code: 0 });
    }
    await expect
      .poll(async () => (await kubectl.run(`get node ${node}`)).stdout, { timeout: 60_000, interval: 500 })
      .toMatch('NotReady');
    // Until each proxy has heard of the dead node, some requests still go to its pods.
    const buyMany = async (): Promise<readonly number[]> => {
      const responses: number[] = [];
      for (let count = 0; count < 30; count += 1) responses.push(await buy());
      return responses.filter((status) => status !== 200);
    };
    await expect.poll(buyMany, { timeout: 60_000 }).toEqual([]);
    expect(await sold()).toBeGreaterThanOrEqual(before + 30);
    expect(await (await fetch(shop)).text()).toContain('<h1>The shop</h1>');
  },
  startMs,
);
