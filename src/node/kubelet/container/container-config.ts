/**
 * Makes the configuration by which the runtime creates a container: command, environment, limits, mounts.
 * Models kubernetes pkg/kubelet/kubelet_pods.go GenerateRunContainerOptions and third_party/forked/golang/expansion.
 */
import { annotationsOf, controllerOf, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { milliValueOf, parseQuantity, type Quantity, valueOf } from '../../../kubernetes/api/quantity.ts';
import { privilegesOf } from '../../../kubernetes/kinds/pod/privileges.ts';
import type {
  Container,
  EphemeralContainer,
  Pod,
  ResourceRequirements,
  VolumeMount,
} from '../../../kubernetes/kinds/pod/types.ts';
import { expand } from '../../../kubernetes/kinds/pod/variable-references.ts';
import type { Volume } from '../../../kubernetes/kinds/pod/volume-types.ts';
import type { ContainerConfig, Mount, MountedImage } from '../../../kubernetes/protocol/runtime.ts';
import { notSimulatedPartOf, type PodScope } from '../context/pod-context.ts';
import type { ContainerRecord } from './container-record.ts';
import type { EnvFiles } from './env-files.ts';
import { type Environment, environmentOf } from './environment.ts';

const defaultTerminationMessagePath = '/dev/termination-log';

/** The configuration, or why it cannot be made yet. */
export type ConfigVerdict =
  { readonly type: 'made'; readonly config: ContainerConfig } | Exclude<Environment, { type: 'made' }>;

/** What the configuration needs from the node. */
export interface FoundParts {
  /** The id of the container's own image. */
  readonly imageId: string;
  /** The images that it mounts as volumes, by the name of the volume. */
  readonly mounted: ReadonlyMap<string, MountedImage>;
  readonly files: EnvFiles;
}

type Values = ReadonlyMap<string, string>;

/** The parts of the configuration that depend on other objects or on variables, or why they cannot be made yet. */
type Settings =
  | { readonly type: 'made'; readonly values: Values; readonly mounts: readonly Mount[] }
  | Exclude<Environment, { type: 'made' }>;

/** Returns the name of a pod in messages. Models kubernetes pkg/kubelet/util/format. */
export function formatPod(pod: PodScope['pod']): string {
  return `${nameOf(pod)}_${namespaceOf(pod)}(${uidOf(pod)})`;
}

export function settingsOf(spec: Container, scope: PodScope, files?: EnvFiles): Settings {
  const environment = environmentOf(spec, scope, files);
  if (environment.type !== 'made') return environment;
  const { mustNotBeRoot, uid } = privilegesOf(spec, scope.pod);
  if (mustNotBeRoot === true && uid === 0) {
    const label = `pod: "${formatPod(scope.pod)}", container: ${spec.name}`;
    return { type: 'missing', message: `container's runAsUser breaks non-root policy (${label})` };
  }
  const { values } = environment;
  const mounts = mountsOf(spec, values);
  return typeof mounts === 'string' ? { type: 'missing', message: mounts } : { type: 'made', values, mounts };
}

/** Returns whether a pod belongs to a Job, or is a Helm hook. Both are expected to run to completion. */
function runsOnce(pod: Pod): boolean {
  if (controllerOf(pod)?.kind === 'Job') return true;
  return pod.spec.restartPolicy !== 'Always' && annotationsOf(pod)['helm.sh/hook'] !== undefined;
}

/** Builds the configuration of instance `attempt` of a container. */
export function containerConfigOf(
  { spec, role }: Pick<ContainerRecord, 'spec' | 'role'>,
  scope: PodScope,
  attempt: number,
  { imageId, mounted, files }: FoundParts,
): ConfigVerdict {
  const notSimulated = notSimulatedPartOf(spec.name, scope);
  // A container that does not run needs none of its Secrets.
  const settings = settingsOf(notSimulated === 'container' ? { ...spec, env: [], envFrom: [] } : spec, scope, files);
  if (settings.type !== 'made') return settings;
  const { values, mounts } = settings;
  const expanded = (parts: readonly string[] = []): string[] =>
    parts.map((part) => expand(part, (name) => values.get(name)));
  const privileges = privilegesOf(spec, scope.pod);
  const cpuRequestMillis = cpuRequestOf(spec.resources ?? {});
  const { targetContainerName = '' }: EphemeralContainer = spec;
  const restartPolicy = spec.restartPolicy ?? scope.pod.spec.restartPolicy ?? 'Always';
  const isLongRunning = role === 'sidecar' || (role === 'main' && restartPolicy === 'Always');
  const config: ContainerConfig = {
    name: spec.name,
    attempt,
    image: spec.image ?? '',
    imageId,
    command: expanded(spec.command),
    args: expanded(spec.args),
    workingDirectory: spec.workingDir ?? '',
    isExpectedToEnd: role === 'init' || (role === 'main' && runsOnce(scope.pod)),
    ...(isLongRunning && { isLongRunning }),
    ...((spec.readinessProbe ?? spec.startupProbe) && { awaitsProbe: true }),
    ...(notSimulated && { notSimulated }),
    env: [...values].map(([name, value]) => ({ name, value })),
    ...limitsOf(spec.resources ?? {}),
    ...(cpuRequestMillis === 0 ? {} : { cpuRequestMillis }),
    ...(Object.keys(privileges).length === 0 ? {} : { privileges }),
    mounts: mounts.map((mount) => withImage(mount, mounted)),
    stdin: spec.stdin === true,
    stdinOnce: spec.stdinOnce === true,
    tty: spec.tty === true,
    ...(targetContainerName === '' ? {} : { targetContainerName }),
    terminationMessagePath: spec.terminationMessagePath ?? defaultTerminationMessagePath,
    terminationMessagePolicy: spec.terminationMessagePolicy ?? 'File',
  };
  return { type: 'made', config };
}

/** Returns the volumes of a pod that are images, and that a container mounts. */
export function imageVolumesOf({ volumeMounts = [] }: Container, { spec }: Pod): readonly Volume[] {
  return (spec.volumes ?? []).filter(
    ({ name, image }) => image !== undefined && volumeMounts.some((mount) => mount.name === name),
  );
}

function withImage(mount: Mount, mounted: FoundParts['mounted']): Mount {
  const image = mounted.get(mount.volume);
  return image === undefined ? mount : { ...mount, image };
}

/** Returns the limits in the units of the runtime; 0: no limit. */
export function limitsOf({
  limits = {},
}: ResourceRequirements): Pick<ContainerConfig, 'memoryLimitBytes' | 'cpuLimitMillis'> {
  const amount = (name: string): Quantity => parseQuantity(limits[name] ?? '0') ?? { nanos: 0n, format: 'decimal' };
  return { memoryLimitBytes: valueOf(amount('memory')), cpuLimitMillis: milliValueOf(amount('cpu')) };
}

/** Returns the CPU request in millicores, from which the runtime derives the container's CPU shares. */
export function cpuRequestOf({ requests = {} }: ResourceRequirements): number {
  return milliValueOf(parseQuantity(requests['cpu'] ?? '0') ?? { nanos: 0n, format: 'decimal' });
}

/** Returns the mounts, or an error message. Block devices are mounted like files. */
function mountsOf({ volumeMounts = [], volumeDevices = [] }: Container, values: Values): readonly Mount[] | string {
  const mounts: Mount[] = [];
  for (const mount of volumeMounts) {
    const { subPathExpr = '' } = mount;
    const missing = subPathExpr === '' ? [] : missingVariables(subPathExpr, values);
    if (missing.length > 0) return `missing value for ${missing.join(', ')}`;
    const subPath = subPathExpr === '' ? (mount.subPath ?? '') : expand(subPathExpr, (name) => values.get(name));
    if (subPath.startsWith('/')) return `error SubPath \`${subPath}\` must not be an absolute path`;
    if (subPath.split('/').includes('..')) return `unable to provision SubPath \`${subPath}\`: must not contain '..'`;
    const { name: volume, mountPath: containerPath, readOnly, mountPropagation = 'None' } = mount;
    const propagation = mountPropagation === 'None' ? {} : { propagatesHostMounts: true };
    const isReadOnly = readOnly === true;
    mounts.push({ volume, containerPath, subPath, isReadOnly, ...propagation, ...(isReadOnly ? belowOf(mount) : {}) });
  }
  for (const { name: volume, devicePath: containerPath } of volumeDevices) {
    mounts.push({ volume, containerPath, subPath: '', isReadOnly: false });
  }
  return mounts;
}

function belowOf({ recursiveReadOnly }: VolumeMount): Pick<Mount, 'readOnlyBelow'> {
  if (recursiveReadOnly === 'Enabled') return { readOnlyBelow: 'always' };
  return recursiveReadOnly === 'IfPossible' ? { readOnlyBelow: 'ifPossible' } : {};
}

/** Returns the variables of a path that are not set or empty, sorted. */
function missingVariables(path: string, values: Values): readonly string[] {
  const names = [...path.replaceAll('$$', '').matchAll(/\$\(([^)]*)\)/g)].map((match) => match[1] ?? '');
  return [...new Set(names)].filter((name) => (values.get(name) ?? '') === '').sort();
}
