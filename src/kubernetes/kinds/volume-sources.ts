/**
 * Defaults and validation of the sources that pods and PersistentVolumes share: disks, network file systems and
 * drivers. Models kubernetes pkg/apis/core/validation validateVolumeSource and ValidatePersistentVolumeSpec.
 */

import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../api/field-error.ts';
import { setDefault } from '../api/json/json.ts';
import { checkLabel, checkSubdomain, type NameCheck } from '../api/names.ts';
import type { StringMap } from '../api/object-meta.ts';
import {
  checkedBetween,
  checkedChoice,
  checkedDescent,
  checkedName,
  checkedNoBacksteps,
  optionalName,
  requiredName,
  requiredText,
} from './field-checks.ts';
import { checkedDriverName } from './storage-checks.ts';

/** The fields that the rules read, of all types of sources. */
interface Source {
  readonly path?: string;
  readonly type?: string;
  readonly directory?: string;
  readonly partition?: number;
  readonly lun?: number;
  readonly targetPortal?: string;
  readonly iqn?: string;
  readonly initiatorName?: string;
  readonly chapAuthDiscovery?: boolean;
  readonly chapAuthSession?: boolean;
  readonly secretRef?: SecretReference;
  readonly secretNamespace?: string;
  readonly endpointsNamespace?: string;
  readonly targetWWNs?: readonly string[];
  readonly wwids?: readonly string[];
  readonly datasetName?: string;
  readonly datasetUUID?: string;
  readonly registry?: string;
  readonly options?: StringMap;
  readonly cachingMode?: string;
  readonly kind?: string;
  readonly diskURI?: string;
  readonly volumeName?: string;
  readonly volumeNamespace?: string;
  readonly driver?: string;
  readonly volumeHandle?: string;
  readonly controllerPublishSecretRef?: SecretReference;
  readonly controllerExpandSecretRef?: SecretReference;
  readonly nodePublishSecretRef?: SecretReference;
  readonly nodeExpandSecretRef?: SecretReference;
}

interface SecretReference {
  readonly name?: string;
  readonly namespace?: string;
}

/** The volume of a pod, or the PersistentVolume. */
interface Holder {
  readonly name: string;
  readonly isPersistent: boolean;
}

interface SourceRules {
  readonly required?: readonly string[];
  readonly defaults?: Readonly<Record<string, string | boolean>>;
  readonly validate?: (source: Source, path: string, holder: Holder) => FieldError[];
}

const hostPathTypes = [
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
];
const lunMax = 255;

const rules: Readonly<Record<string, SourceRules>> = {
  awsElasticBlockStore: { required: ['volumeID'], validate: validatePartition },
  azureDisk: {
    required: ['diskName', 'diskURI'],
    defaults: { cachingMode: 'ReadWrite', fsType: 'ext4', readOnly: false, kind: 'Shared' },
    validate: validateAzureDisk,
  },
  azureFile: {
    required: ['secretName', 'shareName'],
    validate: ({ secretNamespace }, path) => (secretNamespace === '' ? [required(child(path, 'secretNamespace'))] : []),
  },
  cephfs: { required: ['monitors'] },
  cinder: { required: ['volumeID'], validate: validateSecretReference },
  csi: { validate: validateCsi },
  fc: { validate: validateFibreChannel },
  flexVolume: { required: ['driver'], validate: validateFlexOptions },
  flocker: { validate: validateFlocker },
  gcePersistentDisk: { required: ['pdName'], validate: validatePartition },
  gitRepo: {
    required: ['repository'],
    validate: ({ directory = '' }, path) => checkedDescent(child(path, 'directory'), directory),
  },
  glusterfs: { required: ['endpoints', 'path'], validate: validateEndpointsNamespace },
  hostPath: { required: ['path'], defaults: { type: '' }, validate: validateHostPath },
  iscsi: { required: ['targetPortal'], defaults: { iscsiInterface: 'default' }, validate: validateIscsi },
  local: { required: ['path'], validate: validateHostPath },
  nfs: {
    required: ['server', 'path'],
    validate: ({ path: target = '' }, path) =>
      target.startsWith('/') ? [] : [invalid(child(path, 'path'), target, 'must be an absolute path')],
  },
  persistentVolumeClaim: { required: ['claimName'] },
  photonPersistentDisk: { required: ['pdID'] },
  portworxVolume: { required: ['volumeID'] },
  quobyte: { required: ['volume'], validate: validateQuobyteRegistry },
  rbd: { required: ['monitors', 'image'], defaults: { pool: 'rbd', user: 'admin', keyring: '/etc/ceph/keyring' } },
  scaleIO: {
    required: ['gateway', 'system', 'volumeName'],
    defaults: { storageMode: 'ThinProvisioned', fsType: 'xfs' },
  },
  storageos: { validate: validateStorageOs },
  vsphereVolume: { required: ['volumePath'] },
};

/** Kubernetes misspells these names in its errors: about a second source, and about the fields of a source. */
const surplusNames: StringMap = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };
const sourceNames: StringMap = { gcePersistentDisk: 'persistentDisk' };

type Sources = Readonly<Record<string, Record<string, unknown> | undefined>>;

/** Changes `volume`, which is the volume of a pod or the spec of a PersistentVolume. */
export function setVolumeSourceDefaults(volume: object): void {
  for (const [type, source] of Object.entries(volume as Sources)) {
    for (const [name, value] of Object.entries(rules[type]?.defaults ?? {})) setDefault(source ?? {}, name, value);
  }
}

/** Checks that `volume` has one of the types in `order`, and validates it. `source` has only the first of these. */
export function validateVolumeSources<T extends object>(
  volume: T,
  order: readonly string[],
  path: string,
  holder: Holder,
): { readonly errors: FieldError[]; readonly source: Partial<T> } {
  const [type, ...others] = order.filter((each) => Object.hasOwn(volume, each));
  if (type === undefined) return { errors: [required(path, 'must specify a volume type')], source: {} };
  const source = (volume as Sources)[type] ?? {};
  const validate = (each: string): FieldError[] => {
    const own = (volume as Sources)[each] ?? {};
    const fieldPath = child(path, sourceNames[each] ?? each);
    return [
      ...(rules[each]?.required ?? []).flatMap((name) => (isUnset(own[name]) ? required(child(fieldPath, name)) : [])),
      ...(rules[each]?.validate?.(own, fieldPath, holder) ?? []),
    ];
  };
  const errors = validate(type);
  // Kubernetes makes this check also for a surplus source of a pod.
  if (!holder.isPersistent && others.includes('iscsi')) {
    errors.push(...validateInterfaceName((volume as Sources)['iscsi'] ?? {}, child(path, 'iscsi'), holder));
  }
  for (const other of others) {
    // Kubernetes accepts this one as the second source of a PersistentVolume.
    if (holder.isPersistent && other === 'flexVolume') errors.push(...validate(other));
    else
      errors.push(forbiddenField(child(path, surplusNames[other] ?? other), 'may not specify more than 1 volume type'));
  }
  return { errors, source: { [type]: source } as Partial<T> };
}

function isUnset(value: unknown): boolean {
  return ((value as string | readonly unknown[] | undefined) ?? '').length === 0;
}

function validatePartition({ partition = 0 }: Source, path: string): FieldError[] {
  return partition === 0 ? [] : checkedBetween(child(path, 'partition'), partition, 1, 255);
}

function validateHostPath({ path: target = '', type }: Source, path: string): FieldError[] {
  if (target === '') return [];
  return [
    ...checkedNoBacksteps(child(path, 'path'), target),
    ...checkedChoice(child(path, 'type'), type, hostPathTypes),
  ];
}

function validateSecretReference({ secretRef }: Source, path: string, { isPersistent }: Holder): FieldError[] {
  if (secretRef === undefined) return [];
  const errors = requiredText(child(path, 'secretRef.name'), secretRef.name);
  return isPersistent ? errors.concat(requiredText(child(path, 'secretRef.namespace'), secretRef.namespace)) : errors;
}

function validateAzureDisk({ cachingMode, kind, diskURI = '' }: Source, path: string): FieldError[] {
  const [start, form] =
    kind === 'Managed'
      ? ['/subscriptions/', '{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}']
      : ['https://', '{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd'];
  return [
    ...checkedChoice(child(path, 'cachingMode'), cachingMode, ['None', 'ReadOnly', 'ReadWrite']),
    ...checkedChoice(child(path, 'kind'), kind, ['Dedicated', 'Managed', 'Shared']),
    ...(diskURI.startsWith(start) ? [] : [notSupported(child(path, 'diskURI'), diskURI, [start + form])]),
  ];
}

function validateCsi(source: Source, path: string, { isPersistent }: Holder): FieldError[] {
  const errors = checkedDriverName(child(path, 'driver'), source.driver ?? '');
  if (!isPersistent) {
    const { name = '' } = source.nodePublishSecretRef ?? {};
    if (source.nodePublishSecretRef === undefined) return errors;
    errors.push(...requiredText(child(path, 'nodePublishSecretRef.name'), name));
    return errors.concat(optionalName(child(path, 'name'), name, checkSubdomain));
  }
  errors.push(...requiredText(child(path, 'volumeHandle'), source.volumeHandle));
  for (const use of ['controllerPublish', 'controllerExpand', 'nodePublish', 'nodeExpand'] as const) {
    const reference = source[`${use}SecretRef`];
    if (reference === undefined) continue;
    errors.push(...requiredName(child(path, `${use}SecretRef.name`), reference.name, checkSubdomain));
    errors.push(...requiredName(child(path, `${use}SecretRef.namespace`), reference.namespace, checkLabel));
  }
  return errors;
}

function validateFibreChannel({ targetWWNs, wwids, lun }: Source, path: string): FieldError[] {
  const fieldPath = child(path, 'targetWWNs');
  if (targetWWNs === undefined) {
    return wwids === undefined ? [required(fieldPath, 'must specify either targetWWNs or wwids, but not both')] : [];
  }
  const errors = checkedBetween(child(path, 'lun'), lun, 0, lunMax);
  if (lun === undefined) errors.push(required(child(path, 'lun'), 'lun is required if targetWWNs is specified'));
  if (wwids !== undefined)
    errors.unshift(invalid(fieldPath, targetWWNs, 'targetWWNs and wwids can not be specified simultaneously'));
  return errors;
}

function validateFlexOptions({ options = {} }: Source, path: string): FieldError[] {
  return Object.keys(options)
    .filter((key) => /^([^/]*\.)?(kubernetes|k8s)\.io(\/|$)/i.test(key))
    .map((key) => invalid(at(child(path, 'options'), key), key, 'kubernetes.io and k8s.io namespaces are reserved'));
}

function validateFlocker({ datasetName, datasetUUID }: Source, path: string): FieldError[] {
  if (datasetName === undefined) {
    return datasetUUID === undefined ? [required(path, 'one of datasetName and datasetUUID is required')] : [];
  }
  const detail = 'datasetName and datasetUUID can not be specified simultaneously';
  const errors = datasetUUID === undefined ? [] : [invalid(path, 'resource', detail)];
  if (datasetName.includes('/')) errors.push(invalid(child(path, 'datasetName'), datasetName, "must not contain '/'"));
  return errors;
}

function validateEndpointsNamespace({ endpointsNamespace: name }: Source, path: string): FieldError[] {
  const fieldPath = child(path, 'endpointsNamespace');
  if (name === '')
    return [invalid(fieldPath, name, 'if the endpointnamespace is set, it must be a valid namespace name')];
  return optionalName(fieldPath, name, checkLabel);
}

function validateIscsi(source: Source, path: string, holder: Holder): FieldError[] {
  const { isPersistent } = holder;
  const { iqn, lun, initiatorName, secretRef } = source;
  const check: NameCheck = (text) => {
    if (/^(eui.[a-zA-Z\d]{16}|naa.[a-zA-Z\d]{32}|iqn\.\d{4}-\d\d\.[a-zA-Z\d.-]+:[^,;*&$|\s]+)$/.test(text)) return [];
    const hint = isPersistent || /^(iqn|eui|naa)/.test(text) ? '' : ' starting with iqn, eui, or naa';
    return [`must be valid format${hint}`];
  };
  const errors = [
    ...requiredName(child(path, 'iqn'), iqn, check),
    ...checkedBetween(child(path, 'lun'), lun, 0, lunMax),
  ];
  if (secretRef === undefined && (source.chapAuthDiscovery === true || source.chapAuthSession === true)) {
    errors.push(required(child(path, 'secretRef')));
  }
  if (secretRef !== undefined && isPersistent)
    errors.push(...requiredText(child(path, 'secretRef.name'), secretRef.name));
  if (initiatorName === undefined) return errors;
  errors.push(...checkedName(child(path, 'initiatorname'), initiatorName, check));
  return errors.concat(validateInterfaceName(source, path, holder));
}

function validateInterfaceName(source: Source, path: string, { name, isPersistent }: Holder): FieldError[] {
  const { targetPortal = '', initiatorName } = source;
  if (initiatorName === undefined || `${name}:${targetPortal}`.length <= 64) return [];
  const detail =
    'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
  const [fieldPath, value] = isPersistent
    ? [child(path, 'targetportal'), targetPortal]
    : [path.replace(/iscsi$/, 'name'), name];
  return [invalid(fieldPath, value, detail)];
}

function validateQuobyteRegistry({ registry = '' }: Source, path: string): FieldError[] {
  const detail = 'must be a host:port pair or multiple pairs separated by commas';
  if (registry === '') return [required(child(path, 'registry'), detail)];
  const isValid = registry.split(',').every((pair) => /^(\[[^\]]*\]|[^:[\]]*):[^:]*$/.test(pair));
  return isValid ? [] : [invalid(child(path, 'registry'), registry, detail)];
}

function validateStorageOs(source: Source, path: string, holder: Holder): FieldError[] {
  return [
    ...requiredName(child(path, 'volumeName'), source.volumeName, checkLabel),
    ...optionalName(child(path, 'volumeNamespace'), source.volumeNamespace, checkLabel),
    ...validateSecretReference(source, path, holder),
  ];
}
