/** The entry point `threemaster/browser`: simulated clusters in a page or a Web Worker. */

export type { ContextServices } from './cluster/actor-api/context-services.ts';
export { StatusError } from './cluster/api/api-client.ts';
export { WaitTimeoutError } from './cluster/api/wait-timeout-error.ts';
export { Cluster } from './cluster/cluster.ts';
export { FaultPlanError } from './cluster/faults/core/plan-error.ts';
export { readyFaultPlans } from './cluster/faults/core/ready-plans.ts';
export { ForkError } from './cluster/lifecycle/fork-error.ts';
export { MembershipError } from './cluster/membership/membership-error.ts';
export { ClusterOptionsError } from './cluster/options/options.ts';
export { textOf } from './store/client/store-client.ts';
export { StoreRequestError } from './store/client/store-request-error.ts';
