/** The arguments that the controllers and the scheduler have in common. */

import type { ShortcutSettings } from '../../../base/shortcuts.ts';

export interface LeaderSettings extends ShortcutSettings {
  /** The writes of the leader carry no fence, as in Kubernetes. */
  readonly isUnfenced?: boolean;
}
