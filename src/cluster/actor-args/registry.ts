/** The arguments of the registry. */

import type { BlobServerArgs } from '../../kubernetes/ports/blob-server-port.ts';
import type { RegistrySettings } from '../../node/images/registry-settings.ts';

export interface RegistryArgs extends RegistrySettings, BlobServerArgs {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
}
