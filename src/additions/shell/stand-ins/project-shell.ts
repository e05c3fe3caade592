/**
 * Runs the built-in shell for a container whose image the user has mapped to a local project folder, as in `sh -c 'node
 * migrate.js && node server.js'`. The shell runs on the container's worker thread. For each program that it starts, it
 * asks the node for another thread, and exchanges input, output and signals with that by messages.
 */
import { resolve } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import type {
  ChildEvents,
  ContainerStartup,
  FromContainer,
  ProcessMessage,
  ShellStartup,
  ToContainer,
} from '../../../kubernetes/ports/container-thread.ts';
import { asShellPath, isWithin } from '../../../platform/nodejs/project-paths.ts';
import type { Container, ContainerMain } from '../../node-pods/container/container.ts';
import { ContainerPaths, type Overlay } from '../../node-pods/container/container-paths.ts';
import { ShellFiles } from '../../node-pods/container/shell-files.ts';
import { machinePathsOf, projectPathOf, readIfFile, viewOf } from '../../node-pods/projects/project-view.ts';
import { ProjectLayer } from '../../node-pods/threads/project-layer.ts';
import { ContainerShell } from './container-shell.ts';
import { tools } from './tools.ts';

export function projectShell(startup: ContainerStartup, own: ShellStartup, port: MessagePort): ContainerMain {
  return (container: Container) => {
    const { project, stopSignal } = own;
    const children = new Map<number, ChildEvents>();
    const tell = (message: ProcessMessage): void =>
      port.postMessage({ type: 'process', message } satisfies FromContainer);
    const onMachine = machinePathsOf(project.place, startup.mounts);
    const paths = new ContainerPaths(startup, projectOverlay(startup, own));
    const shell = new ContainerShell({
      ...own,
      container,
      tools,
      files: new ShellFiles(paths, asShellPath(project.place.workingDirectory)),
      dialect: project.dialect,
      init: undefined,
      viewAt: (folder) => viewOf(project, folder, (path) => readIfFile(onMachine(path))),
      serverCommands: [],
      unsupported: (text) => port.postMessage({ type: 'obstacle', text } satisfies FromContainer),
      start(request, events) {
        const { pid } = request;
        children.set(pid, events);
        tell({ type: 'startChild', request });
        return {
          input: (bytes) => tell({ type: 'childInput', pid, bytes }),
          signal(signal) {
            tell({ type: 'signalChild', pid, signal });
            return 'handled';
          },
        };
      },
    });
    port.on('message', (message: ToContainer) => passToChild(message, children));
    process.on(stopSignal, () => {
      shell.signal(stopSignal);
      shell.bell.ring();
    });
    return shell.run();
  };
}

function passToChild(message: ToContainer, children: Map<number, ChildEvents>): void {
  if (message.type === 'childOutput') children.get(message.pid)?.output(message.stream, message.bytes);
  if (message.type === 'childWantsInput') children.get(message.pid)?.wantsInput();
  if (message.type !== 'childExited') return;
  children.get(message.pid)?.exited(message.exitCode);
  children.delete(message.pid);
}

/** Redirects paths in the project to the container's copy-on-write layer, so that the user's files never change. */
function projectOverlay({ root, mounts }: ContainerStartup, { project: { place } }: ShellStartup): Overlay {
  const layer = new ProjectLayer(place, root);
  const volumes = mounts
    .map(({ containerPath }) => projectPathOf(place, '/', resolve(containerPath)))
    .filter((path) => isWithin(path, place.folder));
  return (given, access) => {
    const path = projectPathOf(place, '/', given.text);
    const isOfProject = isWithin(path, place.folder) && !volumes.some((volume) => isWithin(path, volume));
    return isOfProject ? layer.locate(path, access) : null;
  };
}
