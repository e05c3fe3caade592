/**
 * The rules for creating and changing VolumeAttachments. Models kubernetes pkg/registry/storage/volumeattachment and
 * ValidateVolumeAttachment{,Update}.
 */

import { type FieldError, forbiddenField, required, tooLong } from '../../api/field-error.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import { checkSubdomain } from '../../api/names.ts';
import type { KubeObject, StringMap } from '../../api/object-meta.ts';
import { checkedImmutable, checkedName, requiredText } from '../field-checks.ts';
import { validateInlineSpec } from '../persistentvolume/strategy.ts';
import type { PersistentVolumeSpec } from '../persistentvolume/types.ts';
import { roundResources } from '../resource-checks.ts';
import { clientMetadata, type RestStrategy } from '../rest-strategy.ts';
import { checkedDriverName } from '../storage-checks.ts';
import { setVolumeSourceDefaults } from '../volume-sources.ts';

interface VolumeError {
  readonly time?: string;
  readonly message?: string;
}

/** VolumeAttachment: a request to attach a volume to a node, and its result. */
export interface VolumeAttachment extends KubeObject {
  readonly spec: {
    readonly attacher: string;
    readonly nodeName: string;
    readonly source: { readonly persistentVolumeName?: string; readonly inlineVolumeSpec?: PersistentVolumeSpec };
  };
  readonly status?: {
    readonly attached: boolean;
    readonly attachmentMetadata?: StringMap;
    readonly attachError?: VolumeError;
    readonly detachError?: VolumeError;
  };
}

const messageLengthMax = 1_024;
/** The error of Kubernetes for a longer message names the limit of the attachment's metadata. */
const namedBytesMax = 262_144;

export const volumeAttachmentStrategy: RestStrategy<VolumeAttachment> = {
  needsVersion: true,
  keptByStatus: clientMetadata,
  setDefaults({ spec, status }) {
    const inline = spec?.source?.inlineVolumeSpec;
    if (inline !== undefined) setVolumeSourceDefaults(inline);
    roundResources(inline?.capacity);
    if (status !== undefined) setDefault(status, 'attached', false);
  },
  prepareForCreate(attachment) {
    (attachment as Mutable<VolumeAttachment>).status = { attached: false };
  },
  validate: validateAttachment,
  validateCreate: validateNames,
  validateUpdate: (next, old) => checkedImmutable('spec', next.spec, old.spec),
  validateStatusUpdate: ({ status }) =>
    (['attachError', 'detachError'] as const)
      .filter((name) => (status?.[name]?.message ?? '').length > messageLengthMax)
      .map((name) => tooLong(`status.${name}.message`, namedBytesMax)),
};

function validateAttachment({ spec }: VolumeAttachment): FieldError[] {
  if (spec === undefined) return [required('spec')];
  const { attacher = '', nodeName = '', source = {} } = spec;
  const errors: FieldError[] = [];
  const { persistentVolumeName, inlineVolumeSpec } = source;
  const detail = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  errors.push(...requiredText('spec.attacher', attacher));
  if (inlineVolumeSpec === undefined) {
    if (persistentVolumeName === undefined) errors.push(required('spec.source', detail));
    if (persistentVolumeName === '') {
      errors.push(required('spec.source.persistentVolumeName', 'must specify non empty persistentVolumeName'));
    }
  } else if (persistentVolumeName !== undefined) errors.push(forbiddenField('spec.source', detail));
  else errors.push(...validateInlineSpec(inlineVolumeSpec, 'spec.source.inlineVolumeSpec'));
  return errors.concat(checkedName('spec.nodeName', nodeName, checkSubdomain));
}

function validateNames({ spec }: VolumeAttachment): FieldError[] {
  if (spec === undefined) return [];
  const errors = [...checkedDriverName('spec.attacher', spec.attacher ?? '')];
  const { persistentVolumeName } = spec.source ?? {};
  if (persistentVolumeName === undefined) return errors;
  return errors.concat(checkedName('spec.source.persistentVolumeName', persistentVolumeName, checkSubdomain));
}
