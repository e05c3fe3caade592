/** The public entry point of the package: everything that programs can import from `threemaster`. */
import './additions/cluster.ts';

export type { Container, ContainerMain } from './additions/node-pods/container/container.ts';
export type { ContainerFiles } from './additions/node-pods/container/container-files.ts';
export type {
  Input as ContainerInput,
  Output as ContainerOutput,
} from './additions/node-pods/container/container-streams.ts';
export type { BugName } from './base/bugs.ts';
export type { Mark } from './base/marks.ts';
export type { Random } from './base/random.ts';
export type { Access, EtcdAccess } from './cluster/access.ts';
export type { ActorLockHandle, ContextServices } from './cluster/actor-api/context-services.ts';
export type {
  ControllerApi,
  ControllerCache,
  ControllerDefinition,
  ControllerOptions,
  ControllerWatch,
  ReconcileContext,
  ReconcileResult,
} from './cluster/actor-api/controllers/controller-types.ts';
export { defineController } from './cluster/actor-api/controllers/define-controller.ts';
export {
  type ApiClient,
  type ApiEvent,
  type NamedKind,
  StatusError,
  type WatchError,
} from './cluster/api/api-client.ts';
export type {
  CallOptions,
  DeleteOptions,
  EvictionOptions,
  ListOptions,
  PatchOptions,
  ReadOptions,
  Reference,
  UpdateOptions,
  WatchOptions,
} from './cluster/api/api-options.ts';
export type { Applied, ApplyOptions } from './cluster/api/apply-manifest.ts';
export type { CoordinationOptions, LockHandle } from './cluster/api/coordination.ts';
export type { Dashboard, DashboardOptions } from './cluster/api/dashboard.ts';
export { ExecError, type ExecOptions } from './cluster/api/exec-error.ts';
export type { MetricPublisher, MetricReference, MetricValue } from './cluster/api/metric-publisher.ts';
export type { PodLogOptions } from './cluster/api/pod-log.ts';
export type { Published, PublishOptions } from './cluster/api/published-ports.ts';
export type { SpawnOptions } from './cluster/api/spawned-actors.ts';
export { deleteKey, isAbsent, putKey, readKey, revisionIs, valueIs } from './cluster/api/transaction-parts.ts';
export { WaitTimeoutError } from './cluster/api/wait-timeout-error.ts';
export { type WaitCondition, type WaitOptions } from './cluster/api/waits.ts';
export type { WhyOptions } from './cluster/api/why.ts';
export type { ClusterEvent, Leadership, LogEntry, ObservedMessage, RoleLeader } from './cluster/events.ts';
export type { FaultName } from './cluster/faults/core/kinds.ts';
export type {
  FaultAction,
  FaultDuration,
  FaultMoment,
  FaultPlan,
  FaultPods,
  FaultStep,
  FaultTarget,
  FaultTiming,
  FaultTrigger,
} from './cluster/faults/core/plan.ts';
export { FaultPlanError } from './cluster/faults/core/plan-error.ts';
export { readyFaultPlans } from './cluster/faults/core/ready-plans.ts';
export type { FaultProgress, FaultReport, InjectedFault } from './cluster/faults/core/report.ts';
export type { FaultPlans, FaultRunOptions } from './cluster/faults/fault-plans.ts';
export type { ForkOptions } from './cluster/lifecycle/fork-cluster.ts';
export { ForkError, type ForkErrorCode } from './cluster/lifecycle/fork-error.ts';
export type { MemberRestartOptions } from './cluster/lifecycle/graceful-stop.ts';
export { Member } from './cluster/member.ts';
export { MembershipError, type MembershipErrorCode } from './cluster/membership/membership-error.ts';
export type { ApiServerOptions } from './cluster/options/api-server-options.ts';
export type { CniOptions } from './cluster/options/cni-options.ts';
export type { MasterGroup, MasterOptions, MasterPart } from './cluster/options/core/control-plane.ts';
export type { InstalledServer, InstallFiles, InstallOptions } from './cluster/options/install-options.ts';
export type { JoinOptions } from './cluster/options/join-options.ts';
export type { MachineProfile } from './cluster/options/machines.ts';
export type { Manifest } from './cluster/options/manifest.ts';
export type { NodeGroupOptions } from './cluster/options/node-group-options.ts';
export {
  type ClusterOptions,
  ClusterOptionsError,
  type LoadBalancerOptions,
  type RegistryOptions,
  type StartOptions,
} from './cluster/options/options.ts';
export type { SchedulerOptions } from './cluster/options/scheduler-options.ts';
export { type ProfileName, type TimingOptions, type TimingProfile, timingProfiles } from './cluster/options/timing.ts';
export { RecoveryError, type RecoveryErrorCode } from './cluster/recovery/recovery-error.ts';
export type { ActorInfo } from './cluster/reports/core/actor-tree.ts';
export type {
  ClusterStatus,
  LifeState,
  MemberStatus,
  PartStatus,
  ThreadStatus,
} from './cluster/reports/core/cluster-status.ts';
export type { RecoveryOptions, RecoveryReport, SavedSnapshot } from './cluster/reports/core/recovery-report.ts';
export type { StoreMemberStatus } from './cluster/reports/status.ts';
export type { ClusterExtensions } from './cluster/servers/extensions.ts';
export type {
  ClusterWebhooks,
  InstalledWebhooks,
  WebhookFiles,
  WebhookInstallOptions,
} from './cluster/servers/webhooks.ts';
export type { SpawnedActor, TypedActor } from './cluster/spawned-actor.ts';
export type {
  ConfigurablePoint,
  PluginReference,
  PluginSet,
  ProfileConfiguration,
  SchedulerConfiguration,
} from './control-plane/scheduler/configuration.ts';
export type { SpentTime } from './control-plane/why/spent-time.ts';
export type { Why, WhyStep } from './control-plane/why/why.ts';
export type {
  ActorApi,
  ActorApplyOptions,
  ActorPatchOptions,
  ActorReference,
  ActorUpdateOptions,
  ActorWatchOptions,
  ObjectChange,
} from './kubernetes/actor-api/actor-api.ts';
export type { Json, JsonObject } from './kubernetes/api/json/json.ts';
export type {
  KubernetesObject,
  NewMetadata,
  NewObject,
  ObjectManager,
  ObjectMetadata,
  ObjectName,
  ObjectOwner,
  TypedObject,
} from './kubernetes/api/kubernetes-object.ts';
export type { StringMap } from './kubernetes/api/object-meta.ts';
export type { PatchType, Verb } from './kubernetes/api/request.ts';
export type { LabelSelector } from './kubernetes/api/selectors/label-selector.ts';
export type { Status, StatusCause, StatusDetails, StatusReason } from './kubernetes/api/status.ts';
export type { Kubeconfig } from './kubernetes/http/kubeconfig.ts';
export type { ConfigMap } from './kubernetes/kinds/configmap/strategy.ts';
export type { CronJob } from './kubernetes/kinds/cronjob/types.ts';
export type { CustomResourceDefinition } from './kubernetes/kinds/customresourcedefinition/types.ts';
export type { DaemonSet } from './kubernetes/kinds/daemonset/strategy.ts';
export type { Deployment } from './kubernetes/kinds/deployment/strategy.ts';
export type { Endpoints } from './kubernetes/kinds/endpoints/types.ts';
export type { HorizontalPodAutoscaler } from './kubernetes/kinds/horizontalpodautoscaler/types.ts';
export type { Ingress } from './kubernetes/kinds/ingress/types.ts';
export type { Job } from './kubernetes/kinds/job/types.ts';
export type { Lease } from './kubernetes/kinds/lease/strategy.ts';
export type { Namespace } from './kubernetes/kinds/namespace/strategy.ts';
export type { NetworkPolicy } from './kubernetes/kinds/networkpolicy/strategy.ts';
export type { Node } from './kubernetes/kinds/node/strategy.ts';
export type { PersistentVolume } from './kubernetes/kinds/persistentvolume/types.ts';
export type { PersistentVolumeClaim } from './kubernetes/kinds/persistentvolumeclaim/types.ts';
export type { Taint } from './kubernetes/kinds/pod/scheduling-types.ts';
export type { Pod } from './kubernetes/kinds/pod/types.ts';
export type { PodDisruptionBudget } from './kubernetes/kinds/poddisruptionbudget/strategy.ts';
export type { ReplicaSet } from './kubernetes/kinds/replicaset/strategy.ts';
export type { ResourceQuota } from './kubernetes/kinds/resourcequota/types.ts';
export type { Binding as RoleBinding, Role } from './kubernetes/kinds/role/strategy.ts';
export type { RuntimeClass } from './kubernetes/kinds/runtimeclass/strategy.ts';
export type { Secret } from './kubernetes/kinds/secret/strategy.ts';
export type { Service } from './kubernetes/kinds/service/types.ts';
export type { ServiceAccount } from './kubernetes/kinds/serviceaccount/types.ts';
export type { StatefulSet } from './kubernetes/kinds/statefulset/strategy.ts';
export type { StorageClass } from './kubernetes/kinds/storageclass/strategy.ts';
export type { ProgramUser } from './kubernetes/ports/programs-port.ts';
export type {
  ApiRequest,
  ApiResponse,
  NonResourceRequest,
  ResourceRequest,
} from './kubernetes/protocol/apiserver.ts';
export type { RuntimeHandler } from './kubernetes/protocol/runtime-handlers.ts';
export type {
  ForwardedAnswer,
  ForwardedRequest,
  SimulatedExtension,
} from './kubernetes/simulated-ports/simulated-extensions.ts';
export type { SimulatedWebhook, WebhookReview } from './kubernetes/simulated-ports/simulated-webhooks.ts';
export type { Credential, ImageContent, ImageLayer, PushedImage } from './node/images/content.ts';
export type { NodeDescription } from './node/kubelet/node/node-object.ts';
export { Cluster } from './platform/cluster/node-platform.ts';
export { TextFileError } from './platform/io/files/text-file.ts';
export { recoverDataDirectory } from './platform/recovery/recover-directory.ts';
export type { LogLevel } from './runtime/actor/effect.ts';
export type { ActorStatus, SendFailure, SendFailureCode, StreamEndReason } from './runtime/actor/failure.ts';
export { AskFailedError, StreamEndedError } from './runtime/actor/failure.ts';
export type { Flow } from './runtime/actor/flow.ts';
export type { ThrownError } from './runtime/actor/thrown.ts';
export type { SlownessOptions } from './runtime/fabric/slowdown.ts';
export type { FaultRule } from './runtime/host/faults/link-faults.ts';
export type { ActorFault } from './runtime/host/host-world.ts';
export type { ActorStream } from './runtime/spawned/actor-stream.ts';
export type { CustomEffect } from './runtime/spawned/custom-effect.ts';
export type { CustomActor, CustomActorContext } from './runtime/spawned/define-actor.ts';
export {
  type ActorBehaviour,
  type ActorContext,
  type ActorDefinition,
  type ActorMessages,
  type ActorRef,
  type AnswerOf,
  type AskOptions,
  type FirstValue,
  type HandlersOf,
  type MessageHandlers,
  type PayloadOf,
  type StreamItemOf,
  type UntypedBehaviour,
} from './runtime/spawned/define-actor.ts';
export { defineActor } from './runtime/spawned/definitions.ts';
export type { ChildOptions, RestartOptions } from './runtime/spawned/spawn-options.ts';
export type { ActorLockOptions } from './store/client/actor-locks.ts';
export type { ValueChange } from './store/client/key-updates.ts';
export {
  StoreClient,
  type StoreReplyOf,
  type StoreRequestOptions,
  textOf,
} from './store/client/store-client.ts';
export { StoreRequestError } from './store/client/store-request-error.ts';
export type { Event as StoreEvent } from './store/mvcc/event.ts';
export type { KeyRange } from './store/mvcc/key-range.ts';
export type { KeyValue, LeaseId, Revision } from './store/mvcc/key-value.ts';
export type { Compare, Operation, OperationResult, Transaction } from './store/mvcc/transaction.ts';
export type { Fence } from './store/replica/recipes/election.ts';
export type { ReplicaSettings } from './store/replica/replica-options.ts';
export type { StoreReply, StoreRequest, StoreStatus } from './store/replica/store-request.ts';
