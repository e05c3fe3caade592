/**
 * Collects from the controller's caches what the reconcile of one DaemonSet needs: its pods and ControllerRevisions,
 * and all nodes. A `Claim` sorts objects into those that the DaemonSet owns, adopts and releases.
 */

import { namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { ControllerRevision } from '../../../kubernetes/kinds/controllerrevision/strategy.ts';
import type { DaemonSet } from '../../../kubernetes/kinds/daemonset/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Caches } from '../controller.ts';
import { type Claim, claim } from '../ownership.ts';
import type { DaemonSetKinds } from './keys.ts';

export interface DaemonSetObserved {
  readonly daemonSet: DaemonSet;
  readonly pods: Claim<Pod>;
  readonly revisions: Claim<ControllerRevision>;
  readonly nodes: readonly Node[];
  /** Tells whether any revision has this name. */
  readonly isRevisionNameTaken: (name: string) => boolean;
}

export function observeDaemonSet(key: string, caches: Caches<DaemonSetKinds>): DaemonSetObserved | null {
  const daemonSet = caches.daemonSets.get(key);
  if (daemonSet === undefined) return null;
  const selector = compileLabelSelector(daemonSet.spec.selector);
  return {
    daemonSet,
    pods: claim(daemonSet, selector, caches.pods),
    revisions: claim(daemonSet, selector, caches.revisions),
    nodes: [...caches.nodes.values()],
    isRevisionNameTaken: (name) => caches.revisions.get(`${namespaceOf(daemonSet)}/${name}`) !== undefined,
  };
}
