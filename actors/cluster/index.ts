/** The public entry point of the package: everything that programs can import from 'threemaster'. */
import { clientNodeHint } from './api/client-node-hint.ts';

export type { BugName } from '../../src/base/bugs.ts';
export type { Random } from '../../src/base/random.ts';
export type {
  ClusterEvent as SchedulingEvent,
  ClusterEventType as SchedulingEventType,
  NodeChangeType,
  PlacedPodChangeType,
} from '../../src/control-plane/scheduler/cluster-event.ts';
export type {
  ConfigurablePoint,
  PluginReference,
  PluginSet,
  ProfileConfiguration,
  SchedulerConfiguration,
} from '../../src/control-plane/scheduler/configuration.ts';
export type { DevicePlan, DevicePlans, PlannedDevice } from '../../src/control-plane/scheduler/device-plans.ts';
export type { Listers, Listers as Surroundings } from '../../src/control-plane/scheduler/listers.ts';
export type { MatchCounts, MatchScope } from '../../src/control-plane/scheduler/match-index.ts';
export type { NodeInfo } from '../../src/control-plane/scheduler/node-info.ts';
export type { Nominations } from '../../src/control-plane/scheduler/nominations.ts';
export type * from '../../src/control-plane/scheduler/plugin.ts';
/** `Verdict` is the former name of `PluginStatus`. */
export type {
  PluginStatus,
  PluginStatus as Verdict,
  Rejection,
  RejectionType,
} from '../../src/control-plane/scheduler/plugin-status.ts';
export type { HostPort, PodInfo } from '../../src/control-plane/scheduler/pod-info.ts';
export type { PluginArguments, PluginFactory, SchedulerPlugins } from '../../src/control-plane/scheduler/registry.ts';
export type { Amounts } from '../../src/control-plane/scheduler/resources.ts';
export type { Placement, Snapshot } from '../../src/control-plane/scheduler/snapshot.ts';
export type { Tally } from '../../src/control-plane/scheduler/tally.ts';
export type { PlacedTerm, TermGroup, TermIndex } from '../../src/control-plane/scheduler/term-index.ts';
export type { VolumePlan, VolumePlans } from '../../src/control-plane/scheduler/volume-plans.ts';
export type { Writer } from '../../src/control-plane/scheduler/writer.ts';
export type { Json, JsonObject } from '../../src/kubernetes/api/json/json.ts';
export type {
  KubernetesObject,
  NewMetadata,
  NewObject,
  ObjectManager,
  ObjectMetadata,
  ObjectName,
  ObjectOwner,
  TypedObject,
} from '../../src/kubernetes/api/kubernetes-object.ts';
export type { StringMap } from '../../src/kubernetes/api/object-meta.ts';
export type { PatchType, Verb } from '../../src/kubernetes/api/request.ts';
export type { LabelSelector } from '../../src/kubernetes/api/selectors/label-selector.ts';
export type { Status, StatusCause, StatusDetails, StatusReason } from '../../src/kubernetes/api/status.ts';
export type { Kubeconfig } from '../../src/kubernetes/http/kubeconfig.ts';
export type { ConfigMap } from '../../src/kubernetes/kinds/configmap/strategy.ts';
export type { ControllerRevision } from '../../src/kubernetes/kinds/controllerrevision/strategy.ts';
export type { CronJob } from '../../src/kubernetes/kinds/cronjob/types.ts';
export type { CustomResourceDefinition } from '../../src/kubernetes/kinds/customresourcedefinition/types.ts';
export type { DaemonSet } from '../../src/kubernetes/kinds/daemonset/strategy.ts';
export type { Deployment } from '../../src/kubernetes/kinds/deployment/strategy.ts';
export type { Endpoints } from '../../src/kubernetes/kinds/endpoints/types.ts';
export type { EndpointSlice } from '../../src/kubernetes/kinds/endpointslice/types.ts';
export type { Event as KubernetesEvent } from '../../src/kubernetes/kinds/event/types.ts';
export type { HorizontalPodAutoscaler } from '../../src/kubernetes/kinds/horizontalpodautoscaler/types.ts';
export type { Ingress, IngressClass } from '../../src/kubernetes/kinds/ingress/types.ts';
export type { Job } from '../../src/kubernetes/kinds/job/types.ts';
export type { Lease } from '../../src/kubernetes/kinds/lease/strategy.ts';
export type { LimitRange } from '../../src/kubernetes/kinds/limitrange/strategy.ts';
export type { Namespace } from '../../src/kubernetes/kinds/namespace/strategy.ts';
export type { NetworkPolicy } from '../../src/kubernetes/kinds/networkpolicy/strategy.ts';
export type { Node } from '../../src/kubernetes/kinds/node/strategy.ts';
export type { PersistentVolume } from '../../src/kubernetes/kinds/persistentvolume/types.ts';
export type { PersistentVolumeClaim } from '../../src/kubernetes/kinds/persistentvolumeclaim/types.ts';
export type { Taint } from '../../src/kubernetes/kinds/pod/scheduling-types.ts';
export type { Pod } from '../../src/kubernetes/kinds/pod/types.ts';
export type { PodDisruptionBudget } from '../../src/kubernetes/kinds/poddisruptionbudget/strategy.ts';
export type { PriorityClass } from '../../src/kubernetes/kinds/priorityclass/strategy.ts';
export type { ReplicaSet } from '../../src/kubernetes/kinds/replicaset/strategy.ts';
export type { ReplicationController } from '../../src/kubernetes/kinds/replicationcontroller/strategy.ts';
export type { ResourceQuota } from '../../src/kubernetes/kinds/resourcequota/types.ts';
export type { Binding as RoleBinding, Role } from '../../src/kubernetes/kinds/role/strategy.ts';
export type { RuntimeClass } from '../../src/kubernetes/kinds/runtimeclass/strategy.ts';
export type { Secret } from '../../src/kubernetes/kinds/secret/strategy.ts';
export type { Service } from '../../src/kubernetes/kinds/service/types.ts';
export type { ServiceAccount } from '../../src/kubernetes/kinds/serviceaccount/types.ts';
export type { StatefulSet } from '../../src/kubernetes/kinds/statefulset/strategy.ts';
export type { StorageClass } from '../../src/kubernetes/kinds/storageclass/strategy.ts';
export type {
  ApiRequest,
  ApiResponse,
  NonResourceRequest,
  ResourceRequest,
} from '../../src/kubernetes/protocol/apiserver.ts';
export type { Credential } from '../../src/node/images/challenge.ts';
export type { NodeDescription } from '../../src/node/kubelet/node/node-object.ts';
export type { FileStats, Files, OpenFile } from '../../src/programs/shell/files.ts';
export type { LogLevel } from '../../src/runtime/actor/effect.ts';
export type { SendFailure, SendFailureCode, StreamEndReason } from '../../src/runtime/actor/failure.ts';
export { AskFailedError, StreamEndedError } from '../../src/runtime/actor/failure.ts';
export type { Flow } from '../../src/runtime/actor/flow.ts';
export type { FaultRule } from '../../src/runtime/host/faults.ts';
export type { ActorFault } from '../../src/runtime/host/host-world.ts';
export type { ProgramUser } from '../../src/runtime/ports/programs-port.ts';
export type {
  ForwardedAnswer,
  ForwardedRequest,
  SimulatedExtension,
} from '../../src/runtime/sim/simulated-extensions.ts';
export type { SimulatedWebhook, WebhookReview } from '../../src/runtime/sim/simulated-webhooks.ts';
export type { Event as StoreEvent } from '../../src/store/mvcc/event.ts';
export type { KeyRange } from '../../src/store/mvcc/key-range.ts';
export type { KeyValue, LeaseId, Revision } from '../../src/store/mvcc/key-value.ts';
export type { Compare, Operation, OperationResult, Transaction } from '../../src/store/mvcc/transaction.ts';
export type { Fence } from '../../src/store/replica/recipes/election.ts';
export type { ReplicaSettings } from '../../src/store/replica/replica-options.ts';
export type { StoreReply, StoreRequest, StoreStatus } from '../../src/store/replica/store-request.ts';
export type {
  ClusterStatus,
  LifeState,
  MemberStatus,
  PartStatus,
  ThreadStatus,
} from '../../src/tools/cli/cluster-status.ts';
export type { RecoveryReport } from '../../src/tools/cli/recovery.ts';
export type { FaultName } from '../../src/tools/lab/faults/kinds.ts';
export type {
  FaultAction,
  FaultDuration,
  FaultMoment,
  FaultPlan,
  FaultPods,
  FaultStep,
  FaultTarget,
  FaultTiming,
} from '../../src/tools/lab/faults/plan.ts';
export { FaultPlanError } from '../../src/tools/lab/faults/plan-error.ts';
export { readyFaultPlans } from '../../src/tools/lab/faults/ready-plans.ts';
export type { FaultProgress, FaultReport, InjectedFault } from '../../src/tools/lab/faults/report.ts';
export type { SpentTime } from '../../src/tools/why/spent-time.ts';
export type { Why, WhyStep } from '../../src/tools/why/why.ts';
export type { Container, ContainerMain } from '../container/container.ts';
export type { ContainerFiles } from '../container/container-files.ts';
export type {
  Input as ContainerInput,
  Output as ContainerOutput,
  Waiting as ContainerInputChunk,
} from '../container/container-streams.ts';
export type { ShellFiles } from '../container/shell-files.ts';
export type {
  ActorApi,
  ActorApplyOptions,
  ActorPatchOptions,
  ActorReference,
  ActorWatchOptions,
  ObjectChange,
} from '../custom/actor-api.ts';
export type { CustomActor, CustomActorContext, CustomEffect } from '../custom/custom-actor.ts';
export type { Hold, Hold as ActorLockHandle } from '../custom/locks.ts';
export type { ImageLayer } from '../io/images/image-archive.ts';
export type { ImageContent } from '../io/images/image-push.ts';
export { TextFileError } from '../io/text-file.ts';
export type { RuntimeHandler } from '../kubelet/runtime-handlers.ts';
export {
  type ApiClient,
  type ApiEvent,
  type DeleteOptions,
  type EvictionOptions,
  type ListOptions,
  type NamedKind,
  type PatchOptions,
  type ReadOptions,
  type Reference,
  StatusError,
  type UpdateOptions,
  type WatchError,
  type WatchOptions,
} from './api/api-client.ts';
export type { Applied, ApplyOptions } from './api/apply-manifest.ts';
export type { CoordinationOptions, Held, Held as LockHandle } from './api/coordination.ts';
export type { SpawnOptions } from './api/custom-actors.ts';
export type { MetricPublisher, MetricReference, MetricValue } from './api/metric-publisher.ts';
export type { Published, PublishOptions } from './api/published-ports.ts';
export type { PushedImage } from './api/push-image.ts';
export type { SavedSnapshot } from './api/snapshot.ts';
export {
  StoreClient,
  type StoreReplyOf,
  StoreRequestError,
  type StoreRequestOptions,
  textOf,
} from './api/store-client.ts';
export { type WaitCondition, type WaitOptions, WaitTimeoutError } from './api/waits.ts';
export type { WhyOptions } from './api/why.ts';
export { Cluster } from './cluster.ts';
export type { ClusterMembers } from './cluster-members.ts';
export type { Dashboard, DashboardOptions } from './dashboard/dashboard.ts';
export type { ClusterEvent, Leadership, LogEntry, ObservedMessage } from './events.ts';
export type { SlownessOptions } from './fabric/faults.ts';
export type { FaultPlans, FaultRunOptions } from './faults/fault-plans.ts';
export type { Access, EtcdAccess, KubeConfigOptions } from './folder/access.ts';
export type { ForkOptions } from './lifecycle/fork-cluster.ts';
export { ForkError, type ForkErrorCode } from './lifecycle/fork-error.ts';
export type { JoinOptions } from './lifecycle/machines.ts';
export { recoverDataDirectory } from './lifecycle/recover.ts';
export { Member } from './member.ts';
export { MembershipError, type MembershipErrorCode } from './membership/membership-error.ts';
export { RecoveryError, type RecoveryErrorCode } from './membership/recovery-error.ts';
export type { ApiServerOptions } from './options/api-server-options.ts';
export type { CniOptions } from './options/cni-options.ts';
export type { MachineProfile } from './options/machines.ts';
export type { Manifest } from './options/manifest.ts';
export type { NodeGroupOptions } from './options/node-group-options.ts';
export {
  type ClusterOptions,
  ClusterOptionsError,
  type RegistryOptions,
} from './options/options.ts';
export type { SchedulerOptions } from './options/scheduler-options.ts';
export { type ProfileName, type TimingOptions, type TimingProfile, timingProfiles } from './options/timing.ts';
export type { StoreMemberStatus } from './reports/status.ts';
export type { ClusterExtensions } from './servers/extensions.ts';
export type { InstalledServer, InstallFiles, InstallOptions } from './servers/own-server.ts';
export type { ClusterWebhooks, InstalledWebhooks, WebhookFiles, WebhookInstallOptions } from './servers/webhooks.ts';
export type { SpawnedActor } from './spawned-actor.ts';

const hint = clientNodeHint(process.versions.node);
// process.emitWarning would write a moment later, and the failed import may have ended the process by then.
if (hint !== null) process.stderr.write(`threemaster: ${hint}\n`);

export { deleteKey, isAbsent, putKey, readKey, valueIs } from './api/transaction-parts.ts';
