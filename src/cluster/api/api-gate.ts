/**
 * A layer between a program and the API servers. Normally it does nothing. Experiments use it to inject errors into
 * requests and watches.
 */
import type { Observable } from 'rxjs';
import type { ApiRequest, ApiResponse } from '../../kubernetes/protocol/apiserver.ts';

export interface ApiGate {
  /** Responds to a request of the program. `send` sends it to an API server. */
  call(request: ApiRequest, send: () => Promise<ApiResponse>): Promise<ApiResponse>;
  /** Returns the items of a watch of `resource` that the program receives. A plain one ends with its connection. */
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
