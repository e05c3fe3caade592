/**
 * A Kubernetes client for the built-in stress workloads. It lists and watches as usual, but sends each request to a
 * random API server, to expose servers that disagree.
 */

import { catchError, defer, EMPTY, filter, type Observable, repeat, switchMap, take, takeWhile, tap } from 'rxjs';
import { Random } from '../../base/random.ts';
import { ApiClient } from '../../cluster/api/api-client.ts';
import { buildRequest } from '../../cluster/api/build-request.ts';
import type { ApiEvent } from '../../cluster/api/retry-watcher.ts';
import { workingMasters } from '../../cluster/topology/working-masters.ts';
import type { KubeObject } from '../../kubernetes/api/object-meta.ts';
import type { ResourceInfo } from '../../kubernetes/kinds/registry.ts';
import { builtInRegistry } from '../../kubernetes/kinds/registry.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import type { Selection } from '../checks/core/view.ts';
import { Workload } from './workload.ts';

export interface Listed {
  readonly items: readonly KubeObject[];
  /** The version of the first page. */
  readonly version: number;
}

type Parameters = Readonly<Record<string, string | undefined>>;
type Page = Pick<Listed, 'items'> & { readonly metadata: { resourceVersion: string; continue?: string } };

export const configMaps = builtInResource('', 'configmaps');

export function builtInResource(group: string, resource: string): ResourceInfo {
  return builtInRegistry().resource({ group, version: 'v1', resource }) as ResourceInfo;
}

export class Reader {
  readonly #workload: Workload;
  readonly #selection: Selection & { readonly resource: ResourceInfo };
  readonly #random: Random;

  constructor(workload: Workload, selection: Selection & { readonly resource: ResourceInfo }, random: Random) {
    this.#workload = workload;
    this.#selection = selection;
    this.#random = random;
  }

  anyServer(): ApiClient {
    return this.#workload.apiOf(this.#random.pick(workingMasters(this.#workload.cluster.inspection, 'apiserver')));
  }

  /** Resolves with the objects of all pages. `between` runs before each further page. */
  async list(parameters: Parameters = {}, between?: () => Promise<unknown>): Promise<Listed> {
    const ask = (its: Parameters): Promise<unknown> => this.anyServer().request(this.#request('list', its));
    const first = (await ask(parameters)) as Page;
    const items = [...first.items];
    for (let page = first; page.metadata.continue; items.push(...page.items)) {
      await between?.();
      page = (await ask({ limit: parameters['limit'], continue: page.metadata.continue })) as Page;
    }
    return { items, version: Number(first.metadata.resourceVersion) };
  }

  /**
   * Watches from a version. After one of the numbers of `events`, it continues from the last one, after one of the
   * pauses. Completes if its version is too old.
   */
  watch(version: number, events: readonly number[], pausesMs: readonly number[]): Observable<ApiEvent> {
    let resourceVersion = String(version);
    const open = () =>
      this.anyServer().stream(this.#request('watch', { resourceVersion, allowWatchBookmarks: 'true' }));
    return defer(() => this.#workload.cluster.sleep(this.#random.pick(pausesMs))).pipe(
      switchMap(() =>
        open().pipe(
          take(this.#random.pick(events)),
          catchError(() => EMPTY),
        ),
      ),
      repeat(),
      takeWhile(({ type, object }) => type !== 'ERROR' || object.code !== 410),
      filter((event): event is ApiEvent => event.type !== 'ERROR'),
      tap(({ object }) => {
        resourceVersion = object.metadata.resourceVersion ?? '';
      }),
    );
  }

  #request(verb: 'list' | 'watch', given: Parameters): ResourceRequest {
    const { resource, namespace = '', labelSelector = '', fieldSelector = '' } = this.#selection;
    return buildRequest(verb, resource, { namespace }, { parameters: { labelSelector, fieldSelector, ...given } });
  }
}
