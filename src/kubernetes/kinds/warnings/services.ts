/** Warnings about Services and their endpoints. Models kubernetes pkg/api/service/warnings.go. */
import { annotationsOf, type KubeObject, labelsOf } from '../../api/object-meta.ts';
import type { Endpoints } from '../endpoints/types.ts';
import type { EndpointSlice } from '../endpointslice/types.ts';
import type { Features } from '../features/features.ts';
import type { Service } from '../service/types.ts';
import { hintsAnnotation, topologyAnnotation } from '../service/validate.ts';
import { addressWarnings, networkWarnings } from './addresses.ts';

const endpointsManagerLabel = 'endpoints.kubernetes.io/managed-by';
const sliceManagerLabel = 'endpointslice.kubernetes.io/managed-by';
const sliceManagers = new Set(['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io']);

function addressesOf(path: string, list: readonly (string | undefined)[] | undefined): readonly string[] {
  return (list ?? []).flatMap((text, index) => addressWarnings(`${path}[${index}]`, text));
}

export function serviceWarnings(service: Service, _old: Service | null, { minor }: Features): readonly string[] {
  const { spec } = service;
  const {
    type = 'ClusterIP',
    externalIPs = [],
    externalName = '',
    loadBalancerIP = '',
    sessionAffinity = 'None',
  } = spec;
  const isHeadless = type === 'ClusterIP' && spec.clusterIP === 'None';
  const isNamed = type === 'ExternalName';
  const says = (isSo: boolean, text: string): readonly string[] => (isSo ? [text] : []);
  return [
    ...says(
      annotationsOf(service)[hintsAnnotation] !== undefined,
      `annotation ${hintsAnnotation} is deprecated, please use ${topologyAnnotation} instead`,
    ),
    ...addressesOf('spec.clusterIPs', isHeadless ? [] : spec.clusterIPs),
    ...says(isHeadless && loadBalancerIP !== '', 'spec.loadBalancerIP is ignored for headless services'),
    ...says(isHeadless && externalIPs.length > 0, 'spec.externalIPs is ignored for headless services'),
    ...says(isHeadless && sessionAffinity !== 'None', 'spec.SessionAffinity is ignored for headless services'),
    ...addressesOf('spec.externalIPs', externalIPs),
    ...says(
      minor >= 36 && externalIPs.length > 0 && !isHeadless && !isNamed,
      'spec.externalIPs is deprecated and may no longer be implemented in some clusters',
    ),
    ...addressWarnings('spec.loadBalancerIP', loadBalancerIP),
    ...(spec.loadBalancerSourceRanges ?? []).flatMap((range, index) =>
      networkWarnings(`spec.loadBalancerSourceRanges[${index}]`, range),
    ),
    ...says(isNamed && externalIPs.length > 0, 'spec.externalIPs is ignored when spec.type is "ExternalName"'),
    ...says(!isNamed && externalName !== '', 'spec.externalName is ignored when spec.type is not "ExternalName"'),
    ...says(
      minor >= 35 && spec.trafficDistribution === 'PreferClose',
      'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"',
    ),
  ];
}

/** Endpoints from the endpoints controller cause no warnings, because users cannot change them. */
export function endpointsWarnings(endpoints: Endpoints): readonly string[] {
  if (labelsOf(endpoints)[endpointsManagerLabel] === 'endpoint-controller') return [];
  return (endpoints.subsets ?? []).flatMap(({ addresses = [], notReadyAddresses = [] }, index) =>
    Object.entries({ addresses, notReadyAddresses }).flatMap(([name, list]) =>
      list.flatMap(({ ip }, position) => addressWarnings(`subsets[${index}].${name}[${position}].ip`, ip)),
    ),
  );
}

export function endpointSliceWarnings(slice: EndpointSlice, old: EndpointSlice | null): readonly string[] {
  const type = slice.addressType === 'FQDN' && old === null ? ['spec.addressType: FQDN endpoints are deprecated'] : [];
  if (sliceManagers.has(labelsOf(slice)[sliceManagerLabel] ?? '')) return type;
  return [
    ...type,
    ...(slice.endpoints ?? []).flatMap(({ addresses }, index) =>
      addressesOf(`endpoints[${index}].addresses`, addresses),
    ),
  ];
}

interface Peer {
  readonly ipBlock?: { readonly cidr?: string; readonly except?: readonly string[] };
}

interface NetworkPolicy extends KubeObject {
  readonly spec?: {
    readonly ingress?: readonly { readonly from?: readonly Peer[] }[];
    readonly egress?: readonly { readonly to?: readonly Peer[] }[];
  };
}

export function networkPolicyWarnings({ spec }: NetworkPolicy): readonly string[] {
  const ofPeers = (path: string, peers: readonly Peer[] = []): readonly string[] =>
    peers.flatMap(({ ipBlock }, index) => [
      ...networkWarnings(`${path}[${index}].ipBlock.cidr`, ipBlock?.cidr),
      ...(ipBlock?.except ?? []).flatMap((range, position) =>
        networkWarnings(`${path}[${index}].ipBlock.except[${position}]`, range),
      ),
    ]);
  return [
    ...(spec?.ingress ?? []).flatMap(({ from }, index) => ofPeers(`spec.ingress[${index}].from`, from)),
    ...(spec?.egress ?? []).flatMap(({ to }, index) => ofPeers(`spec.egress[${index}].to`, to)),
  ];
}
