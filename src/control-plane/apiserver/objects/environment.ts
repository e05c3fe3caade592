/**
 * The part of an API server's state that is needed to store, read and render objects. The higher layers (`access`,
 * `admission`, `requests`) each extend this interface with what they need. Each API server has one such object, which
 * background/make-environment.ts creates.
 */
import type { Random } from '../../../base/random.ts';
import type { ColumnTable } from '../../../kubernetes/kinds/columns/table.ts';
import type { Schemas } from '../../../kubernetes/kinds/decoding/schema.ts';
import type { Features } from '../../../kubernetes/kinds/features/features.ts';
import type { ClockReading } from '../../../runtime/actor/input.ts';
import type { AuditLog } from './audit/audit-log.ts';
import type { ReadBarrier } from './cache/read-barrier.ts';
import type { WatchCache } from './cache/watch-cache.ts';
import type { Catalog } from './catalog/catalog.ts';
import type { ServedShapes } from './catalog/served-shapes.ts';
import type { ApiServerSettings } from './settings.ts';
import type { EventLease } from './storage/event-lease.ts';
import type { ReplicaChoice } from './storage/replica-choice.ts';
import type { ReplicaRoundRobin } from './storage/round-robin.ts';
import type { StoreContact } from './storage/store-contact.ts';
import type { WriteHistory } from './storage/write-history.ts';
import type { WriteQueue } from './storage/write-queue.ts';
import type { WebhookClient } from './webhooks/client.ts';

export interface ObjectEnvironment {
  readonly settings: ApiServerSettings;
  /** The emulated release and the feature gates. */
  readonly features: Features;
  readonly catalog: Catalog;
  readonly schemas: Schemas;
  /** The field types of these kinds, for field ownership. */
  readonly shapes: ServedShapes;
  readonly columns: ColumnTable;
  readonly cache: WatchCache;
  readonly barrier: ReadBarrier;
  readonly replicas: ReplicaChoice;
  /** See ApiServerSettings. It ends with the promotion. */
  hasOnlyLearner: boolean;
  /** Null if requests go to the replica that `replicas` has chosen. */
  readonly roundRobin: ReplicaRoundRobin | null;
  readonly contact: StoreContact;
  readonly eventLease: EventLease;
  readonly writeTurns: WriteQueue;
  /** The history of recent writes, from which `why` explains the state of an object. */
  readonly memory: WriteHistory;
  /** Calls the webhooks that convert objects, and those for admission. */
  readonly webhookClient: WebhookClient;
  /** Null if there is no audit log. */
  readonly audit: AuditLog | null;
  readonly random: Random;
  /** Objects with a higher revision already have the current defaults; see stored-defaults.ts. */
  defaultsSince: number;
  /** True once the initial objects exist. */
  isBootstrapped: boolean;
  /** True once the default roles exist. The cache contains them from `permissionsRevision` on. */
  hasPermissions: boolean;
  permissionsRevision: number;
  /** The time of the input that is being handled. The actor sets it with each input. */
  stamp: ClockReading;
}
