/** The arguments that the controllers and the scheduler have in common. */

import type { ShortcutSettings } from '../../base/shortcuts.ts';

export interface LeaderSettings extends ShortcutSettings {
  /** API servers ignore the fence of the leader, as Kubernetes has none. */
  readonly isUnfenced?: boolean;
}
