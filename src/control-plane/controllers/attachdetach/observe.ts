/**
 * Collects from the attach/detach controller's caches what a reconcile needs: for a volume, the pods that use it and
 * where it is attached, and for a node, the volumes that are attached to it.
 */

import { nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import { isTerminalPhase } from '../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import type { Caches } from '../controller.ts';
import { claimIndex, claimKeyOf, volumeIndex } from '../storage.ts';
import { type AttachKinds, nodeIndex } from './keys.ts';

export type AttachObserved =
  | {
      readonly type: 'volume';
      readonly name: string;
      /** Undefined when it is gone. */
      readonly volume: PersistentVolume | undefined;
      readonly isAttachRequired: boolean;
      /** The pods that use the volume on existing nodes and have not finished. */
      readonly pods: readonly Pod[];
      readonly attachments: readonly VolumeAttachment[];
      readonly nodeNamed: (name: string) => Node | undefined;
    }
  | {
      readonly type: 'node';
      readonly node: Node;
      readonly attachments: readonly VolumeAttachment[];
      readonly volumeNamed: (name: string) => PersistentVolume | undefined;
    };

export function observeAttachments(key: string, caches: Caches<AttachKinds>): AttachObserved | null {
  const name = key.slice(key.indexOf(' ') + 1);
  return key.startsWith('volume ') ? observeVolume(name, caches) : observeNode(name, caches);
}

function observeVolume(name: string, caches: Caches<AttachKinds>): AttachObserved | null {
  const volume = caches.volumes.get(name);
  const attachments = caches.attachments.by(volumeIndex, name);
  if (attachments.length === 0 && volume?.spec?.csi === undefined) return null;
  const driver = caches.drivers.get(volume?.spec?.csi?.driver ?? '');
  return {
    type: 'volume',
    name,
    volume,
    isAttachRequired: driver?.spec?.attachRequired ?? true,
    pods: volume === undefined ? [] : podsOf(volume, caches),
    attachments,
    nodeNamed: (node) => caches.nodes.get(node),
  };
}

function podsOf(volume: PersistentVolume, { claims, pods, nodes }: Caches<AttachKinds>): readonly Pod[] {
  const key = claimKeyOf(volume);
  const claim = claims.get(key);
  if (claim === undefined || uidOf(claim) !== volume.spec?.claimRef?.uid) return [];
  if (claim.spec.volumeName !== nameOf(volume)) return [];
  return pods
    .by(claimIndex, key)
    .filter(({ spec, status }) => nodes.get(spec.nodeName ?? '') !== undefined && !isTerminalPhase(status?.phase));
}

function observeNode(name: string, { nodes, attachments, volumes }: Caches<AttachKinds>): AttachObserved | null {
  const node = nodes.get(name);
  if (node === undefined) return null;
  const held = attachments.by(nodeIndex, name);
  return { type: 'node', node, attachments: held, volumeNamed: (volume) => volumes.get(volume) };
}
