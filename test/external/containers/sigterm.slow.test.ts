/** Linux containers are the judge of what SIGTERM does to the programs of `worker` pods. */
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { sigtermCases, sigtermOutcome, sigtermProject } from '../../support/cases/rollout-cases.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot } from './debian-images.ts';

test.runIf(containerBlocker() === null && busybox !== undefined)(
  'SIGTERM has the effects that pods in simulation copy',
  async () => {
    using root = new ImageRoot();
    rmSync(join(root.folder, 'bin/sh'));
    root.program(process.execPath, '/bin/node').program('/bin/dash', '/bin/sh').program('/bin/bash');
    const tini = execFileSync('sh', ['-c', 'command -v tini || true'], { encoding: 'utf8' }).trim();
    if (tini !== '') root.program(tini, '/bin/tini');
    root.write('app.mjs', sigtermProject['app.mjs']);
    await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'containers', registry: true });
    const { image } = await cluster.pushImage('app:1', { directory: root.folder });
    const cases = sigtermCases.filter(({ command: [name] }) => name !== 'npm' && (name !== 'tini' || tini !== ''));
    const ended = cases.map(async (each) => [each.name, await sigtermOutcome(cluster, image, each)]);
    expect(await Promise.all(ended)).toEqual(cases.map(({ name, outcome }) => [name, outcome]));
  },
  300_000,
);
