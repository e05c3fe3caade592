/**
 * Serves the dashboard's queries about Kubernetes objects in the playground. It reads the watch cache of a simulated
 * API server directly, because a request would change the deterministic run.
 */

import { decodeServed, formOf, tableOf } from '../../../control-plane/apiserver/objects/calls/form.ts';
import type { ServedResource } from '../../../control-plane/apiserver/objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../../../control-plane/apiserver/requests/environment.ts';
import { explainCached } from '../../../control-plane/apiserver/requests/why/handle-why.ts';
import type { Leadership } from '../../../control-plane/why/evidence.ts';
import { lastAppliedAnnotation } from '../../../kubernetes/api/managed-fields/last-applied.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { notFound } from '../../../kubernetes/api/status-errors.ts';
import type { Table } from '../../../kubernetes/api/table.ts';
import { mustFindResource } from '../../../kubernetes/client/find-kind.ts';
import type { ResourceInfo } from '../../../kubernetes/kinds/registry.ts';
import type { RecallRequest } from '../../../kubernetes/protocol/apiserver.ts';
import { sendFailures } from '../../../runtime/actor/failure.ts';
import type { AskOutcome } from '../../../runtime/actor/flow.ts';
import { tableRowsMax } from '../dashboard/core/limits.ts';
import type { KindView, TableView, WhyView } from '../dashboard/core/messages.ts';
import { kindViews, tableView, whyView, yamlView } from '../dashboard/core/object-views.ts';
import type { ObjectName, TableSelection } from '../dashboard/core/source.ts';
import type { ActorStates } from './actor-states.ts';

/** Each method throws if no API server runs, and StatusError for an unknown kind or object. */
export class CachedObjects {
  readonly #states: ActorStates;

  constructor(states: ActorStates) {
    this.#states = states;
  }

  kinds(): readonly KindView[] {
    return kindViews(this.#server().catalog.registry);
  }

  table({ resource, namespace, node, about, kind, find = '' }: TableSelection): TableView {
    const server = this.#server();
    const served = servedOf(server, resource);
    const wanted = Object.entries({ 'spec.nodeName': node, 'involvedObject.name': about, 'involvedObject.kind': kind });
    const objects = server.cache
      .entriesOf(served.stored, served.info.isNamespaced ? namespace : '')
      .filter((entry) => wanted.every(([field, value]) => value === undefined || entry.facts.fields[field] === value))
      .slice(0, find === '' ? tableRowsMax + 1 : undefined)
      .map(({ bytes }) => decodeServed(served, bytes));
    return tableView(tableOf(server, formOf(served, 'table', 'Metadata'), objects, {}) as Table, find);
  }

  yaml({ resource, namespace, name }: ObjectName): string {
    const server = this.#server();
    const served = servedOf(server, resource);
    const entry = server.cache.get(served.stored, namespace, name);
    if (entry === undefined) throw notFound(served.info, name);
    return yamlView(decodeServed(served, entry.bytes));
  }

  why({ resource, namespace, name }: ObjectName): WhyView {
    const server = this.#server();
    const { stored } = servedOf(server, resource);
    const { elections, controllers: controllerNames = null } = server.settings;
    const hasStore = !server.contact.isSilent(server.stamp.monotonicMs);
    const leaderOf = (key: string | null | undefined): Leadership => {
      const master = this.#states.stored(key ?? '');
      return hasStore ? (master === null ? { type: 'nobody' } : { type: 'leads', master }) : { type: 'unknown' };
    };
    const leaders = { controllers: leaderOf(elections?.controllers), scheduler: leaderOf(elections?.scheduler) };
    const gathered = { asker: '', controllerNames, hasStore, writes: [], silent: [], ...leaders };
    const flow = explainCached(server, gathered, stored, { namespace, name, sinceMs: null });
    // `flow` is a generator that yields the requests that it wants to send. It only asks the other API servers for the
    // writes that they remember, which can be read from them directly.
    for (let next = flow.next(); ;) {
      if (next.done) return whyView(next.value);
      const asks = next.value.type === 'all' ? next.value.asks : [];
      next = flow.next(asks.map(({ to, body }) => this.#recall(to, body.request as RecallRequest)));
    }
  }

  /**
   * Returns a text that changes when a manifest creates or changes this object, but not with its status. Returns null
   * if no API server knows the kind.
   */
  appliedVersionOf(object: AnyObject): string | null {
    const server = this.#states.newestServer();
    const isOfObject = ({ group, version, kind }: ResourceInfo): boolean =>
      kind === object.kind && [group, version].filter(Boolean).join('/') === object.apiVersion;
    const info = server?.catalog.registry.resources.find(isOfObject);
    if (server === undefined || info === undefined) return null;
    const { namespace, name = '' } = object.metadata;
    const served = server.catalog.mustServe(info);
    const live = server.cache.get(served.stored, info.isNamespaced ? namespace || 'default' : '', name)?.bytes;
    if (live === undefined) return '';
    // `apply` records the manifest in an annotation.
    const { generation, annotations = {} } = decodeServed(served, live).metadata;
    return JSON.stringify([generation, annotations[lastAppliedAnnotation]]);
  }

  #recall(path: string, request: RecallRequest): AskOutcome<unknown> {
    const peer = this.#states.servers().get(path);
    if (peer === undefined) return { type: 'failed', failure: sendFailures.deadlineExceeded };
    return { type: 'reply', reply: peer.memory.recall(request) };
  }

  #server(): RequestEnvironment {
    const server = this.#states.newestServer();
    if (server === undefined) throw new Error('no API server responds');
    return server;
  }
}

function servedOf({ catalog }: RequestEnvironment, resource: string): ServedResource {
  return catalog.mustServe(mustFindResource(catalog.registry, resource));
}
