/**
 * The rules of a node in the kernel, also if nft refuses a part of them. This needs root, nft and a network namespace
 * without other networks, as `.ci/alone` makes one.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterEach, expect, test } from 'vitest';
import { NodeNamespaces } from '../../../src/additions/containers/linux/node-namespaces.ts';
import { PacketRules } from '../../../src/additions/containers/linux/packet-rules.ts';
import type { ConnectionRules } from '../../../src/kubernetes/ports/connection-rules.ts';
import { containerBlocker } from './container-blocker.ts';

const run = promisify(execFile);
let node: NodeNamespaces | undefined;
let rules: PacketRules | undefined;

afterEach(() => {
  rules?.close();
  node?.close();
});

test.skipIf(containerBlocker() !== null)(
  'a policy that nft rejects isolates only its own pod, and other policies still apply',
  async () => {
    const namespaces = await NodeNamespaces.create();
    node = namespaces;
    rules = new PacketRules({ name: 'node-0', address: '127.9.0.1' });
    const links = ['a', 'b', 'c'].map((name) => `${namespaces.linkPrefix}${name}`);
    const loaded = async (): Promise<string> => {
      const [file = '', ...args] = namespaces.enter(['nft', 'list', 'ruleset']);
      return (await run(file, args)).stdout;
    };
    const chainOf = async (link = ''): Promise<string> => {
      const text = await loaded();
      const name = new RegExp(`"${link}" : goto (\\w+)`).exec(text)?.[1];
      return new RegExp(`chain ${name} \\{([^}]*)\\}`).exec(text)?.[1]?.trim() ?? 'missing';
    };
    for (const [index, link] of links.entries()) rules.add(namespaces, { link, address: `127.70.0.${index + 1}` });
    // No policy can have such ports, so nothing before nft checks them.
    const reversed = [{ protocol: 'TCP', first: 90, last: 80 }];
    const closed: ConnectionRules = { egress: null, guarded: { '127.70.0.9': [] } };
    const open: ConnectionRules = { egress: null, guarded: {} };
    const limits = {
      '127.70.0.1': closed,
      '127.70.0.2': { ...closed, guarded: { '127.70.0.9': reversed } },
      '127.70.0.3': open,
    };
    rules.setRoutes({ isWhole: true, set: [], removed: [], limits });
    await expect.poll(() => chainOf(links[0])).toContain('ip daddr 127.70.0.9 drop');
    expect(await chainOf(links[1])).toBe('drop');
    expect(await chainOf(links[2])).toBe('goto egress2');
    // A pod can start, because the rest of the rules works.
    rules.add(namespaces, { link: `${namespaces.linkPrefix}d`, address: '127.70.0.4' });
    rules.setRoutes({ isWhole: true, set: [], removed: [], limits: { ...limits, '127.70.0.2': closed } });
    await expect.poll(() => chainOf(links[1])).toContain('ip daddr 127.70.0.9 drop');
  },
);
