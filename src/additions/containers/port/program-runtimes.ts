/**
 * The table of the three ways to run real containers: on worker threads, as processes of this machine, and as Linux
 * containers. The Programs port (`programs.ts`) creates one of each for its node, and chooses by the type that a
 * command names.
 */
import type { ProgramType } from '../../../kubernetes/ports/programs-port.ts';
import { WorkerRuntime } from '../../node-pods/worker-runtime/worker-runtime.ts';
import { ownArchitecture } from '../image-store/architecture.ts';
import { LinuxContainers } from '../linux/linux-containers.ts';
import { ProcessRuntime } from '../programs/process-runtime.ts';
import type { NodeParts, ProgramRuntime } from '../programs/program-runtime.ts';

export const programRuntimes: Readonly<Record<ProgramType, (node: NodeParts) => ProgramRuntime>> = {
  worker: (node) => new WorkerRuntime(node),
  process: (node) => new ProcessRuntime(node),
  containers: ({ name, folders, boundAddress, images, settings }) => {
    const { apiService = null, nameServer, cni } = settings;
    const place = { name, address: boundAddress(null), apiService, nameServer: nameServer?.address ?? null };
    return new LinuxContainers(folders, place, images(ownArchitecture), cni);
  },
};
