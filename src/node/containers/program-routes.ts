/**
 * Gets the routes to Services for the real programs of a node. The node's proxy, its kube-proxy, sends routes only when
 * asked, so this class tells it when the first program starts, and passes the routes on to the Programs port, which
 * runs the programs.
 */

import type { ProgramsCommand } from '../../kubernetes/ports/programs-port.ts';
import type { RouteChanges } from '../../kubernetes/ports/routes.ts';
import type { ProxyProtocol } from '../../kubernetes/protocol/proxy.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import { tell } from '../../runtime/actor/messages.ts';
import { actorAt } from '../../runtime/actor/protocol.ts';
import { toPort } from './port-calls.ts';

export class ProgramRoutes {
  readonly #proxy: string | undefined;
  #isWanted = false;

  /** `proxy` is the path of the proxy actor. Without it, there are no Services. */
  constructor(proxy: string | undefined) {
    this.#proxy = proxy;
  }

  /** Returns the effects that must come before `effects`, if they start the first program. */
  wanted(effects: readonly Effect[]): readonly Effect[] {
    if (this.#isWanted || this.#proxy === undefined || !effects.some(usesRoutes)) return [];
    this.#isWanted = true;
    return this.proxyStarted();
  }

  /**
   * Returns the effects that inform the proxy. After a restart, the proxy does not know that this node needs routes.
   */
  proxyStarted(): readonly Effect[] {
    if (!this.#isWanted || this.#proxy === undefined) return [];
    return [tell(actorAt<ProxyProtocol>(this.#proxy), 'programStarts', null)];
  }

  set(changes: RouteChanges): readonly Effect[] {
    return [toPort({ type: 'setRoutes', changes })];
  }
}

function usesRoutes(effect: Effect): boolean {
  if (effect.type !== 'io') return false;
  const command = effect.command as ProgramsCommand;
  return command.type === 'makeSandbox' || (command.type === 'start' && command.spec.type === 'worker');
}
