/**
 * Patches Node.js in the worker thread of a container, so that it looks to the container's module like Node.js in a
 * real pod. The patches affect only this thread, and end with it.
 */
import os from 'node:os';
import { Readable } from 'node:stream';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { routeKey } from '../../../kubernetes/ports/routes.ts';
import { publishPatches, redefine, replace } from '../../../platform/nodejs/patch.ts';
import { allowPrivilegedPorts, mapPodPorts } from '../../../platform/nodejs/sockets/port-mapping.ts';
import { PortTable } from '../../../platform/system/port-table.ts';
import type { Container } from '../container/container.ts';
import { ContainerFaults } from '../container/container-faults.ts';
import { ServiceRoutes } from '../container/service-routes.ts';
import { keepOwnTimeZone } from '../nodejs/time-zone.ts';
import { confineThreads, inherit } from './further-threads.ts';
import { enforceKeepAlive } from './keep-alive.ts';
import { confineNativeFiles } from './native-files.ts';
import { becomeProcess } from './own-process.ts';
import { type IsOfCluster, PodAddresses } from './pod-addresses.ts';
import { confineFiles } from './pod-files.ts';
import { loadFromVolumes } from './pod-loader.ts';
import { confineToPod } from './pod-network.ts';
import { PodPaths } from './pod-paths.ts';
import { resolveAsPod } from './pod-resolver.ts';
import { confineUnixSockets } from './pod-sockets.ts';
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
  const ports = usePodPorts(startup);
  const routes = new ServiceRoutes(startup, port);
  leadToServices(routes, faults);
  // This comes last, so that it sees the addresses that the program has asked for, and not the endpoints of Services.
  confineToPod(new PodAddresses(startup, ports, servedByCluster(startup, routes, faults)));
  resolveAsPod(startup, faults, routes);
  if (startup.start.type === 'module') showPod(startup, startup.start.url, port, ports);
  if (startup.node?.isChild) passInput(container);
  replace(globalThis as { container?: Container }, 'container', container);
}

/**
 * Gives a further thread of a module the files and the loopback of its pod. It has no link to the node, so it reaches
 * other pods and Services as a program of the machine does.
 */
export function joinPod(): void {
  const { startup, moduleUrl, workingDirectory } = inherit();
  const ports = usePodPorts(startup);
  const { port1: silent } = new MessageChannel();
  const isOfCluster = servedByCluster(
    startup,
    new ServiceRoutes(startup, silent),
    new ContainerFaults(startup, silent),
  );
  confineToPod(new PodAddresses(startup, ports, isOfCluster));
  showMachine(startup, moduleUrl, ports).workingDirectory = workingDirectory;
  publishPatches();
}

function usePodPorts({ podPorts, address }: ContainerStartup): PortTable {
  const ports = new PortTable(podPorts.memory);
  mapPodPorts(ports, podPorts.nodeThread);
  allowPrivilegedPorts(address);
  return ports;
}

/** The API, etcd and the name server are at 127.0.0.1 of the machine, and the cluster tells pods these addresses. */
function servedByCluster(
  { nameServer }: ContainerStartup,
  routes: ServiceRoutes,
  faults: ContainerFaults,
): IsOfCluster {
  return (protocol, to) =>
    routes.get(routeKey({ protocol, ...to })) !== undefined ||
    (to.host === nameServer?.address && to.port === nameServer.port) ||
    (protocol === 'tcp' && (routes.isApi(to) || faults.links.isEtcd(to)));
}

/** Gives a module and its packages the process, the files and the host name of the pod. */
function showPod(startup: ContainerStartup, moduleUrl: string, port: MessagePort, ports: PortTable): void {
  becomeProcess(startup, port);
  enforceKeepAlive(startup.networkChannel);
  showMachine(startup, moduleUrl, ports);
  if (startup.node?.flags.includes('--expose-gc')) exposeGc();
  publishPatches();
}

/** Installs what all threads of a module have in common. */
function showMachine(startup: ContainerStartup, moduleUrl: string, ports: PortTable): PodPaths {
  const paths = new PodPaths(startup, moduleUrl);
  confineThreads(startup, moduleUrl, paths, ports);
  enterWorkingDirectory(paths);
  confineFiles(paths);
  confineNativeFiles(paths);
  confineUnixSockets(paths, startup.address);
  loadFromVolumes(paths, startup.node?.project ?? null);
  keepOwnTimeZone();
  for (const [name, value] of Object.entries(paths.user.processMembers()))
    redefine(process, name, { value, writable: true, enumerable: true });
  replace(os, 'userInfo', paths.user.userInfo as typeof os.userInfo);
  replace(os, 'hostname', () => startup.hostname);
  replace(os, 'homedir', () => process.env['HOME'] ?? '/root');
  replace(os, 'tmpdir', () => process.env['TMPDIR']?.replace(/(?<=.)\/$/, '') || '/tmp');
  return paths;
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
