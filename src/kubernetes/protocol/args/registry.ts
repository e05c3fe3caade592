/** The arguments of the registry. */

import type { RegistrySettings } from '../../../node/images/registry.ts';
import type { BlobServerArgs } from '../../ports/blob-server-port.ts';

export interface RegistryArgs extends RegistrySettings, BlobServerArgs {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
}
