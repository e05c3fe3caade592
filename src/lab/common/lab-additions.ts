/**
 * The extension point through which the lab reaches the optional code in `src/additions`, which it must not import. It
 * is needed only for tests with `worker` pods, which run a user's Node.js program.
 */

import { ExtensionPoint } from '../../base/extension-point.ts';
import type { ContainerPrivileges } from '../../kubernetes/ports/programs-port.ts';
import type { ClientSockets } from '../../kubernetes/ports/simulated-pods.ts';
import type { SimulatedNetwork } from '../../platform/nodejs/scopes/scope.ts';
import type { Doubt } from '../stress/core/evidence/rule.ts';
import type { DataFolder } from '../stress/core/lost-data.ts';

export interface LabAdditions {
  /** Predicts what would keep a container from working, before it starts. `images` is the cluster option. */
  checkContainer(
    container: CheckedContainer,
    images: Readonly<Record<string, string>>,
    isSimulated: boolean,
  ): ContainerCheck;
  /** Loads the sockets with which the clients of a test reach simulated pods. */
  loadClientNetwork(): Promise<OpenClientNetwork>;
}

export const labAdditions = new ExtensionPoint<LabAdditions>();

export interface CheckedContainer {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly workingDirectory: string;
  readonly hostname: string;
  readonly image: string;
  readonly privileges: ContainerPrivileges;
  /** The paths of its volumes. */
  readonly mounts: readonly string[];
  /** The files of ConfigMaps in these, by their paths. Any other file of a volume is taken to be empty. */
  readonly files: Readonly<Record<string, string>>;
  /** The commands of its probes and hooks. */
  readonly execs: readonly (readonly string[])[];
}

/** The findings about a container. Each message also says how to fix the problem. */
export interface ContainerCheck {
  /** Problems that keep the container from starting. */
  readonly refusals: readonly string[];
  /** Problems that make the container fail only if it reaches the code concerned. */
  readonly problems: readonly string[];
  /** How it would run differently from its image. */
  readonly differences: readonly Doubt[];
  /** Only if it runs a database server. */
  readonly data?: DataFolder;
}

/** `hold` lets simulated time pass until the function that it returns is called. */
export type OpenClientNetwork = (sockets: ClientSockets, hold: () => () => void) => ClientNetwork;

export interface ClientNetwork extends SimulatedNetwork {
  /** Drops its sockets without running any code of the client. */
  abandon(): void;
}
