import { map } from 'rxjs';
import type { ProxyArgs } from '../../src/cluster/actor-args/proxy.ts';
import { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

/** Connects to the API servers as a network component. `component` is its name. */
export function connectToApi(
  component: string,
  context: StreamContext<Pick<ProxyArgs, 'apiServers' | 'withoutShortcuts'>>,
): ApiConnection {
  const servers$ = context.args$.pipe(map(({ apiServers }) => apiServers));
  const credentials = { type: 'component', user: `system:${component}`, groups: ['system:masters'] } as const;
  const { withoutShortcuts = [] } = context.args;
  return new ApiConnection({ servers$, credentials, userAgent: `${component}/v1.36.0`, withoutShortcuts }, context);
}
