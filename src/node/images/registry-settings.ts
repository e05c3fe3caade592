/** Who may use the registry of a cluster. */
import type { Credential } from './content.ts';

export interface RegistrySettings {
  /** Passwords by user name. If there are any, every request must be authenticated. */
  readonly users: Readonly<Record<string, string>>;
  /**
   * The user name and password of the owner. If there are no users, everyone can read, and only the owner can write.
   * Without an owner, everyone can write, too.
   */
  readonly owner?: Credential;
}
