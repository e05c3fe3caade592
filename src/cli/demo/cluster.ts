/**
 * `threemaster demo`: runs the demo on a cluster that other commands can find, under a new name. All its files are
 * removed at the end. If the home folder cannot be written, the demo runs without a name.
 */

import { once } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { exportLine } from '../../base/shell-word.ts';
import { userShell } from '../../platform/system/user-shell.ts';
import { cliAdditions } from '../cli-additions.ts';
import { CommandError } from '../command-error.ts';
import type { CommandContext } from '../control.ts';
import type { DemoRequest } from '../core/demo-command.ts';
import { readEtcdOptions } from '../etcd-files.ts';
import { findSlot, releaseSlot } from '../free-slot.ts';
import { type Registration, register } from '../registration.ts';
import { beginRespawn, respawnWhenQuiet } from '../standby/respawn.ts';
import { runDemo } from './demo.ts';

const firstName = 'demo';

/** Runs the demo. Keeps the cluster running until it is stopped, unless `once` is set. Returns the exit code. */
export async function showDemo(
  { home, terminal, command }: CommandContext,
  request: DemoRequest,
  manifest: URL,
): Promise<number> {
  const { masters, nodes, runtime, registryMirrors, etcd } = request;
  const blocker = runtime === 'containers' ? await cliAdditions.get('containers').blockerOfContainers() : null;
  if (blocker !== null) throw new CommandError(blocker);
  // The demo has many threads and little work. With small heaps, it needs a fifth less memory.
  setFlagsFromString('--optimize-for-size');
  beginRespawn();
  const slot = await findSlot(home, firstName).catch((error: Error) => {
    terminal.warn(`other commands cannot find this cluster: ${error.message}`);
    return null;
  });
  const name = slot?.name ?? firstName;
  const { print, warn } = terminal;
  let registration = null as Registration | null;
  try {
    const { cluster, summary } = await runDemo({
      name,
      masters,
      nodes,
      runtime,
      registryMirrors,
      etcd: etcd === null ? null : await readEtcdOptions(etcd),
      manifest,
      print,
      warn,
      onStarted: async (started) => {
        const kept = { masters, nodes, profile: 'fast', dataDirectory: null, kubeconfigFile: null } as const;
        if (slot !== null) registration = await register(home, name, kept, started);
      },
    });
    if (!request.once) {
      const shop = summary.shop === undefined ? '' : ` The shop is at ${summary.shop}.`;
      print('');
      print(`The cluster runs until you press Ctrl-C.${shop} Try in another terminal:`);
      print(`  ${exportLine({ KUBECONFIG: cluster.kubeconfigPath }, userShell())}`);
      print('  kubectl get nodes');
      print('  kubectl -n shop get pods -o wide');
      if (slot !== null) {
        print(`  ${command} dashboard --name ${name}`);
        print(`  ${command} status --name ${name}`);
        print(`  ${command} kill ${summary.leader ?? 'master-0'} --name ${name}`);
      }
      respawnWhenQuiet();
      await untilStopped(registration);
      print('stopping the cluster');
    }
    await cluster.stop();
    if (request.once) print(JSON.stringify(summary));
    return summary.ok ? 0 : 1;
  } finally {
    if (slot !== null) {
      await registration?.close();
      await releaseSlot(home, slot);
    }
  }
}

async function untilStopped(registration: Registration | null): Promise<void> {
  const signals = [once(process, 'SIGINT'), once(process, 'SIGTERM')];
  await Promise.race(registration === null ? signals : [...signals, registration.askedToStop]);
}
