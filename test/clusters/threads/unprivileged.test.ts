/** A cluster that may not listen below port 1024, as for an ordinary user. It runs nginx at port 80 in `worker` pods. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { has } from '../../support/needs.ts';
import { bodyAt, webManifest } from './web-clients.ts';

const hasPrivilegedPorts =
  has('linux') && Number(readFileSync('/proc/sys/net/ipv4/ip_unprivileged_port_start', 'utf8')) > 443;
const unprivileged = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-net_bind_service'] : [];

/** Prints where the machine reaches the pods once they are ready and the client pod has reached them. */
const script = `
import { once } from 'node:events';
import { Cluster } from './dist/index.js';
const cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
await cluster.apply(process.env.MANIFEST);
await cluster.waitFor('pod/client', ({ status }) => status?.phase === 'Succeeded');
const warnings = async () =>
  (await cluster.api.list('events'))
    .filter(({ reason, involvedObject }) => reason === 'CannotListen' && involvedObject.name === 'web')
    .map(({ message }) => message);
while ((await warnings()).length < 3) await cluster.sleep(50);
const [{ spec }, { status }] = await Promise.all([cluster.api.get('service/web'), cluster.api.get('node/node-0')]);
console.log(JSON.stringify({ warnings: await warnings(), nodePort: status.addresses[0].address + ':' + spec.ports[0].nodePort }));
await once(process.stdin.resume(), 'end');
await cluster.stop();
`;

test.runIf(hasPrivilegedPorts)('pods and probes use port 80, and events say where the machine reaches it', async () => {
  const [file = '', ...args] = [...unprivileged, process.execPath, '--input-type=module', '--eval', script];
  const env = { ...process.env, MANIFEST: webManifest('Welcome to nginx') };
  const child = spawn(file, args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill());
  const { value: line } = await createInterface(child.stdout)[Symbol.asyncIterator]().next();
  const { warnings, nodePort } = JSON.parse(line) as { warnings: string[]; nodePort: string };

  // Those of the cluster IP, the load balancer and the Ingress.
  const advised = warnings.map((message) => /connect to ([\d.]+:8080)/i.exec(message)?.[1] ?? message);
  expect(new Set(advised).size).toBe(3);
  for (const address of [...advised, nodePort]) {
    await expect.poll(() => bodyAt(address), { timeout: 20_000 }).toContain('Welcome to nginx');
  }
  child.stdin.end();
  expect(await once(child, 'exit')).toEqual([0, null]);
});
