/** The start arguments of a node's kubelet and of its container runtime. ../topology/nodes.ts builds them. */

import type { ShortcutSettings } from '../../base/shortcuts.ts';
import type { ProgramsArgs } from '../../kubernetes/ports/programs-port.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { RuntimeRef } from '../../kubernetes/protocol/runtime.ts';
import type { RuntimeHandler } from '../../kubernetes/protocol/runtime-handlers.ts';
import type { ImageProfiles } from '../../node/containers/fake/container-profile.ts';
import type { NotSimulated } from '../../node/kubelet/context/pod-context.ts';
import type { NodeResolver } from '../../node/kubelet/context/pod-resolver.ts';
import type { KubeletLimits } from '../../node/kubelet/limits.ts';
import type { NodeDescription } from '../../node/kubelet/node/node-object.ts';

export interface KubeletArgs extends ShortcutSettings {
  readonly node: Partial<NodeDescription> & Pick<NodeDescription, 'name' | 'address'>;
  /**
   * Paths of API servers. The kubelet starts with a random one. The shortcut settings (see docs/reference/profiles.md)
   * decide how quickly it fails over to another.
   */
  readonly apiServers: readonly ApiServerRef[];
  /** The path of the node's container runtime. */
  readonly runtime: RuntimeRef;
  readonly limits?: Partial<KubeletLimits>;
  readonly resolver?: NodeResolver;
  /** Additional files for the service account token volume of each pod: their contents by path. */
  readonly tokenFiles?: Readonly<Record<string, string>> | undefined;
  readonly notSimulated?: NotSimulated;
  /** The stages that fake pods follow instead of running containers. */
  readonly stages?: StagesArgs;
}

/** Stages as objects of kwok.x-k8s.io. They have been validated. */
interface StagesArgs {
  readonly manifests: readonly unknown[];
  /** Whether pods without a RuntimeClass follow the stages, too. */
  readonly isDefault: boolean;
}

export interface NodeRuntimeArgs extends ProgramsArgs {
  /** Settings of fake containers by image name; see src/node/containers/fake/container-profile.ts. */
  readonly profiles?: ImageProfiles;
  /** The handler of sandboxes that name none. Default: `simulated`. */
  readonly handler?: RuntimeHandler;
}
