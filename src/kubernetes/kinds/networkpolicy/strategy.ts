/**
 * The rules for creating and changing NetworkPolicies. Models kubernetes pkg/apis/networking/v1/defaults.go and
 * validation.
 */

import { contains, parseSloppyCidr } from '../../../base/ip-address.ts';
import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { setDefault } from '../../api/json/json.ts';
import { checkPortNumber } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { type LabelSelectorSpec, validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { checkedLegacyCidr } from '../address-checks.ts';
import type { Features } from '../features/features.ts';
import { checkedPort } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** A range of addresses in a NetworkPolicy of networking.k8s.io/v1. */
interface IpBlock {
  readonly cidr: string;
  readonly except?: readonly string[];
}

export interface NetworkPolicyPeer {
  readonly podSelector?: LabelSelectorSpec;
  readonly namespaceSelector?: LabelSelectorSpec;
  readonly ipBlock?: IpBlock;
}

export interface NetworkPolicyPort {
  readonly protocol?: string;
  /** A number, or the name of a container port. Default: all ports. */
  readonly port?: number | string;
  readonly endPort?: number;
}

export interface NetworkPolicy extends KubeObject {
  readonly spec?: {
    /** Default: all pods of the namespace. */
    readonly podSelector?: LabelSelectorSpec;
    readonly policyTypes?: readonly string[];
    readonly ingress?: readonly {
      readonly ports?: readonly NetworkPolicyPort[];
      readonly from?: readonly NetworkPolicyPeer[];
    }[];
    readonly egress?: readonly {
      readonly ports?: readonly NetworkPolicyPort[];
      readonly to?: readonly NetworkPolicyPeer[];
    }[];
  };
}

const policyTypes = ['Ingress', 'Egress'];
const protocols = ['TCP', 'UDP', 'SCTP'];

export const networkPolicyStrategy: RestStrategy<NetworkPolicy> = {
  hasGeneration: true,
  setDefaults({ spec }) {
    if (spec === undefined) return;
    const { ingress = [], egress = [] } = spec;
    for (const port of [...ingress, ...egress].flatMap(({ ports = [] }) => ports)) setDefault(port, 'protocol', 'TCP');
    if ((spec.policyTypes ?? []).length === 0) {
      (spec as { policyTypes?: readonly string[] }).policyTypes = egress.length > 0 ? policyTypes : ['Ingress'];
    }
  },
  validate: validatePolicy,
};

function validatePolicy({ spec = {} }: NetworkPolicy, features: Features): FieldError[] {
  const { podSelector = {}, ingress = [], egress = [], policyTypes: types = [] } = spec;
  const errors = validateLabelSelector(podSelector, 'spec.podSelector');
  for (const [index, { ports = [], from = [] }] of ingress.entries()) {
    errors.push(...validateRule(ports, from, 'from', at('spec.ingress', index), features));
  }
  for (const [index, { ports = [], to = [] }] of egress.entries()) {
    errors.push(...validateRule(ports, to, 'to', at('spec.egress', index), features));
  }
  if (types.length > policyTypes.length) {
    return [...errors, invalid('spec.policyTypes', types, 'may not specify more than two policyTypes')];
  }
  const unknown = types.flatMap((type, index) =>
    policyTypes.includes(type) ? [] : [notSupported(at('spec.policyTypes', index), type, policyTypes)],
  );
  return [...errors, ...unknown];
}

function validateRule(
  ports: readonly NetworkPolicyPort[],
  peers: readonly NetworkPolicyPeer[],
  direction: 'from' | 'to',
  path: string,
  features: Features,
): FieldError[] {
  return [
    ...ports.flatMap((port, index) => validatePort(port, at(child(path, 'ports'), index))),
    ...peers.flatMap((peer, index) => validatePeer(peer, at(child(path, direction), index), features)),
  ];
}

function validatePort({ protocol, port, endPort }: NetworkPolicyPort, path: string): FieldError[] {
  const isKnown = protocol === undefined || protocols.includes(protocol);
  const errors = isKnown ? [] : [notSupported(child(path, 'protocol'), protocol, protocols)];
  if (port !== undefined) errors.push(...checkedPort(child(path, 'port'), port));
  if (endPort === undefined) return errors;
  const fieldPath = child(path, 'endPort');
  if (typeof port !== 'number') {
    const cause = port === undefined ? 'not specified' : 'non-numeric';
    return [...errors, invalid(fieldPath, endPort, `may not be specified when \`port\` is ${cause}`)];
  }
  if (endPort < port) errors.push(invalid(fieldPath, port, 'must be greater than or equal to `port`'));
  return [...errors, ...checkPortNumber(endPort).map((detail) => invalid(fieldPath, endPort, detail))];
}

function validatePeer(
  { podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer,
  path: string,
  features: Features,
): FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, selector] of Object.entries({ podSelector, namespaceSelector })) {
    if (selector !== undefined) errors.push(...validateLabelSelector(selector, child(path, name)));
  }
  if (ipBlock !== undefined) errors.push(...validateBlock(ipBlock, child(path, 'ipBlock'), features));
  const hasSelector = podSelector !== undefined || namespaceSelector !== undefined;
  if (!hasSelector && ipBlock === undefined) return [required(path, 'must specify a peer')];
  if (!hasSelector || ipBlock === undefined) return errors;
  return [...errors, forbiddenField(path, 'may not specify both ipBlock and another peer')];
}

function validateBlock({ cidr = '', except = [] }: IpBlock, path: string, features: Features): FieldError[] {
  if (cidr === '') return [required(child(path, 'cidr'))];
  const errors = checkedLegacyCidr(child(path, 'cidr'), cidr, features);
  const whole = parseSloppyCidr(cidr);
  if (whole === undefined) return errors;
  for (const [index, range] of except.entries()) {
    const fieldPath = at(child(path, 'except'), index);
    errors.push(...checkedLegacyCidr(fieldPath, range, features));
    const part = parseSloppyCidr(range);
    const isWithin = part === undefined || (part.length > whole.length && contains(whole, part.address));
    if (!isWithin) errors.push(invalid(fieldPath, range, 'must be a strict subset of `cidr`'));
  }
  return errors;
}
