/**
 * The complete state of an API server, as request handlers receive it. It extends the state for storage, access control
 * and admission with what only the handlers need.
 */
import type { ApiServerRef } from '../../../kubernetes/protocol/apiserver.ts';
import type { AdmissionEnvironment } from '../admission/environment.ts';
import type { Extensions } from './extensions/extensions.ts';
import type { OpenapiDescriptions } from './handlers/openapi-descriptions.ts';
import type { HealthMetrics } from './metrics/health-metrics.ts';
import type { RequestMetrics } from './metrics/request-metrics.ts';
import type { UsageRounds } from './metrics/usage-round.ts';

export interface RequestEnvironment extends AdmissionEnvironment {
  readonly extensions: Extensions;
  /** The requests to this API server, for `/metrics`. */
  readonly requestMetrics: RequestMetrics;
  readonly healthMetrics: HealthMetrics;
  /** The CPU and memory usage of nodes and pods. */
  readonly usage: UsageRounds;
  /** The other API servers of the cluster. */
  peers: readonly ApiServerRef[];
  /** A graceful stop has begun. Requests are still served. */
  isShuttingDown: boolean;
  /** When this API server last began to handle a write of a CustomResourceDefinition. */
  definitionWriteAtMs: number;
  /** Descriptions of kinds and fields, loaded when a client asks for an OpenAPI document. */
  readonly openapiDescriptions: OpenapiDescriptions;
}
