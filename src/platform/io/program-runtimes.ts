/** The ways to run the programs of containers, by the type that a command names. */
import type { ProgramType } from '../../runtime/ports/programs-port.ts';
import { ownArchitecture } from './images/architecture.ts';
import { LinuxContainers } from './linux/linux-containers.ts';
import { ProcessRuntime } from './programs/process-runtime.ts';
import type { NodeParts, ProgramRuntime } from './programs/program-runtime.ts';
import { WorkerRuntime } from './programs/worker-runtime.ts';

export const programRuntimes: Readonly<Record<ProgramType, (node: NodeParts) => ProgramRuntime>> = {
  worker: (node) => new WorkerRuntime(node),
  process: (node) => new ProcessRuntime(node),
  containers: ({ folders, boundAddress, images, settings }) =>
    new LinuxContainers(folders, boundAddress(null), images(ownArchitecture), settings.cni),
};
