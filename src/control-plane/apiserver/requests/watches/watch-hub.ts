/**
 * Sends events to watchers. An index finds the watchers that may want an event: those of its namespace, of its name, of
 * its pod's node, and of the whole resource. So if a thousand kubelets each watch their own pods, an event costs one
 * look-up, not a thousand.
 *
 * Example: a watch of pods with spec.nodeName=node-7 is in the index at `field:node-7` only. An event is looked up by
 * the pod's node both before and after the change. So this watcher receives ADDED when a pod is bound to node-7, and
 * DELETED when a pod on node-7 is deleted.
 */

import { assert, must } from '../../../../base/assert.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { WatchEventType } from '../../../../kubernetes/http/watch-frame.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { StreamEndReason } from '../../../../runtime/actor/failure.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { FlowEnd, FlowRunner } from '../../../../runtime/actor/flow-runner.ts';
import type { StreamId } from '../../../../runtime/actor/input.ts';
import { indexedValueOf, pinnedValueOf } from '../../objects/cache/field-index.ts';
import type { Selection } from '../../objects/cache/selection.ts';
import type { CacheEvent } from '../../objects/cache/watch-cache.ts';
import { eventFrame, type Form } from '../../objects/calls/form.ts';
import type { WatchPlan } from '../../objects/calls/handler-result.ts';
import { ConversionNeeded } from '../../objects/catalog/custom-versions.ts';
import type { StoredResource } from '../../objects/storage/stored-resource.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { errorFrame, eventTypeFor, selectedFrame } from '../handlers/watch.ts';
import type { OpenRequest } from '../metrics/request-metrics.ts';
import { listStops } from './long-lists.ts';
import { SharedChunks } from './shared-chunks.ts';
import { Watcher } from './watcher.ts';

type Index = Map<string, Set<Watcher>>;

export class WatchHub {
  readonly #environment: RequestEnvironment;
  readonly #runner: FlowRunner;
  readonly #watchers = new Map<StreamId, Watcher>();
  readonly #byResource = new Map<StoredResource, Index>();
  /** Watchers that may have frames to send in this turn. */
  readonly #touched = new Set<Watcher>();
  /** Watchers whose next event needs a conversion webhook that has not been called yet. */
  readonly #held = new Set<Watcher>();
  /** The frames of the event that is being dispatched, by type and form. Watchers share them. */
  readonly #frames = new Map<string, Uint8Array>();
  #bookmarkRounds = 0;

  constructor(environment: RequestEnvironment, runner: FlowRunner) {
    this.#environment = environment;
    this.#runner = runner;
  }

  get size(): number {
    return this.#watchers.size;
  }

  /** Starts a watch. Must be called in the step in which the plan was made, before the cache changes. */
  attach(stream: StreamId, plan: WatchPlan, credit: number, counted: OpenRequest): void {
    const watcher = new Watcher(stream, plan, credit, counted);
    this.#watchers.set(stream, watcher);
    this.#touched.add(watcher);
    if (plan.isRefused) return;
    const index = this.#indexOf(plan.form.served.stored);
    const indexKey = indexKeyOf(plan.form.served.stored, plan.selection);
    const sharing = index.get(indexKey);
    if (sharing === undefined) index.set(indexKey, new Set([watcher]));
    else sharing.add(watcher);
  }

  /** Removes a watch whose client has disconnected. Ignores other streams. */
  detach(stream: StreamId): void {
    const watcher = this.#watchers.get(stream);
    if (watcher === undefined) return;
    this.#watchers.delete(stream);
    this.#touched.delete(watcher);
    this.#held.delete(watcher);
    watcher.abandon();
    watcher.counted.ended(200);
    if (watcher.plan.isRefused) return;
    const { stored } = watcher.plan.form.served;
    const index = this.#indexOf(stored);
    const place = indexKeyOf(stored, watcher.plan.selection);
    const sharing = must(index.get(place), 'a watcher is indexed');
    assert(sharing.delete(watcher), 'a watcher is at its place in the index', { place });
    if (sharing.size === 0) index.delete(place);
  }

  /** Adds credit of a client. Returns false if the stream is not a watch. */
  grant(stream: StreamId, messages: number): boolean {
    const watcher = this.#watchers.get(stream);
    if (watcher === undefined) return false;
    watcher.grant(messages);
    this.#touched.add(watcher);
    return true;
  }

  dispatch(changes: readonly CacheEvent[]): void {
    for (const event of changes) {
      const { stored, namespace, name } = must(event.entry ?? event.previous, 'an event is about an object');
      const index = this.#byResource.get(stored);
      if (index === undefined || index.size === 0) continue;
      this.#offer(index.get('all'), event);
      this.#offer(index.get(namespaceIndexKey(namespace)), event);
      this.#offer(index.get(nameIndexKey(namespace, name)), event);
      if (namespace !== '') this.#offer(index.get(nameIndexKey('', name)), event);
      this.#offerByField(index, event);
      this.#frames.clear();
      event.previous?.forgetFacts();
    }
  }

  /** Sends a bookmark with the cache's revision to idle watchers. */
  bookmark(revision: number): void {
    this.#bookmarkRounds += 1;
    for (const watcher of this.#watchers.values()) {
      const isDue = (watcher.stream + this.#bookmarkRounds) % watcher.plan.bookmarkFactor === 0;
      if (isDue && watcher.bookmark(revision)) this.#touched.add(watcher);
    }
  }

  /** Sends waiting frames, as far as clients have credit. Must be called once in each turn. */
  flush(): readonly Effect[] {
    const effects: Effect[] = this.#held.size === 0 ? [] : this.#convertHeld();
    if (this.#touched.size === 0) return effects;
    const chunks = new SharedChunks(this.#environment);
    const stops = listStops(this.#touched);
    let flushed: (readonly Effect[])[] = [];
    for (const watcher of this.#touched) {
      const { effects: sent, isOver } = watcher.flush(chunks, stops.get(watcher));
      flushed.push(sent);
      if (isOver) this.detach(watcher.stream);
      else if (!watcher.isPaced) this.#touched.delete(watcher);
    }
    // The timer only causes another turn.
    if (this.#touched.size > 0) effects.push({ type: 'timer', key: 'flush', afterMs: 0 });
    // The first effects of all watchers come first, then the second ones. So equal items follow each other.
    for (let index = 0; flushed.length > 0; index += 1) {
      flushed = flushed.filter(({ length }) => length > index);
      const round = flushed.map((sent) => sent[index] as Effect);
      const equals =
        stops.size === 0 ? [round] : Map.groupBy(round, (sent) => sent.type === 'emit' && sent.body).values();
      for (const equal of equals) for (const sent of equal) effects.push(sent);
    }
    return effects;
  }

  /** Ends a watch whose client is still connected. Ignores other streams. */
  end(stream: StreamId, reason: StreamEndReason = 'completed'): readonly Effect[] {
    if (!this.#watchers.has(stream)) return [];
    this.detach(stream);
    return [{ type: 'end', stream, reason }];
  }

  /** Ends the watches of a custom resource if its definition has changed. */
  endStale(stored: StoredResource): readonly Effect[] {
    const effects: Effect[] = [];
    const index = this.#byResource.get(stored);
    for (const watcher of [...(index?.values() ?? [])].flatMap((sharing) => [...sharing])) {
      const { info, custom } = watcher.plan.form.served;
      if (custom === null) continue;
      const now = this.#environment.catalog.served(info)?.custom;
      if (now?.version.epoch === custom.version.epoch) continue;
      const { effects: last } = watcher.flush(new SharedChunks(this.#environment));
      effects.push(...last, ...this.end(watcher.stream));
    }
    if (index?.size === 0) this.#byResource.delete(stored);
    return effects;
  }

  /** Makes the cluster's own clients watch at another API server, which may be more up to date. */
  rejectInternal(): readonly Effect[] {
    const internal = [...this.#watchers.values()].filter(({ plan }) => plan.isInternal);
    return internal.flatMap(({ stream }) => this.end(stream, 'rejected'));
  }

  /** Ends all watches, because the cache has missed events. */
  endAll(): readonly Effect[] {
    return [...this.#watchers.keys()].flatMap((stream) => this.end(stream));
  }

  #convertHeld(): Effect[] {
    const held = [...this.#held];
    this.#held.clear();
    return held.flatMap((watcher) => {
      const { effects } = this.#runner.start(this.#release(watcher), null, (end) => this.#released(watcher, end));
      return effects;
    });
  }

  /** Converts the held events of a watcher and queues them in their order. */
  *#release(watcher: Watcher): Flow<void> {
    const { selection } = watcher.plan;
    for (let event = watcher.held; event !== undefined; event = watcher.held) {
      const next = event;
      const frame = yield* converting(this.#environment, () =>
        selectedFrame(this.#environment, watcher.form, selection, next),
      );
      watcher.release(frame);
      if (this.#watchers.has(watcher.stream)) this.#touched.add(watcher);
    }
  }

  /** Ends a watch if the conversion of an event has failed. The client receives the error and can start a new watch. */
  #released(watcher: Watcher, end: FlowEnd<void>): readonly Effect[] {
    if (end.type === 'returned' || !this.#watchers.has(watcher.stream)) return [];
    if (end.type !== 'threw' || !(end.error instanceof StatusError)) return this.end(watcher.stream);
    watcher.refuse(errorFrame(end.error));
    return [...watcher.flush(new SharedChunks(this.#environment)).effects, ...this.end(watcher.stream)];
  }

  #indexOf(stored: StoredResource): Index {
    const known = this.#byResource.get(stored);
    if (known !== undefined) return known;
    const index: Index = new Map();
    this.#byResource.set(stored, index);
    return index;
  }

  #offerByField(index: Index, event: CacheEvent): void {
    const now = indexedValueOf(event.entry);
    const before = indexedValueOf(event.previous);
    if (now !== undefined) this.#offer(index.get(fieldIndexKey(now)), event);
    if (before !== undefined && before !== now) this.#offer(index.get(fieldIndexKey(before)), event);
  }

  #offer(watchers: ReadonlySet<Watcher> | undefined, event: CacheEvent): void {
    if (watchers === undefined) return;
    for (const watcher of watchers) {
      if (event.revision <= watcher.plan.revision) continue;
      if (watcher.held !== undefined) watcher.hold(event);
      else this.#send(watcher, event);
    }
  }

  #send(watcher: Watcher, event: CacheEvent): void {
    const { form, plan } = watcher;
    try {
      const type = eventTypeFor(plan.selection, event);
      if (type === undefined) return;
      watcher.push(this.#frame(form, type, event), event.revision);
      this.#touched.add(watcher);
    } catch (error: unknown) {
      if (!(error instanceof ConversionNeeded)) throw error;
      watcher.hold(event);
      this.#held.add(watcher);
    }
  }

  #frame(form: Form, type: WatchEventType, event: CacheEvent): Uint8Array {
    const key = `${type} ${form.key}`;
    const known = this.#frames.get(key);
    if (known !== undefined) return known;
    const frame = eventFrame(this.#environment, form, type, event);
    this.#frames.set(key, frame);
    return frame;
  }
}

/** Returns the key of a watch in the index: the most specific one that its selection allows. */
function indexKeyOf(stored: StoredResource, selection: Selection): string {
  if (selection.name !== '') return nameIndexKey(selection.namespace, selection.name);
  const pinned = pinnedValueOf(stored, selection);
  if (pinned !== undefined) return fieldIndexKey(pinned);
  return selection.namespace === '' ? 'all' : namespaceIndexKey(selection.namespace);
}

function namespaceIndexKey(namespace: string): string {
  return `namespace:${namespace}`;
}

/**
 * Returns the index key for watches of one name. With an empty namespace, the key is for this name in all namespaces.
 */
function nameIndexKey(namespace: string, name: string): string {
  return `name:${namespace}/${name}`;
}

function fieldIndexKey(value: string): string {
  return `field:${value}`;
}
