/** Validation of volumes. Models kubernetes pkg/apis/core/validation ValidateVolumes and validateVolumeSource. */

import { at, child, duplicate, type FieldError, forbiddenField, invalid, required } from '../../api/field-error.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { checkedDescent, requiredChoice, requiredName, requiredText } from '../field-checks.ts';
import { validateTemplateMetadata } from '../object-meta-rules.ts';
import { validateClaimSpec } from '../persistentvolumeclaim/strategy.ts';
import { validateVolumeSources } from '../volume-sources.ts';
import { pullPolicies } from './validate-container.ts';
import { validateFileField, validateResourceReference } from './validate-environment.ts';
import type { DownwardVolumeFile, KeyToPath, Volume, VolumeProjection } from './volume-types.ts';

/** The sources in the order in which Kubernetes looks for them. The first one that is set counts. */
const sourceOrder = `emptyDir hostPath gitRepo gcePersistentDisk awsElasticBlockStore secret nfs iscsi glusterfs flocker
  persistentVolumeClaim rbd cinder cephfs quobyte downwardAPI fc flexVolume configMap azureFile vsphereVolume
  photonPersistentDisk portworxVolume azureDisk storageos projected scaleIO csi ephemeral image`.split(/\s+/);
const tokenSecondsMin = 10 * 60;
const tokenSecondsMax = 2 ** 32;
const modeMax = 0o777;

/**
 * Returns the errors, and the volumes without any by name. `podName` is null for a pod template. Then the names of
 * generated claims are unknown, and images can be missing.
 */
export function validateVolumes(
  volumes: readonly Volume[],
  path: string,
  podName: string | null,
): { readonly errors: FieldError[]; readonly volumes: ReadonlyMap<string, Volume> } {
  const errors: FieldError[] = [];
  const ownClaims = new Set(
    podName === null
      ? []
      : volumes.filter(({ ephemeral }) => ephemeral !== undefined).map(({ name }) => `${podName}-${name}`),
  );
  const valid = new Map<string, Volume>();
  for (const [index, volume] of volumes.entries()) {
    const fieldPath = at(path, index);
    const name = volume.name ?? '';
    const own = [
      ...validateSource(volume, fieldPath, podName),
      ...requiredName(child(fieldPath, 'name'), name, checkLabel),
    ];
    if (valid.has(name)) own.push(duplicate(child(fieldPath, 'name'), name));
    if (own.length === 0) valid.set(name, volume);
    errors.push(...own);
    const { claimName = '' } = volume.persistentVolumeClaim ?? {};
    if (ownClaims.has(claimName)) {
      const detail = 'must not reference a PVC that gets created for an ephemeral volume';
      errors.push(invalid(child(fieldPath, 'persistentVolumeClaim.claimName'), claimName, detail));
    }
  }
  return { errors, volumes: valid };
}

function validateSource(volume: Volume, path: string, podName: string | null): FieldError[] {
  const { errors, source } = validateVolumeSources(volume, sourceOrder, path, {
    name: volume.name,
    isPersistent: false,
  });
  const { emptyDir, configMap, secret, downwardAPI, projected, ephemeral, image }: Partial<Volume> = source;
  if (emptyDir !== undefined) errors.push(...validateEmptyDir(emptyDir, child(path, 'emptyDir')));
  if (ephemeral !== undefined) errors.push(...validateEphemeral(volume, path, podName ?? ''));
  if (image !== undefined) {
    if (podName !== null) errors.push(...requiredText(child(path, 'image.reference'), image.reference));
    errors.push(...requiredChoice(child(path, 'image.pullPolicy'), image.pullPolicy, pullPolicies));
  }
  if (configMap !== undefined) {
    const fieldPath = child(path, 'configMap');
    errors.push(...requiredText(child(fieldPath, 'name'), configMap.name), ...validateFiles(configMap, fieldPath));
  }
  if (secret !== undefined) {
    const fieldPath = child(path, 'secret');
    errors.push(
      ...requiredText(child(fieldPath, 'secretName'), secret.secretName),
      ...validateFiles(secret, fieldPath),
    );
  }
  if (downwardAPI !== undefined) {
    const fieldPath = child(path, 'downwardAPI');
    errors.push(...checkedMode(child(fieldPath, 'defaultMode'), downwardAPI.defaultMode));
    errors.push(...validateDownwardFiles(downwardAPI.items ?? [], fieldPath));
  }
  if (projected !== undefined) {
    const fieldPath = child(path, 'projected');
    errors.push(...checkedMode(child(fieldPath, 'defaultMode'), projected.defaultMode));
    errors.push(...validateProjections(projected.sources ?? [], fieldPath));
  }
  return errors;
}

/**
 * Validates a generic ephemeral volume. The name of its claim consists of the names of the pod and the volume. The
 * template can only have labels and annotations in its metadata.
 */
function validateEphemeral({ name = '', ephemeral }: Volume, path: string, podName: string): FieldError[] {
  const claimName = `${podName}-${name}`;
  const problems = podName === '' || name === '' ? [] : checkSubdomain(claimName);
  const errors = problems.map((problem) =>
    invalid(child(path, 'name'), name, `PVC name ${JSON.stringify(claimName)}: ${problem}`),
  );
  const template = ephemeral?.volumeClaimTemplate;
  const fieldPath = child(child(path, 'ephemeral'), 'volumeClaimTemplate');
  if (template === undefined) return [...errors, required(fieldPath)];
  errors.push(...validateTemplateMetadata(template.metadata, child(fieldPath, 'metadata')));
  return errors.concat(validateClaimSpec(template.spec ?? {}, child(fieldPath, 'spec')));
}

function validateEmptyDir({ sizeLimit }: NonNullable<Volume['emptyDir']>, path: string): FieldError[] {
  const quantity = sizeLimit === undefined ? undefined : parseQuantity(sizeLimit);
  if (quantity === undefined || quantity.nanos >= 0n) return [];
  return [forbiddenField(child(path, 'sizeLimit'), 'SizeLimit field must be a valid resource quantity')];
}

function validateFiles(
  { defaultMode, items }: { readonly defaultMode?: number; readonly items?: readonly KeyToPath[] },
  path: string,
): FieldError[] {
  return [...checkedMode(child(path, 'defaultMode'), defaultMode), ...validateItems(items ?? [], child(path, 'items'))];
}

function validateItems(items: readonly KeyToPath[], path: string): FieldError[] {
  return items.flatMap(({ key, path: target, mode }, index) => {
    const fieldPath = at(path, index);
    return [
      ...requiredText(child(fieldPath, 'key'), key),
      ...checkedFile(child(fieldPath, 'path'), target),
      ...checkedMode(child(fieldPath, 'mode'), mode),
    ];
  });
}

/** Reports errors at `path` itself, without the index of the item, as Kubernetes does. */
function validateDownwardFiles(files: readonly DownwardVolumeFile[], path: string): FieldError[] {
  return files.flatMap((file) => {
    const { fieldRef, resourceFieldRef } = file;
    const errors = checkedFile(child(path, 'path'), file.path);
    if (fieldRef !== undefined) {
      errors.push(...validateFileField(fieldRef, child(path, 'fieldRef')));
      if (resourceFieldRef !== undefined) {
        const detail = 'fieldRef and resourceFieldRef can not be specified simultaneously';
        errors.push(invalid(path, 'resource', detail));
      }
    } else if (resourceFieldRef !== undefined) {
      errors.push(...validateResourceReference(resourceFieldRef, child(path, 'resourceFieldRef'), true));
    } else errors.push(required(path, 'one of fieldRef and resourceFieldRef is required'));
    return errors.concat(checkedMode(child(path, 'mode'), file.mode));
  });
}

function validateProjections(sources: readonly VolumeProjection[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  const files = new Set<string>();
  const claim = (items: readonly { readonly path: string }[] = [], owner?: string): void => {
    for (const { path: file } of items) {
      if (files.has(file)) errors.push(invalid(path, owner ?? file, 'conflicting duplicate paths'));
      if (file !== '') files.add(file);
    }
  };
  for (const [index, source] of sources.entries()) {
    const fieldPath = at(child(path, 'sources'), index);
    if (Object.keys(source).length > 1) {
      errors.push(forbiddenField(fieldPath, 'may not specify more than 1 volume type per source'));
    }
    for (const name of ['secret', 'configMap'] as const) {
      const object = source[name];
      if (object === undefined) continue;
      errors.push(...requiredText(child(child(fieldPath, name), 'name'), object.name));
      errors.push(...validateItems(object.items ?? [], child(child(fieldPath, name), 'items')));
      claim(object.items, object.name ?? '');
    }
    if (source.downwardAPI !== undefined) {
      errors.push(...validateDownwardFiles(source.downwardAPI.items ?? [], child(fieldPath, 'downwardAPI')));
      claim(source.downwardAPI.items);
    }
    if (source.serviceAccountToken !== undefined) {
      errors.push(...validateToken(source.serviceAccountToken, child(fieldPath, 'serviceAccountToken')));
      errors.push(...checkedFile(child(path, 'path'), source.serviceAccountToken.path));
    }
  }
  return errors;
}

function validateToken(token: NonNullable<VolumeProjection['serviceAccountToken']>, path: string): FieldError[] {
  const { expirationSeconds: seconds = tokenSecondsMin } = token;
  const errors: FieldError[] = [];
  const fieldPath = child(path, 'expirationSeconds');
  if (seconds < tokenSecondsMin) {
    errors.push(invalid(fieldPath, seconds, 'may not specify a duration less than 10 minutes'));
  } else if (seconds > tokenSecondsMax) {
    errors.push(invalid(fieldPath, seconds, 'may not specify a duration larger than 2^32 seconds'));
  }
  return errors;
}

/**
 * Validates the path of a file in a volume. The first part must not begin with `..`, because the kubelet uses such
 * names.
 */
export function checkedFile(path: string, target: string | undefined): FieldError[] {
  const text = target ?? '';
  if (text === '') return [required(path)];
  const errors = checkedDescent(path, text);
  const isReserved = text.startsWith('..') && !text.startsWith('../');
  return isReserved ? [...errors, invalid(path, text, "must not start with '..'")] : errors;
}

function checkedMode(path: string, mode: number | undefined): FieldError[] {
  if (mode === undefined || (mode >= 0 && mode <= modeMax)) return [];
  return [invalid(path, mode, 'must be a number between 0 and 0777 (octal), both inclusive')];
}
