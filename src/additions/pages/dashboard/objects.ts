/**
 * The part of the dashboard server that responds to requests about Kubernetes objects: their kinds, tables, YAML and
 * logs.
 */

import { firstValueFrom, toArray } from 'rxjs';
import { concatBytes, utf8Text } from '../../../base/bytes.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import { explain } from '../../../cluster/api/why.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import type { Table } from '../../../kubernetes/api/table.ts';
import {
  type DiscoveryDocument,
  discoveredKinds,
  discoveryRequest,
} from '../../../kubernetes/client/discovered-kinds.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ApiServerProtocol } from '../../../kubernetes/protocol/apiserver.ts';
import { actorAt } from '../../../runtime/actor/protocol.ts';
import { logBytesMax, logLinesMax, tableRowsMax } from './core/limits.ts';
import type { KindView, LogView, TableView, WhyView } from './core/messages.ts';
import { firstRows, kindViews, tableView, whyView, yamlView } from './core/object-views.ts';

export class DashboardObjects {
  readonly #cluster: RunningCluster;

  constructor(cluster: RunningCluster) {
    this.#cluster = cluster;
  }

  /** Resolves with the kinds that can be listed, each in its preferred version. */
  async kinds(): Promise<readonly KindView[]> {
    return kindViews(discoveredKinds((await this.#cluster.api.request(discoveryRequest)) as DiscoveryDocument));
  }

  /**
   * Resolves with a table of objects, as `kubectl get` shows them. The parameters can limit it to one namespace, to one
   * node, to events about one object, or to the rows that match a search. It reads the list in chunks until the table
   * is full, or until nobody waits for it any more.
   */
  async table(asked: URLSearchParams, signal: AbortSignal): Promise<TableView> {
    const node = asked.get('node');
    const about = asked.get('about');
    const selection = {
      limit: String(tableRowsMax + 1),
      ...(node === null ? {} : { fieldSelector: `spec.nodeName=${node}` }),
      ...(about === null
        ? {}
        : { fieldSelector: `involvedObject.name=${about},involvedObject.kind=${asked.get('kind')}` }),
    };
    const { info } = await this.#cluster.api.referenceOf(`${asked.get('resource') ?? ''}/`);
    const namespace = asked.get('namespace') ?? '';
    const found: TableView['rows'][number][] = [];
    for (let parameters: Readonly<Record<string, string>> = selection; ;) {
      signal.throwIfAborted();
      const request = buildRequest('list', info, { namespace }, { parameters, output: 'table' });
      const chunk = (await this.#cluster.api.request(request)) as unknown as Table;
      const { columns, rows, isCut } = tableView(chunk, asked.get('find') ?? '');
      found.push(...rows);
      if (isCut) return { ...firstRows(columns, found), isCut };
      if (found.length > tableRowsMax || !chunk.metadata.continue) return firstRows(columns, found);
      parameters = { ...selection, continue: chunk.metadata.continue };
    }
  }

  async yaml(asked: URLSearchParams): Promise<string> {
    return yamlView(await this.#cluster.api.get(referenceOf(asked), namespaceOf(asked)));
  }

  /** Resolves with the chain of causes of an object. */
  async why(asked: URLSearchParams): Promise<WhyView> {
    const { api, parts } = this.#cluster;
    return whyView(await explain(api, parts.fabric, referenceOf(asked), namespaceOf(asked)));
  }

  /**
   * Resolves with the last log lines of a container, or with the reason why there are none. Without a name, it is the
   * first container of the pod.
   */
  async log(asked: URLSearchParams): Promise<LogView> {
    const { namespace = 'default', name = '', container: wanted = '' } = Object.fromEntries(asked);
    const { spec } = await this.#cluster.api.get<Pod>(`pod/${name}`, { namespace });
    const containers = [...(spec.initContainers ?? []), ...spec.containers].map((container) => container.name);
    const container = containers.includes(wanted) ? wanted : (spec.containers[0]?.name ?? '');
    const parameters = { container, tailLines: String(logLinesMax), limitBytes: String(logBytesMax) };
    const { info } = await this.#cluster.api.referenceOf('pods/');
    const request = buildRequest('get', info, { namespace }, { name, subresource: 'log', parameters });
    const server = this.#cluster.apiServers()[0] ?? actorAt<ApiServerProtocol>('');
    const items$ = this.#cluster.parts.bridge.stream(server, { type: 'open', request });
    const items = await firstValueFrom(items$.pipe(toArray()));
    const text = utf8Text(concatBytes(items.flatMap((item) => (item.type === 'chunk' ? [item.bytes] : []))));
    const isRefused = items.some((item) => item.type !== 'chunk' && item.status !== 200);
    return { containers, container, text: isRefused ? (JSON.parse(text) as { message: string }).message : text };
  }
}

function referenceOf(asked: URLSearchParams): string {
  return `${asked.get('resource') ?? ''}/${asked.get('name') ?? ''}`;
}

function namespaceOf(asked: URLSearchParams): { readonly namespace: string } {
  return { namespace: asked.get('namespace') || 'default' };
}
