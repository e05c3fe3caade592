/**
 * A cluster on an etcd of three members, each on a machine of its own. Their connections are cut one after the other,
 * without a sign to the other side, while clients write and watch. No acknowledged write may be lost, and no event.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasMachines, MachineNetwork } from './machine-network.ts';

/**
 * Prints a line for each acknowledged write, until it is told to end. Then prints the writes that are missing in a list
 * and in a watch.
 */
const program = `
  import { Cluster } from '${process.cwd()}/dist/index.js';
  const cluster = await Cluster.start({ masters: 3, nodes: 0, etcd: { endpoints: process.env.ETCD.split(',') } });
  const written = [];
  const seen = new Set();
  cluster.api.watch('configmaps').subscribe(({ object }) => seen.add(object.metadata.name));
  let isOver = false;
  const write = async (writer) => {
    for (let number = 0; !isOver; number += 1) {
      const name = 'w-' + writer + '-' + number;
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } };
      // The outcome of a write that fails is unknown.
      const isWritten = await cluster.api.create(object).then(() => true, () => false);
      if (isWritten) console.log(written.push(name));
    }
  };
  const writers = [0, 1, 2, 3].map(write);
  process.stdin.once('data', async () => {
    isOver = true;
    await Promise.all(writers);
    const names = new Set((await cluster.api.list('configmaps')).map(({ metadata }) => metadata.name));
    const last = await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'last' } });
    const endMs = Date.now() + 30_000;
    while (!seen.has(last.metadata.name) && Date.now() < endMs) await new Promise((resolve) => setTimeout(resolve, 50));
    const missing = (known) => written.filter((name) => !known.has(name));
    console.log(JSON.stringify({ unlisted: missing(names), unseen: missing(seen) }));
    await cluster.stop();
    process.exit();
  });
`;

describe.skipIf(!hasMachines)('an etcd whose members are cut off', () => {
  let network: MachineNetwork;
  let child: ChildProcess;
  let last = '';

  beforeAll(() => {
    network = new MachineNetwork(4, 3);
    const [command = '', ...words] = [...network.within(3), process.execPath, '--input-type=module', '-e', program];
    child = spawn(command, words, {
      env: { ...process.env, ETCD: network.etcd },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) => {
      last = line;
    });
  });

  afterAll(() => {
    child?.kill('SIGKILL');
    network?.[Symbol.dispose]();
  });

  const patience = { timeout: 60_000, interval: 50 };

  async function more(): Promise<void> {
    const aim = Number(last) + 50;
    await expect.poll(() => Number(last), patience).toBeGreaterThan(aim);
  }

  test('loses no write and no event', async () => {
    await more();
    for (const member of [0, 1, 2]) {
      network.cutOff(member);
      await more();
      network.connect(member);
      await more();
    }
    child.stdin?.write('end');
    await expect.poll(() => last, patience).toContain('{');
    expect(JSON.parse(last)).toEqual({ unlisted: [], unseen: [] });
  });
});
