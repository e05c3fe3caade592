/**
 * The rules for creating and changing PersistentVolumes. Models kubernetes pkg/registry/core/persistentvolume and
 * ValidatePersistentVolume{,Update}.
 */

import { timestampSeconds } from '../../../base/time.ts';
import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { nameOf } from '../../api/object-meta.ts';
import { checkedChoice, checkedImmutable } from '../field-checks.ts';
import { validateNodeSelector } from '../pod/validate-scheduling.ts';
import { roundResources } from '../resource-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import {
  checkedAccessModes,
  checkedClassName,
  checkedNonNegativeSize,
  checkedSize,
  checkedVolumeMode,
} from '../storage-checks.ts';
import { setVolumeSourceDefaults, validateVolumeSources } from '../volume-sources.ts';
import type { PersistentVolume, PersistentVolumeSpec } from './types.ts';

const policies = ['Delete', 'Recycle', 'Retain'];
/** The sources in the order in which Kubernetes looks for them. The first one that is set counts. */
const sourceOrder =
  `hostPath gcePersistentDisk awsElasticBlockStore glusterfs flocker nfs rbd quobyte cephfs iscsi cinder
  fc flexVolume azureFile vsphereVolume photonPersistentDisk portworxVolume azureDisk scaleIO local storageos csi`.split(
    /\s+/,
  );
const inline = 'in the context of inline volumes';

export const persistentVolumeStrategy: RestStrategy<PersistentVolume> = {
  setDefaults({ spec, ...volume }: Mutable<PersistentVolume>) {
    if (spec === undefined) return;
    setDefault(spec, 'persistentVolumeReclaimPolicy', 'Retain');
    setDefault(spec, 'volumeMode', 'Filesystem');
    setVolumeSourceDefaults(spec);
    roundResources(spec.capacity);
    if (volume.status !== undefined) setDefault(volume.status, 'phase', 'Pending');
  },
  prepareForCreate(volume) {
    const { creationTimestamp } = volume.metadata;
    const since = creationTimestamp === undefined ? {} : { lastPhaseTransitionTime: creationTimestamp };
    (volume as Mutable<PersistentVolume>).status = { phase: 'Pending', ...since };
  },
  prepareForStatusUpdate({ status }, { status: former }, { wallMs }) {
    if (status === undefined) return;
    const since = former?.lastPhaseTransitionTime;
    if (status.phase === former?.phase) {
      if (since !== undefined) setDefault(status, 'lastPhaseTransitionTime', since);
    } else if ((status.lastPhaseTransitionTime ?? since) === since) {
      (status as Mutable<typeof status>).lastPhaseTransitionTime = timestampSeconds(wallMs);
    }
  },
  validate: (volume) => validateSpec(volume.spec ?? {}, nameOf(volume)),
  validateUpdate(next, old, features) {
    const errors: FieldError[] = [];
    if (!equalSemantic(fixedSource(next, old), fixedSource(old, old))) {
      const detail = 'spec.persistentvolumesource is immutable after creation';
      errors.push(forbiddenField('spec.persistentvolumesource', detail));
    }
    errors.push(...checkedImmutable('volumeMode', next.spec?.volumeMode, old.spec?.volumeMode));
    if (old.spec?.volumeAttributesClassName !== undefined && next.spec?.volumeAttributesClassName === undefined) {
      errors.push(forbiddenField('spec.volumeAttributesClassName', 'update from non-nil value to nil is forbidden'));
    }
    if (old.spec?.nodeAffinity === undefined || features.isEnabled('MutablePVNodeAffinity')) return errors;
    if (equalSemantic(withBetaLabelsOf(old.spec, next.spec ?? {}), old.spec.nodeAffinity)) return errors;
    const detail = 'field is immutable, except for updating from beta label to GA';
    return [...errors, invalid('nodeAffinity', next.spec?.nodeAffinity, detail)];
  },
};

const stableLabels: ReadonlyMap<string, string> = new Map([
  ['failure-domain.beta.kubernetes.io/zone', 'topology.kubernetes.io/zone'],
  ['failure-domain.beta.kubernetes.io/region', 'topology.kubernetes.io/region'],
  ['beta.kubernetes.io/instance-type', 'node.kubernetes.io/instance-type'],
  ['beta.kubernetes.io/arch', 'kubernetes.io/arch'],
  ['beta.kubernetes.io/os', 'kubernetes.io/os'],
]);

/** Returns the node affinity of `spec`, with the beta labels of `old` where their successors have replaced them. */
function withBetaLabelsOf(old: PersistentVolumeSpec, { nodeAffinity }: PersistentVolumeSpec): unknown {
  if (nodeAffinity?.required === undefined) return nodeAffinity;
  const nodeSelectorTerms = nodeAffinity.required.nodeSelectorTerms?.map((term, index) => ({
    ...term,
    matchExpressions: term.matchExpressions?.map((expression, position) => {
      const key = old.nodeAffinity?.required?.nodeSelectorTerms?.[index]?.matchExpressions?.[position]?.key ?? '';
      return (stableLabels.get(key) ?? '') === expression.key ? { ...expression, key } : expression;
    }),
  }));
  return { required: { nodeSelectorTerms } };
}

function validateSpec(spec: PersistentVolumeSpec, name: string): FieldError[] {
  const { capacity = {}, nodeAffinity } = spec;
  const errors = Object.keys(capacity).length === 0 ? [required('spec.capacity')] : [];
  if (Object.keys(capacity).join() !== 'storage')
    errors.push(notSupported('spec.capacity', spec.capacity, ['storage']));
  for (const [resource, size] of Object.entries(capacity)) {
    const path = at('spec.capacity', resource);
    errors.push(...checkedNonNegativeSize(path, size), ...checkedSize(path, size));
  }
  if (nodeAffinity?.required !== undefined) {
    errors.push(...validateNodeSelector(nodeAffinity.required, 'spec.nodeAffinity.required'));
  } else if (nodeAffinity !== undefined) {
    errors.push(required('spec.nodeAffinity.required', 'must specify required node constraints'));
  }
  const { volumeAttributesClassName: className } = spec;
  if (className !== undefined && spec.csi === undefined) {
    errors.push(required('spec.csi', 'has to be specified when using volumeAttributesClassName'));
  }
  if (className === '') errors.push(required('spec.volumeAttributesClassName', 'an empty string is disallowed'));
  return errors.concat(
    checkedClassName('spec.volumeAttributesClassName', className),
    checkedChoice('spec.persistentVolumeReclaimPolicy', spec.persistentVolumeReclaimPolicy, policies),
    checkedClassName('spec.storageClassName', spec.storageClassName),
    checkedVolumeMode('spec.volumeMode', spec.volumeMode),
    validateAccess(spec, 'spec', name, nodeAffinity !== undefined),
  );
}

/** Validates the spec of a volume that a VolumeAttachment contains. */
export function validateInlineSpec(spec: PersistentVolumeSpec, path: string): FieldError[] {
  const { persistentVolumeReclaimPolicy: policy = 'Retain', volumeMode = 'Filesystem' } = spec;
  const errors = (['claimRef', 'capacity', 'nodeAffinity', 'storageClassName'] as const)
    .filter((name) => spec[name] !== undefined)
    .map((name) => forbiddenField(child(path, name), `may not be specified ${inline}`));
  if (spec.csi === undefined) errors.push(required(child(path, 'csi'), `has to be specified ${inline}`));
  if (policy !== 'Retain')
    errors.push(forbiddenField(child(path, 'persistentVolumeReclaimPolicy'), `may only be Retain ${inline}`));
  if (volumeMode !== 'Filesystem') {
    errors.push(
      forbiddenField(child(path, 'volumeMode'), `may not specify volumeMode other than Filesystem ${inline}`),
    );
  }
  return errors.concat(validateAccess(spec, path, '', false));
}

/** Validates where a volume is, and how it can be used. */
function validateAccess(spec: PersistentVolumeSpec, path: string, name: string, hasAffinity: boolean): FieldError[] {
  const { errors, source } = validateVolumeSources(spec, sourceOrder, path, { name, isPersistent: true });
  errors.unshift(...checkedAccessModes(child(path, 'accessModes'), spec.accessModes ?? []));
  if (source.local !== undefined && !hasAffinity) {
    errors.push(required(child(path, 'nodeAffinity'), 'Local volume requires node affinity'));
  }
  if (/^\/+$/.test(spec.hostPath?.path ?? '') && spec.persistentVolumeReclaimPolicy === 'Recycle') {
    const detail = "may not be 'recycle' for a hostPath mount of '/'";
    errors.push(forbiddenField(child(path, 'persistentVolumeReclaimPolicy'), detail));
  }
  return errors;
}

/** Returns the part of the source that cannot change. A driver can get a secret for expansions once. */
function fixedSource({ spec = {} }: PersistentVolume, old: PersistentVolume): unknown {
  const source = Object.fromEntries(Object.entries(spec).filter(([name]) => sourceOrder.includes(name)));
  if (spec.csi === undefined || 'controllerExpandSecretRef' in (old.spec?.csi ?? {})) return source;
  return { ...source, csi: { ...spec.csi, controllerExpandSecretRef: undefined } };
}
