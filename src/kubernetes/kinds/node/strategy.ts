/** The rules for creating and changing Nodes. Models kubernetes pkg/registry/core/node/strategy.go. */

import { parseSloppyCidr } from '../../../base/ip-address.ts';
import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  internalFieldError,
  invalid,
} from '../../api/field-error.ts';
import { equalSemantic, type Mutable, setDefault } from '../../api/json/json.ts';
import { checkLabelValue, checkQualifiedName } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedLegacyCidr, isOneForEachFamily } from '../address-checks.ts';
import type { Condition } from '../condition.ts';
import { Features } from '../features/features.ts';
import { checkedName, requiredChoice } from '../field-checks.ts';
import type { Taint } from '../pod/scheduling-types.ts';
import { checkedResourceAmount, isExtendedResource, roundResources } from '../resource-checks.ts';
import type { ResourceList } from '../resource-list.ts';
import type { RestStrategy } from '../rest-strategy.ts';

export interface NodeSpec {
  readonly podCIDR?: string;
  readonly podCIDRs?: readonly string[];
  readonly providerID?: string;
  readonly externalID?: string;
  readonly unschedulable?: boolean;
  readonly taints?: readonly Taint[];
}

export interface NodeAddress {
  readonly type: 'InternalIP' | 'ExternalIP' | 'Hostname' | 'InternalDNS' | 'ExternalDNS';
  readonly address: string;
}

export interface NodeSystemInfo {
  readonly machineID: string;
  readonly systemUUID: string;
  readonly bootID: string;
  readonly kernelVersion: string;
  readonly osImage: string;
  readonly containerRuntimeVersion: string;
  readonly kubeletVersion: string;
  readonly kubeProxyVersion: string;
  readonly operatingSystem: string;
  readonly architecture: string;
  readonly swap?: { readonly capacity?: number };
}

export interface ContainerImage {
  readonly names?: readonly string[];
  readonly sizeBytes?: number;
}

export interface NodeStatus {
  readonly capacity?: ResourceList;
  readonly allocatable?: ResourceList;
  readonly phase?: string;
  readonly conditions?: readonly Condition[];
  readonly addresses?: readonly NodeAddress[];
  readonly daemonEndpoints?: { readonly kubeletEndpoint?: { readonly Port: number } };
  readonly nodeInfo?: NodeSystemInfo;
  /** The unique names of volumes that the kubelet has mounted or is about to mount. The kubelet writes this field. */
  readonly volumesInUse?: readonly string[];
  /** The attach/detach controller writes this field. */
  readonly volumesAttached?: readonly { readonly name: string; readonly devicePath: string }[];
  /** The images on the node, the largest first. The kubelet writes this field. */
  readonly images?: readonly ContainerImage[];
}

/** Node: a machine that runs pods, or an actor that simulates one. */
export interface Node extends KubeObject {
  readonly spec: NodeSpec;
  readonly status?: NodeStatus;
}

export const nodeStrategy: RestStrategy<Node> = {
  // A kubelet registers its node with the addresses and the capacity in a single request.
  keepsStatusOnCreate: true,
  fieldLabels: ['spec.unschedulable'],
  selectableFields: ({ spec }) => ({ 'spec.unschedulable': String(spec?.unschedulable ?? false) }),
  setDefaults({ spec, status }) {
    if (status?.capacity !== undefined) setDefault(status, 'allocatable', { ...status.capacity });
    roundResources(status?.capacity, status?.allocatable);
    if (spec === undefined) return;
    const first = spec.podCIDRs?.[0];
    if (spec.podCIDR === undefined) {
      if (first !== undefined && first !== '') setDefault(spec, 'podCIDR', first);
    } else if (spec.podCIDR !== first) (spec as Mutable<NodeSpec>).podCIDRs = [spec.podCIDR];
  },
  prepareForCreate({ spec, status }) {
    // Kubelets no longer take their configuration from the API.
    delete (spec as { configSource?: unknown }).configSource;
    delete (status as { config?: unknown } | undefined)?.config;
  },
  prepareForUpdate({ spec }, old) {
    if (!('configSource' in old.spec)) delete (spec as { configSource?: unknown }).configSource;
  },
  prepareForStatusUpdate(node, old) {
    if (!('config' in (old.status ?? {}))) delete (node.status as { config?: unknown } | undefined)?.config;
    offerExtendedResources(node, old);
  },
  validateStatusUpdate: ({ status = {} }) => [...validateAmounts(status), ...validateAddresses(status)],
  validate: validateNode,
  validateUpdate: (next, old) => [
    ...validateOnceSet(next, old, 'podCIDRs', 'podCIDR'),
    ...validateOnceSet(next, old, 'providerID', 'providerID'),
    ...(next.spec.externalID === old.spec.externalID ? [] : [forbiddenField('spec.externalID', 'may not be updated')]),
    ...validateAddresses(next.status ?? {}),
  ],
};

/**
 * Copies changes of extended resources from `capacity` to `allocatable`, so that pods can request a new resource at
 * once. In Kubernetes, the kubelet does this with its next status (pkg/kubelet/nodestatus/setters.go). If the client
 * changes `allocatable` itself, that value is kept.
 */
function offerExtendedResources(node: Node, old: Node): void {
  const status = node.status as Mutable<NodeStatus> | undefined;
  if (status?.capacity === undefined) return;
  const before = old.status?.capacity ?? {};
  const offered = old.status?.allocatable ?? {};
  const allocatable: Record<string, string> = { ...status.allocatable };
  for (const name of new Set([...Object.keys(before), ...Object.keys(status.capacity)])) {
    const amount = status.capacity[name];
    if (!isExtendedResource(name) || amount === before[name] || allocatable[name] !== offered[name]) continue;
    // A wrong amount is one error, not two.
    if (amount !== undefined && checkedResourceAmount('', name, amount).length > 0) continue;
    if (amount === undefined) delete allocatable[name];
    else allocatable[name] = amount;
    status.allocatable = allocatable;
  }
}

/** Validates a field that can only be set once. */
function validateOnceSet({ spec }: Node, old: Node, field: 'podCIDRs' | 'providerID', name: string): FieldError[] {
  const former = old.spec?.[field];
  if (former === undefined || equalSemantic(spec?.[field], former)) return [];
  const detail = `node updates may not change ${name} except from "" to valid`;
  return [forbiddenField(`spec.${field}`, detail)];
}

function validateAmounts({ capacity = {}, allocatable = {} }: NodeStatus): FieldError[] {
  return Object.entries({ capacity, allocatable }).flatMap(([list, amounts]) =>
    Object.entries(amounts).flatMap(([name, text]) => checkedResourceAmount(`status.${list}.${name}`, name, text)),
  );
}

function validateAddresses({ addresses = [] }: NodeStatus): FieldError[] {
  const repeated = duplicatesIn(addresses.map(({ type, address }) => JSON.stringify([type, address])));
  return [...repeated].map((index) => duplicate(at('status.addresses', index), addresses[index]));
}

function validateNode({ spec, status = {} }: Node, features: Features): FieldError[] {
  const errors = validateAmounts(status);
  const { capacity: swap = 1 } = status.nodeInfo?.swap ?? {};
  if (swap <= 0) errors.push(invalid('metadata.nodeSwapStatus.capacity', swap, 'must be greater than zero'));
  const known = new Set<string>();
  for (const [index, taint] of (spec?.taints ?? []).entries()) {
    const path = at('metadata.taints', index);
    errors.push(...checkedName(child(path, 'key'), taint.key ?? '', checkQualifiedName));
    const problems = checkLabelValue(taint.value ?? '');
    if (problems.length > 0) errors.push(invalid(child(path, 'value'), taint.value, problems.join(';')));
    errors.push(
      ...requiredChoice(child(path, 'effect'), taint.effect, ['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
    );
    const identity = `${taint.key}:${taint.effect}`;
    if (known.has(identity)) errors.push(duplicate(path, taint, 'taints must be unique by key and effect pair'));
    known.add(identity);
  }
  for (const [index, range] of (spec?.podCIDRs ?? []).entries()) {
    errors.push(...checkedLegacyCidr(at('spec.podCIDRs', index), range, features));
  }
  if (!isOneForEachFamily(spec?.podCIDRs ?? [])) {
    const index = (spec.podCIDRs ?? []).findIndex((range) => parseSloppyCidr(range) === undefined);
    if (index !== -1) {
      const cause = `invalid CIDR[${index}]: <nil> (invalid CIDR address: ${spec.podCIDRs?.[index]})`;
      errors.push(
        internalFieldError('spec.podCIDRs', `invalid PodCIDRs. failed to check with dual stack with error:${cause}`),
      );
    }
    errors.push(invalid('spec.podCIDRs', spec.podCIDRs, 'may specify no more than one CIDR for each IP family'));
  }
  return errors;
}
