/**
 * The Node object as its kubelet writes it. Models kubernetes pkg/kubelet/kubelet_node_status.go and
 * nodestatus/setters.go.
 */
import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { type Condition, findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { ContainerImage, Node, NodeStatus, NodeSystemInfo } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Taint } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';

/** The configuration of a node. */
export interface NodeDescription {
  readonly name: string;
  readonly address: string;
  readonly capacity: ResourceList;
  /** The resources that pods can request; absent: all of the capacity. */
  readonly allocatable?: ResourceList;
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly Taint[];
  readonly architecture?: string;
  readonly kernelVersion?: string;
  readonly osImage?: string;
  /** The failure zone of the node, as a label by which the scheduler spreads pods. */
  readonly zone?: string;
  /** Whether the node is a virtual machine, as a label. */
  readonly isVirtual?: boolean;
  /** Static pods: they run whatever the API says, and the API shows them as mirror pods. */
  readonly staticPods?: readonly Pod[];
}

const noTroubles: NodeTroubles = { isShuttingDown: false, hasMemoryPressure: false };

const kubeletVersion = 'v1.36.0';

export const defaultNodeCapacity: ResourceList = {
  cpu: '4',
  memory: '16Gi',
  'ephemeral-storage': '100Gi',
  'hugepages-1Gi': '0',
  'hugepages-2Mi': '0',
  pods: '110',
};

/** Problems of a node, apart from those of its runtime. */
export interface NodeTroubles {
  readonly isShuttingDown: boolean;
  readonly hasMemoryPressure: boolean;
}

/** The name and version of the runtime, and whether it responds. */
export interface RuntimeHealth {
  readonly name: string;
  readonly version: string;
  readonly isReachable: boolean;
  /** Why the node cannot run Linux containers. Empty if it can. Absent if it uses another runtime by default. */
  readonly blocker?: string;
}

/** Returns the object by which a node registers. */
export function nodeObjectOf(
  description: NodeDescription,
  runtime: RuntimeHealth,
  wallMs: WallMs,
  images: readonly ContainerImage[] = [],
): Node {
  const { name, labels, taints } = description;
  const status = nodeStatusOf(description, runtime, undefined, wallMs);
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { ...ownLabels(description), ...labels } },
    spec: taints === undefined ? {} : { taints },
    status: images.length === 0 ? status : { ...status, images },
  };
}

/** Returns the labels that the kubelet sets again if others change them. */
export function ownLabels({
  name,
  architecture = 'amd64',
  zone,
  isVirtual,
}: NodeDescription): Readonly<Record<string, string>> {
  return {
    'beta.kubernetes.io/arch': architecture,
    'beta.kubernetes.io/os': 'linux',
    'kubernetes.io/arch': architecture,
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
    ...(zone === undefined ? {} : { 'topology.kubernetes.io/zone': zone }),
    ...(isVirtual === undefined ? {} : { 'threemaster.dev/virtual': String(isVirtual) }),
  };
}

/**
 * Tells whether the node lifecycle controller has marked the node as unreachable: only it writes the status Unknown.
 */
export function isTakenForDead({ status }: Node): boolean {
  return findCondition(status?.conditions, 'Ready')?.status === 'Unknown';
}

/** Returns the current status. A condition that has not changed keeps its transition time from `former`. */
export function nodeStatusOf(
  description: NodeDescription,
  runtime: RuntimeHealth,
  former: NodeStatus | undefined,
  wallMs: WallMs,
  troubles: NodeTroubles = noTroubles,
): NodeStatus {
  const { capacity, allocatable = capacity, address, name } = description;
  return {
    capacity,
    allocatable,
    conditions: conditionsOf(runtime, troubles, former?.conditions ?? [], timestampSeconds(wallMs)),
    addresses: [
      { type: 'InternalIP', address },
      { type: 'Hostname', address: name },
    ],
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    nodeInfo: nodeInfoOf(description, runtime),
  };
}

function nodeInfoOf(description: NodeDescription, { name, version }: RuntimeHealth): NodeSystemInfo {
  const { architecture = 'amd64', kernelVersion = '6.0.0-threemaster', osImage = 'Threemaster' } = description;
  return {
    machineID: description.name,
    systemUUID: description.name,
    bootID: description.name,
    kernelVersion,
    osImage,
    containerRuntimeVersion: `${name}://${version}`,
    kubeletVersion,
    kubeProxyVersion: '',
    operatingSystem: 'linux',
    architecture,
  };
}

type Finding = readonly [type: string, status: Condition['status'], reason: string, message: string];

/** The node stays ready without Linux containers, because it can run the pods of other runtimes. */
function containersCondition({ blocker }: RuntimeHealth): readonly Finding[] {
  if (blocker === undefined) return [];
  if (blocker === '') return [['LinuxContainers', 'True', 'ToolsInstalled', 'the node can run Linux containers']];
  return [['LinuxContainers', 'False', 'ToolsMissing', blocker]];
}

function conditionsOf(
  runtime: RuntimeHealth,
  { isShuttingDown, hasMemoryPressure }: NodeTroubles,
  former: readonly Condition[],
  now: string,
): readonly Condition[] {
  const isReady = runtime.isReachable && !isShuttingDown;
  const findings: readonly Finding[] = [
    hasMemoryPressure
      ? ['MemoryPressure', 'True', 'KubeletHasInsufficientMemory', 'kubelet has insufficient memory available']
      : ['MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'],
    ['DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'],
    ['PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'],
    isReady
      ? ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status']
      : ['Ready', 'False', 'KubeletNotReady', isShuttingDown ? 'node is shutting down' : 'container runtime is down'],
    ...containersCondition(runtime),
  ];
  return findings.map(([type, status, reason, message]) => {
    const known = former.find((condition) => condition.type === type);
    const lastTransitionTime = known?.status === status ? (known.lastTransitionTime ?? now) : now;
    return { type, status, lastHeartbeatTime: now, lastTransitionTime, reason, message };
  });
}
