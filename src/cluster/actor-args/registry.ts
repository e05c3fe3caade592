/** The start arguments of the actor that serves the cluster's image registry. ../topology/machine.ts builds them. */

import type { BlobServerArgs } from '../../kubernetes/ports/blob-server-port.ts';
import type { RegistrySettings } from '../../node/images/registry-settings.ts';

export interface RegistryArgs extends RegistrySettings, BlobServerArgs {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
}
