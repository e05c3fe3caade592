/**
 * Adapts an API server's watch cache and write history to the `Evidence` interface. From that evidence, `why`
 * (src/control-plane/why) explains why an object is in its current state.
 */
import { parseTimestamp } from '../../../../base/time.ts';
import type { Event } from '../../../../kubernetes/kinds/event/types.ts';
import type { ResourceInfo } from '../../../../kubernetes/kinds/registry.ts';
import { type RememberedWrite } from '../../../../kubernetes/protocol/apiserver.ts';
import { conventionalFields } from '../../../why/conventional-fields.ts';
import type { Evidence, KnownObject, ObjectAddress, ObjectEvent } from '../../../why/evidence.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { StoredResource } from '../../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../environment.ts';

/** The part of the evidence that is not in the cache. */
export type Gathered = Pick<
  Evidence,
  'asker' | 'controllers' | 'scheduler' | 'controllerNames' | 'hasStore' | 'writes' | 'silent'
>;

/**
 * The resources that controllers create for each built-in kind, so that a search for an object's children need not read
 * the whole namespace.
 */
const childrenOf: Readonly<Record<string, readonly string[]>> = {
  deployments: ['replicasets'],
  replicasets: ['pods'],
  replicationcontrollers: ['pods'],
  statefulsets: ['pods'],
  daemonsets: ['pods'],
  jobs: ['pods'],
  cronjobs: ['jobs'],
};
/** Resources that are never created for another object, or that say nothing about its state. */
const childless: ReadonlySet<string> = new Set(['events', 'leases', 'secrets', 'configmaps', 'controllerrevisions']);
/** The groups whose kinds `why` knows in detail. */
const knownGroups: ReadonlySet<string> = new Set(['', 'apps', 'batch']);
const eventKind = { group: '', version: 'v1', resource: 'events' };

export function evidenceOf(environment: RequestEnvironment, gathered: Gathered): Evidence {
  const { cache, catalog, memory, stamp } = environment;
  const kinds = new Map<string, StoredResource>();
  for (const stored of catalog.stored()) kinds.set(`${stored.info.group}/${stored.info.kind}`, stored);
  const events = catalog.mustServe(eventKind).stored;
  const accepted = gathered.writes.filter(({ action }) => action !== 'refused');
  const children = new Map<string, readonly KnownObject[]>();
  const eventsByName = new Map<string, ReadonlyMap<string, readonly CacheEntry[]>>();
  return {
    ...gathered,
    nowMs: stamp.wallMs,
    find(group, kind, namespace, name) {
      const stored = kinds.get(`${group}/${kind}`);
      if (stored === undefined || name === '') return undefined;
      const entry = cache.get(stored, stored.info.isNamespaced ? namespace : '', name);
      return entry === undefined ? undefined : knownOf(entry);
    },
    list(group, resource, namespace) {
      const stored = [...kinds.values()].find(({ info }) => info.group === group && info.resource === resource);
      return stored === undefined ? [] : cache.entriesOf(stored, namespace).map(knownOf);
    },
    ownedBy({ object, namespace, group, resource }) {
      const uid = object.metadata.uid ?? '';
      const known = children.get(uid);
      if (known !== undefined) return known;
      const found = [...kinds.values()]
        .filter(({ info }) => mayBeChild(info, group, resource) && (info.isNamespaced || namespace === ''))
        .flatMap((stored) => cache.entriesOf(stored, namespace))
        .filter(({ facts }) => facts.ownerUids.includes(uid))
        .sort((left, right) => right.createRevision - left.createRevision)
        .map(knownOf);
      children.set(uid, found);
      return found;
    },
    eventsAbout(address) {
      const namespace = address.namespace === '' ? 'default' : address.namespace;
      let named = eventsByName.get(namespace);
      if (named === undefined) {
        named = groupedByName(cache.entriesOf(events, namespace));
        eventsByName.set(namespace, named);
      }
      return (named.get(address.name) ?? [])
        .filter((entry) => isAbout(entry.object as Event, address))
        .map(reportedBy)
        .sort((left, right) => left.firstRevision - right.firstRevision);
    },
    writeAt(revision) {
      const write = firstWriteFrom(accepted, revision);
      return write?.revision === revision ? write : undefined;
    },
    timeOf: (revision) => memory.timeOf(revision, firstWriteFrom(accepted, revision)?.wallMs),
  };
}

/** Finds the first write at or after a revision by binary search. */
function firstWriteFrom(writes: readonly RememberedWrite[], revision: number): RememberedWrite | undefined {
  let low = 0;
  for (let high = writes.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((writes[middle] as RememberedWrite).revision < revision) low = middle + 1;
    else high = middle;
  }
  return writes[low];
}

/** Groups events by the names of their objects, because a workload can have thousands of pods. */
function groupedByName(events: readonly CacheEntry[]): ReadonlyMap<string, readonly CacheEntry[]> {
  const groups = new Map<string, CacheEntry[]>();
  for (const event of events) {
    const name = event.facts.fields['involvedObject.name'] ?? '';
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [event]);
    else group.push(event);
  }
  return groups;
}

function mayBeChild(info: ResourceInfo, group: string, resource: string): boolean {
  if (childless.has(info.resource)) return false;
  const children = knownGroups.has(group) ? childrenOf[resource] : undefined;
  return children === undefined || children.includes(info.resource);
}

export function knownOf({ stored, namespace, name, object, createRevision, revision }: CacheEntry): KnownObject {
  const { group, resource, kind } = stored.info;
  return {
    group,
    resource,
    kind,
    namespace,
    name,
    object: knownGroups.has(group) ? object : conventionalFields(object),
    createRevision,
    revision,
  };
}

function isAbout(
  { involvedObject }: Event,
  { kind, name, ...collection }: ObjectAddress & { readonly kind: string },
): boolean {
  if (involvedObject.kind !== kind || involvedObject.name !== name) return false;
  const { object } = collection as Partial<KnownObject>;
  const { uid = '' } = involvedObject;
  // Events about a node have its name as the uid.
  return uid === '' || uid === name || object === undefined || uid === object.metadata.uid;
}

function reportedBy({ object, createRevision, revision }: CacheEntry): ObjectEvent {
  const {
    type = '',
    reason = '',
    message = '',
    source,
    reportingComponent = '',
    count,
    series,
    ...event
  } = object as Event;
  return {
    type,
    reason,
    message,
    reporter: source?.component ?? reportingComponent,
    host: source?.host ?? event.reportingInstance ?? '',
    count: series?.count ?? count ?? 1,
    firstRevision: createRevision,
    lastRevision: revision,
    firstWallMs: timeOfEvent(object as Event),
  };
}

/**
 * Returns the time of an Event. The field has whole seconds. The name ends with the time in nanoseconds, if the
 * component follows the convention of client-go.
 */
function timeOfEvent({ metadata, eventTime, firstTimestamp }: Event): number | null {
  const reportedMs = parseTimestamp(eventTime ?? firstTimestamp ?? '') ?? null;
  const suffix = /\.([0-9a-f]{14,16})$/.exec(metadata.name ?? '')?.[1];
  if (suffix === undefined || reportedMs === null) return reportedMs;
  const exactMs = Number(BigInt(`0x${suffix}`) / 1_000n) / 1_000;
  return Math.abs(exactMs - reportedMs) < 2_000 ? exactMs : reportedMs;
}
