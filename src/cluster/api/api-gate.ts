/**
 * A hook between the user's program and the API servers, through which `ApiClient` passes each request and watch. The
 * default, `openGate`, does nothing. The lab uses other gates to inject errors.
 */
import type { Observable } from 'rxjs';
import type { ApiRequest, ApiResponse } from '../../kubernetes/protocol/apiserver.ts';

export interface ApiGate {
  /** Responds to a request of the program. `send` sends it to an API server. */
  call(request: ApiRequest, send: () => Promise<ApiResponse>): Promise<ApiResponse>;
  /**
   * Returns the items of a watch of `resource` that the program receives. `isPlain` is true for a watch that ends with
   * its connection instead of resuming on another server.
   */
  watch<Item extends { readonly type: string }>(
    resource: string,
    items$: Observable<Item>,
    isPlain?: boolean,
  ): Observable<Item>;
}

export const openGate: ApiGate = {
  call: (_request, send) => send(),
  watch: (_resource, items$) => items$,
};
