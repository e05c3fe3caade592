/** Maps cache changes to the work queue keys of the attach/detach controller: `volume NAME` and `node NAME`. */
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { CSIDriver } from '../../../kubernetes/kinds/csidriver/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import { type CacheChange, type Caches, type ObjectChange, sidesOf } from '../controller.ts';
import { outOfServiceTaint } from '../nodelifecycle/taints.ts';
import { byClaim } from '../pod-claims.ts';
import { isReadyNode } from './safe-detach.ts';

export interface AttachKinds {
  readonly pods: Pod;
  readonly claims: PersistentVolumeClaim;
  readonly volumes: PersistentVolume;
  readonly attachments: VolumeAttachment;
  readonly nodes: Node;
  readonly drivers: CSIDriver;
}

export const nodeIndex = 'node';

export function attachKeys(change: CacheChange<AttachKinds>, caches: Caches<AttachKinds>): readonly string[] {
  switch (change.cache) {
    case 'pods':
      return [...new Set(sidesOf(change).flatMap(byClaim))].flatMap((key) => volumeKeys(caches.claims.get(key)));
    case 'claims':
      return sidesOf(change).slice(0, 1).flatMap(volumeKeys);
    case 'volumes':
      return sidesOf(change)
        .slice(0, 1)
        .map((volume) => `volume ${nameOf(volume)}`);
    case 'attachments':
      return sidesOf(change)
        .slice(0, 1)
        .flatMap(({ spec }) => [`volume ${spec.source.persistentVolumeName ?? ''}`, `node ${spec.nodeName}`]);
    case 'nodes':
      return nodeKeys(change, caches);
    case 'drivers':
      return [...caches.volumes.values()].map((volume) => `volume ${nameOf(volume)}`);
  }
}

function volumeKeys(claim: PersistentVolumeClaim | undefined): string[] {
  const { volumeName = '' } = claim?.spec ?? {};
  return volumeName === '' ? [] : [`volume ${volumeName}`];
}

/** Returns no keys for heartbeats, which are most changes of nodes. */
function nodeKeys(change: ObjectChange<Node>, { attachments }: Caches<AttachKinds>): readonly string[] {
  const [node, former] = sidesOf(change);
  if (node === undefined) return [];
  if (change.old !== null && change.object !== null && former !== undefined && equalJson(facts(node), facts(former))) {
    return [];
  }
  const held = attachments
    .by(nodeIndex, nameOf(node))
    .map(({ spec }) => `volume ${spec.source.persistentVolumeName ?? ''}`);
  return [`node ${nameOf(node)}`, ...held];
}

function facts(node: Node): unknown {
  const { volumesInUse = null, volumesAttached = null } = node.status ?? {};
  const isOut = (node.spec.taints ?? []).some(({ key }) => key === outOfServiceTaint);
  return [isReadyNode(node), isOut, volumesInUse, volumesAttached];
}
