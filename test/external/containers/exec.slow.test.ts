/** `cluster.exec` in a Linux container. */
import { test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { checkExec, deployForExec, execProject } from '../../support/cases/exec-cases.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot } from './debian-images.ts';

test.runIf(containerBlocker() === null && busybox !== undefined)(
  'a command runs in its container',
  async () => {
    using root = new ImageRoot();
    root.program(process.execPath, '/bin/node');
    for (const [name, text] of Object.entries(execProject)) root.write(`app/${name}`, text);
    await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'containers', registry: true });
    const { image } = await cluster.pushImage('app:1', { directory: root.folder });
    await deployForExec(cluster, { image, command: ['node', 'server.js'], workingDir: '/app' });
    await checkExec(cluster);
  },
  300_000,
);
