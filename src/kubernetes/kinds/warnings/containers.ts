/** Warnings about the containers of a pod. Models kubernetes pkg/api/pod/warnings.go. */

import { at, child } from '../../api/field-error.ts';
import type { StringMap } from '../../api/object-meta.ts';
import { allContainers, type PlacedContainer } from '../pod/all-containers.ts';
import type { Container, ContainerPort, EnvVar, PodSpec } from '../pod/types.ts';
import { fractionWarnings } from './amounts.ts';

const bytes = ['memory', 'ephemeral-storage'];
const seccompPrefix = 'container.seccomp.security.alpha.kubernetes.io/';
const apparmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';

/**
 * The annotations of the pod or template, and their path. In a pod, old annotations were copied to fields when the pod
 * was created. In a template they were not, so `isTemplate` matters.
 */
export interface PodContext {
  readonly annotations: StringMap;
  readonly annotationsPath: string;
  readonly isTemplate: boolean;
}

export function containerWarnings(spec: PodSpec, path: string, surroundings: PodContext): readonly string[] {
  const placed = allContainers(spec, path);
  return [
    ...placed.flatMap((each) => ownWarnings(each, surroundings)),
    ...portWarnings(placed),
    ...portNameWarnings(placed),
  ];
}

function ownWarnings({ container, path }: PlacedContainer, surroundings: PodContext): readonly string[] {
  const { resources, env = [] } = container;
  return [
    ...profileWarnings(container, surroundings),
    ...bytes.flatMap((name) => [
      ...fractionWarnings(child(path, 'resources.limits'), resources?.limits, [name]),
      ...fractionWarnings(child(path, 'resources.requests'), resources?.requests, [name]),
    ]),
    ...environmentWarnings(env, child(path, 'env')),
  ];
}

function profileWarnings(
  container: Container,
  { annotations, annotationsPath, isTemplate }: PodContext,
): readonly string[] {
  const { name, securityContext } = container;
  const context = (securityContext ?? {}) as { readonly seccompProfile?: unknown; readonly appArmorProfile?: unknown };
  const warnings: string[] = [];
  if (annotations[seccompPrefix + name] !== undefined && context.seccompProfile === undefined) {
    warnings.push(
      `${annotationsPath}[${seccompPrefix}${name}]: non-functional in v1.27+; use the "seccompProfile" field instead`,
    );
  }
  if (isTemplate && annotations[apparmorPrefix + name] !== undefined && context.appArmorProfile === undefined) {
    warnings.push(
      `${annotationsPath}[${apparmorPrefix}${name}]: deprecated since v1.30; use the "appArmorProfile" field instead`,
    );
  }
  return warnings;
}

/** Warns about duplicate environment variables. There is no warning if the second value refers to the first one. */
function environmentWarnings(env: readonly EnvVar[], path: string): readonly string[] {
  const seen = new Set<string>();
  return env.flatMap(({ name, value = '', valueFrom }, index) => {
    const isHiding = valueFrom !== undefined || value === `$(${name})` || !value.includes(`$(${name})`);
    const isRepeated = seen.has(name);
    seen.add(name);
    if (!isRepeated || !isHiding) return [];
    return [
      `${at(path, index)}: hides previous definition of ${JSON.stringify(name)}, which may be dropped when using apply`,
    ];
  });
}

function portWarnings(placed: readonly PlacedContainer[]): readonly string[] {
  const known: { readonly port: ContainerPort; readonly path: string }[] = [];
  const warnings: string[] = [];
  for (const { container, path } of placed) {
    for (const [index, port] of (container.ports ?? []).entries()) {
      const fieldPath = at(child(path, 'ports'), index);
      const { name = '', hostPort = 0, containerPort, protocol = 'TCP', hostIP = '' } = port;
      if (hostIP !== '' && hostPort === 0) {
        const text = `{Name:${name} HostPort:0 ContainerPort:${containerPort} Protocol:${protocol} HostIP:${hostIP}}`;
        warnings.push(`${fieldPath}: hostIP set without hostPort: ${text}`);
      }
      for (const other of known) {
        const clash = clashOf(port, other.port);
        if (clash !== null) warnings.push(`${fieldPath}: ${clash} port definition with ${other.path}`);
      }
      known.push({ port, path: fieldPath });
    }
  }
  return warnings;
}

function clashOf(port: ContainerPort, other: ContainerPort): string | null {
  const { hostPort = 0, hostIP = '', protocol = 'TCP' } = port;
  if (port.containerPort !== other.containerPort || protocol !== (other.protocol ?? 'TCP')) return null;
  const isSamePort = hostPort === (other.hostPort ?? 0);
  if (isSamePort && hostIP === (other.hostIP ?? '')) return 'duplicate';
  if (hostPort === 0 || (other.hostPort ?? 0) === 0) return 'overlapping';
  return isSamePort && (hostIP === '' || (other.hostIP ?? '') === '') ? 'dangerously ambiguous' : null;
}

function portNameWarnings(placed: readonly PlacedContainer[]): readonly string[] {
  const first = new Map<string, string>();
  return placed.flatMap(({ container, path }) =>
    (container.ports ?? []).flatMap(({ name = '' }, index) => {
      const fieldPath = at(child(path, 'ports'), index);
      const known = first.get(name);
      if (name === '' || known === undefined) {
        first.set(name, fieldPath);
        return [];
      }
      const text = `services and probes that select ports by name will use ${known}`;
      return [`${fieldPath}: duplicate port name ${JSON.stringify(name)} with ${known}, ${text}`];
    }),
  );
}
