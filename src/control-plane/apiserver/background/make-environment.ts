/** Creates the state that the handlers of one API server share. */

import type { Random } from '../../../base/random.ts';
import { hasShortcut } from '../../../base/shortcuts.ts';
import { ColumnTable } from '../../../kubernetes/kinds/columns/table.ts';
import { builtInSchemas } from '../../../kubernetes/kinds/decoding/schema.ts';
import { Features } from '../../../kubernetes/kinds/features/features.ts';
import { servedRegistry } from '../../../kubernetes/kinds/features/served-registry.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import { RbacAuthorizer } from '../access/rbac/rbac-authorizer.ts';
import { Signatures } from '../access/tokens/signatures.ts';
import { VerifiedTokens } from '../access/tokens/verified-tokens.ts';
import { AuditNotes } from '../admission/audit-notes.ts';
import { Policies } from '../admission/policies/policies.ts';
import { AdmissionWebhooks } from '../admission/webhooks/admission-webhooks.ts';
import { AuditLog } from '../objects/audit/audit-log.ts';
import { ReadBarrier } from '../objects/cache/read-barrier.ts';
import { WatchCache } from '../objects/cache/watch-cache.ts';
import { Catalog } from '../objects/catalog/catalog.ts';
import { ServedShapes } from '../objects/catalog/served-shapes.ts';
import type { ApiServerSettings } from '../objects/settings.ts';
import { EventLease } from '../objects/storage/event-lease.ts';
import { ReplicaChoice } from '../objects/storage/replica-choice.ts';
import { ReplicaRoundRobin } from '../objects/storage/round-robin.ts';
import { kubernetesPrefix, storagePrefix } from '../objects/storage/storage-prefix.ts';
import { StoreContact } from '../objects/storage/store-contact.ts';
import { WriteHistory } from '../objects/storage/write-history.ts';
import { WriteQueue } from '../objects/storage/write-queue.ts';
import { WebhookClient } from '../objects/webhooks/client.ts';
import type { RequestEnvironment } from '../requests/environment.ts';
import { Extensions } from '../requests/extensions/extensions.ts';
import { OpenapiDescriptions } from '../requests/handlers/openapi-descriptions.ts';
import { HealthMetrics } from '../requests/metrics/health-metrics.ts';
import { RequestMetrics } from '../requests/metrics/request-metrics.ts';

export function makeEnvironment(
  settings: ApiServerSettings,
  random: Random,
  stamp: ClockReading,
  admitFaultPlan: RequestEnvironment['admitFaultPlan'],
): RequestEnvironment {
  const features = new Features(settings.flags);
  const prefixOf = settings.usesEtcd === true ? kubernetesPrefix : storagePrefix;
  const catalog = new Catalog(servedRegistry(settings.flags, settings.flags?.isAlone), prefixOf, features);
  const cache = new WatchCache(catalog);
  const replicas = new ReplicaChoice(settings.replicas);
  const auditing = settings.flags?.audit;
  const audit = auditing === undefined ? null : new AuditLog(auditing, random, () => environment.stamp.wallMs);
  const environment: RequestEnvironment = {
    settings,
    features,
    catalog,
    schemas: builtInSchemas,
    shapes: new ServedShapes(catalog, builtInSchemas),
    columns: new ColumnTable(),
    cache,
    barrier: new ReadBarrier(),
    replicas,
    hasOnlyLearner: settings.hasOnlyLearner === true,
    roundRobin: hasShortcut(settings, 'preferredReplica')
      ? null
      : new ReplicaRoundRobin(replicas, () => environment.stamp.monotonicMs, random, settings.writeTimeoutMs),
    contact: new StoreContact(() => environment.peers.length > 0),
    permissions: new RbacAuthorizer(cache, catalog),
    policies: new Policies(cache, catalog),
    audit,
    auditNotes: new AuditNotes(audit),
    admitFaultPlan,
    signatures: new Signatures(),
    verifiedTokens: new VerifiedTokens(),
    webhookClient: new WebhookClient(),
    webhooks: new AdmissionWebhooks(cache, catalog),
    extensions: new Extensions(cache, catalog),
    random,
    defaultsSince: Number.POSITIVE_INFINITY,
    isBootstrapped: false,
    hasPermissions: false,
    isShuttingDown: false,
    permissionsRevision: 0,
    eventLease: new EventLease(),
    writeTurns: new WriteQueue(),
    memory: new WriteHistory(),
    healthMetrics: new HealthMetrics(),
    requestMetrics: new RequestMetrics(catalog, () => environment.stamp.monotonicMs),
    usage: { last: null, isGathering: false },
    peers: settings.peers ?? [],
    definitionWriteAtMs: Number.NEGATIVE_INFINITY,
    openapiDescriptions: new OpenapiDescriptions(),
    stamp,
  };
  return environment;
}
