/** Makes Node.js in the thread of a container look like that of a pod. The patches end with the thread. */
import os from 'node:os';
import { Readable } from 'node:stream';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { MessagePort } from 'node:worker_threads';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import type { Container } from '../../../programs/container/container.ts';
import type { ContainerFaults } from '../../../programs/container/container-faults.ts';
import { ServiceRoutes } from '../../../programs/container/service-routes.ts';
import { PortTable } from '../../system/port-table.ts';
import { publishPatches, redefine, replace } from '../patch.ts';
import { allowPrivilegedPorts, mapPodPorts } from '../sockets/port-mapping.ts';
import { keepOwnTimeZone } from '../time-zone.ts';
import { enforceKeepAlive } from './keep-alive.ts';
import { becomeProcess } from './own-process.ts';
import { mountVolumes } from './pod-files.ts';
import { loadFromVolumes } from './pod-loader.ts';
import { confineToPod } from './pod-network.ts';
import { PodPaths } from './pod-paths.ts';
import { resolveAsPod } from './pod-resolver.ts';
import { leadToServices } from './service-connections.ts';
import { enterWorkingDirectory } from './working-directory.ts';

export function becomePod(
  startup: ContainerStartup,
  container: Container,
  port: MessagePort,
  faults: ContainerFaults,
): void {
  captureOutput(container);
  // This comes first, so that all other redirections see the addresses of pods.
  if (startup.podPorts !== undefined) mapPodPorts(new PortTable(startup.podPorts.memory), startup.podPorts.nodeThread);
  if (startup.hasOwnNetwork) {
    allowPrivilegedPorts(startup.address);
    confineToPod(startup.address, startup.hostname);
  }
  leadToServices(new ServiceRoutes(startup, port), faults);
  resolveAsPod(startup, faults);
  if (startup.start.type === 'module') showPod(startup, startup.start.url, port);
  if (startup.node?.isChild) passInput(container);
  replace(globalThis as { container?: Container }, 'container', container);
}

/** Gives a module and its packages the process, the volumes and the host name of the pod. */
function showPod(startup: ContainerStartup, moduleUrl: string, port: MessagePort): void {
  const paths = new PodPaths(startup, moduleUrl);
  becomeProcess(startup, port);
  enterWorkingDirectory(paths);
  enforceKeepAlive(startup.networkChannel);
  mountVolumes(paths);
  loadFromVolumes(paths);
  keepOwnTimeZone();
  if (startup.node?.flags.includes('--expose-gc')) exposeGc();
  replace(os, 'hostname', () => startup.hostname);
  publishPatches();
}

/** `--expose-gc` applies to the whole process, so another thread can clear it too early. */
function exposeGc(): void {
  while (globalThis.gc === undefined) {
    setFlagsFromString('--expose-gc');
    replace(globalThis as { gc?: unknown }, 'gc', runInNewContext('globalThis.gc'));
    setFlagsFromString('--no-expose-gc');
  }
}

/** Redirects `console` and `process.stdout` to the container's streams, with back-pressure. */
function captureOutput({ stdout, stderr }: Container): void {
  for (const [stream, output] of [
    [process.stdout, stdout],
    [process.stderr, stderr],
  ] as const) {
    replace(stream, 'write', ((chunk: string | Uint8Array, ...rest: unknown[]) => {
      output.write(chunk);
      const callback = rest.at(-1);
      if (typeof callback === 'function') process.nextTick(callback as () => void);
      return true;
    }) as typeof stream.write);
  }
}

/** The input of a child can be a pipe of its shell. */
function passInput({ stdin }: Container): void {
  const value = Object.assign(Readable.from(stdin, { objectMode: false }), { fd: 0 });
  redefine(process, 'stdin', { value });
}
