/** The arguments of the registry. */

import type { BlobServerArgs } from '../../kubernetes/ports/blob-server-port.ts';
import type { Credential } from '../../node/images/content.ts';

export interface RegistrySettings {
  /** Passwords by user name. If there are any, every request must be authenticated. */
  readonly users: Readonly<Record<string, string>>;
  /**
   * The user name and password of the owner. If there are no users, everyone can read, and only the owner can write.
   * Without an owner, everyone can write, too.
   */
  readonly owner?: Credential;
}

export interface RegistryArgs extends RegistrySettings, BlobServerArgs {
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
}
