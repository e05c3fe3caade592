/**
 * Compares the replies and watches of API servers with the committed log, the lab's record of every change that the
 * store has committed. A resourceVersion is a guarantee: the reply is exactly the state at that revision, and a watch
 * from there has all later changes. `ModelCheck` calls this for the messages of a simulated run.
 */
import { utf8Text } from '../../../base/bytes.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { readForPrograms } from '../../../kubernetes/api/json/json-for-programs.ts';
import { finalizersOf, isBeingDeleted, type KubeObject, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { isMetadataForm } from '../../../kubernetes/api/request.ts';
import type { Status } from '../../../kubernetes/api/status.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import type { ApiResponse, ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import { type CommittedLog, WatchPosition } from './committed-log.ts';
import {
  isKnownSelector,
  keyOf,
  prefixOf,
  type StoredObjects,
  type View,
  versionsOf,
  versionsProblem,
  viewOf,
} from './view.ts';

export interface ShownEvent {
  readonly type: string;
  readonly object: KubeObject | Status;
}

interface List {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly KubeObject[];
}

/** Pages whose token is forgotten are not judged. */
const tokensMax = 1_000;
const unknownSelector = 'a field selector has rules of its own';
const withoutVersion = { resourceVersion: undefined, managedFields: undefined };

export class ApiModel {
  readonly #log: CommittedLog;
  readonly #objects: StoredObjects;
  readonly #skip: (reason: string) => void;
  readonly #builtIn = builtInRegistry();
  /** The revision and the last key of each page that has a next one, by its request and token. */
  readonly #pages = new Map<string, { readonly revision: number; readonly last: string }>();
  /** Watches share the objects that they show. */
  readonly #compared = new WeakSet<KubeObject>();

  /** `skip` counts a reply or a watch that cannot be compared. */
  constructor(log: CommittedLog, objects: StoredObjects, skip: (reason: string) => void) {
    this.#skip = skip;
    this.#log = log;
    this.#objects = objects;
  }

  /** Returns what is wrong with a response, or null. `known` was committed when the request was sent. */
  replyProblem(request: ResourceRequest, response: ApiResponse, known: number): string | null {
    const { verb, subresource, output, parameters } = request;
    const { status, deferredBytes } = response;
    // The gateway repeats such a read.
    if (deferredBytes !== undefined) return null;
    const isPlain = output !== 'table' && response.contentType === 'application/json' && response.isForwarded !== true;
    if (!isPlain && subresource === '') this.#skip('the reply is a table, is not JSON, or is from an extension server');
    if (!isPlain || known < this.#log.base || 'dryRun' in parameters || !['', 'status'].includes(subresource))
      return null;
    if ((status >= 300 && status !== 404) || verb === 'deletecollection') return null;
    if (this.#log.anyKey(prefixOf(request)) === null) return null;
    const body = readForPrograms(utf8Text(response.bytes)) as unknown;
    const { resourceVersion = '' } = parameters;
    const oldest = resourceVersion === '' || (verb !== 'get' && verb !== 'list') ? known : Number(resourceVersion);
    if (verb === 'list' && status === 200 && !isKnownSelector(parameters['fieldSelector'])) this.#skip(unknownSelector);
    if (verb === 'list') return status === 200 ? this.#listProblem(request, body as List, oldest) : null;
    if (status === 404 || verb === 'delete') return this.#absenceProblem(request, body as Status, oldest);
    return this.#objectProblem(request, body as KubeObject, oldest);
  }

  /**
   * Returns a function that checks each event of one watch. `known` is null if the watch was open before the log began.
   */
  watchJudge(request: ResourceRequest, known: number | null): (event: ShownEvent) => string | null {
    const log = this.#log;
    const { resourceVersion = '', sendInitialEvents, allowWatchBookmarks } = request.parameters;
    const start = Number(resourceVersion);
    if (request.output === 'table') this.#skip('the watch shows a table');
    else if (!isKnownSelector(request.parameters['fieldSelector'])) this.#skip(unknownSelector);
    let view: View | null = null;
    const isSelected = (change: Event): boolean => typeOf(view as View, change) !== null;
    const after = (revision: number): WatchPosition =>
      new WatchPosition(log, revision, (from, upTo) => log.between(from, upTo, prefixOf(request)).filter(isSelected));
    const isListing = sendInitialEvents === 'true';
    let initial: KubeObject[] | null = known !== null && isListing && allowWatchBookmarks === 'true' ? [] : null;
    let position = after(known === null || isListing || start === 0 ? -1 : start);
    return ({ type, object: shown }) => {
      if (type === 'ERROR' || request.output === 'table') return null;
      const object = shown as KubeObject;
      const revision = Number(object.metadata.resourceVersion);
      view ??= this.#viewOf(request);
      if (initial !== null && type !== 'BOOKMARK') {
        initial.push(object);
        return null;
      }
      if (initial !== null) {
        const list = { metadata: { resourceVersion: String(revision) }, items: initial };
        initial = null;
        position = after(revision);
        return this.#listProblem(request, list, resourceVersion === '' ? (known ?? 0) : start);
      }
      // Without a position, an addition may be part of an initial state, which is not in the order of revisions.
      if (view === null || (type === 'ADDED' && !position.isKnown)) return null;
      if (type === 'BOOKMARK') return position.progress(revision);
      const due = position.event(keyOf(view.prefix, object), revision);
      if (due === null || typeof due === 'string') return due;
      if (type === typeOf(view, due))
        return type === 'DELETED' ? null : this.#contentProblem(request, object, due.keyValue);
      return `shows ${due.keyValue.key} at revision ${revision} as ${type} instead of ${typeOf(view, due)}`;
    };
  }

  #viewOf(request: ResourceRequest): View | null {
    const { namespace, name, parameters } = request;
    const { labelSelector, fieldSelector } = parameters;
    const isOwnedOrDeleting = parameters['ownedOrDeleting'] === 'true';
    const selection = { resource: request, namespace, name, labelSelector, fieldSelector, isOwnedOrDeleting };
    return viewOf(this.#log, this.#objects, selection);
  }

  #listProblem(request: ResourceRequest, { metadata, items }: List, oldest: number): string | null {
    const revision = Number(metadata.resourceVersion);
    const {
      continue: token = '',
      resourceVersionMatch,
      limit = '0',
      labelSelector,
      fieldSelector,
    } = request.parameters;
    const asked = [prefixOf(request), request.namespace, labelSelector, fieldSelector].join(' ');
    const former = this.#pages.get(asked + token);
    const view = this.#viewOf(request);
    if (view === null || (token !== '' && former === undefined)) return null;
    const exact = former?.revision ?? (resourceVersionMatch === 'Exact' ? oldest : null);
    if (revision > this.#log.revision || (exact === null ? revision < oldest : revision !== exact))
      return `lists ${view.prefix} at revision ${revision} instead of ${exact ?? `${oldest} or later`}`;
    if (revision < this.#log.base) return null;
    const rest = view.at(revision).filter(({ key }) => key > (former?.last ?? ''));
    const wanted = metadata.continue ? rest.slice(0, Math.min(items.length, Number(limit))) : rest;
    const last = wanted.at(-1)?.key ?? former?.last ?? '';
    if (this.#pages.size >= tokensMax) this.#pages.clear();
    if (metadata.continue) this.#pages.set(asked + metadata.continue, { revision, last });
    const shown = versionsOf(view.prefix, items);
    const problem = shown.size < items.length ? 'contains an object twice' : versionsProblem(shown, wanted);
    if (problem !== null) return `returns a list at revision ${revision} that ${problem}`;
    const stored = (item: KubeObject): KeyValue => this.#log.at(keyOf(view.prefix, item), revision) as KeyValue;
    return items.map((item) => this.#contentProblem(request, item, stored(item))).find((each) => each !== null) ?? null;
  }

  /** The object was read or written. It is a version in the log, and was the newest one at `oldest` or later. */
  #objectProblem(request: ResourceRequest, object: KubeObject, oldest: number): string | null {
    const log = this.#log;
    const key = keyOf(prefixOf(request), object);
    const revision = Number(object.metadata.resourceVersion);
    // An update that removes the last finalizer deletes the object, and returns what was never stored.
    const hasDeleted = request.verb !== 'get' && isBeingDeleted(object) && finalizersOf(object).length === 0;
    if (hasDeleted || Math.max(revision, oldest) <= log.base) return null;
    const stored = log.at(key, Math.max(revision, oldest));
    const shown = `responds to a ${request.verb} with ${key} of revision ${revision}`;
    if (stored?.modRevision !== revision)
      return `${shown}, ${revision < oldest ? `which was outdated at revision ${oldest}` : 'which the log does not have'}`;
    const { fence } = request;
    const isFenced = fence !== null && request.verb !== 'patch' && revision > oldest;
    if (isFenced && (log.at(fence.key, revision - 1)?.createRevision ?? 0) !== fence.createRevision)
      return `${shown}, although its writer had lost ${fence.key}`;
    return this.#contentProblem(request, object, stored);
  }

  /** The object was not found, or was deleted. So it was absent or in deletion at `oldest` or later. */
  #absenceProblem(request: ResourceRequest, { code, details }: Status, oldest: number): string | null {
    const { verb, name, namespace } = request;
    if (oldest < this.#log.base || (code === 404 && details?.name !== name)) return null;
    const key = keyOf(prefixOf(request), { metadata: { name, namespace } } as KubeObject);
    const isGone = (state: KeyValue | null): boolean =>
      state === null || (code !== 404 && isBeingDeleted(this.#objects.of(state)));
    if (this.#log.statesSince(key, oldest).some(isGone)) return null;
    return `responds to a ${verb} as if ${key} did not exist, although it has existed since revision ${oldest}`;
  }

  /**
   * Custom resources get defaults when they are read, and other versions are converted. So is the metadata of a
   * DaemonSet, as in Kubernetes. They only keep their uid.
   */
  #contentProblem(request: ResourceRequest, shown: KubeObject, keyValue: KeyValue): string | null {
    if (this.#compared.has(shown) || keyValue.modRevision <= this.#log.base) return null;
    this.#compared.add(shown);
    const stored = this.#objects.of(keyValue);
    const { group, version, output } = request;
    const isAsStored =
      stored.apiVersion === (group === '' ? version : `${group}/${version}`) &&
      !(output === 'metadata' && stored.kind === 'DaemonSet');
    const content = (object: KubeObject): unknown => {
      if (!isAsStored || this.#builtIn.resource(request) === undefined) return uidOf(object);
      const metadata = { ...object.metadata, ...withoutVersion };
      return isMetadataForm(output) ? metadata : { ...object, apiVersion: '', kind: '', metadata };
    };
    if (equalJson(content(shown), content(stored))) return null;
    return `shows ${keyValue.key} of revision ${keyValue.modRevision} with content that differs from the store`;
  }
}

/** Returns the type of the event by which a watch tells of a change, or null. */
function typeOf({ selects }: View, { type, keyValue, previous }: Event): string | null {
  if (type === 'put' && selects(keyValue)) return selects(previous) ? 'MODIFIED' : 'ADDED';
  return selects(previous) ? 'DELETED' : null;
}
