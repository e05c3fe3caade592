/**
 * The tunnel actor, which lets the other machines of the cluster reach the pods of this one. It only starts the server
 * and logs its failures, because src/platform/io/forwarding/tunnel.ts forwards the connections by itself.
 */

import type { TunnelArgs } from '../../src/cluster/actor-args/proxy.ts';
import type { TunnelCommand, TunnelEvent } from '../../src/kubernetes/ports/tunnel-port.ts';
import type { StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import type { AnyProtocol } from '../../src/runtime/actor/protocol.ts';

interface TunnelEvents {
  readonly tunnel: TunnelEvent;
}

export const tunnelMachine: StepMachine<TunnelArgs, TunnelArgs, AnyProtocol, TunnelEvents> = {
  init: (args) => args,
  step,
};

function step(args: TunnelArgs, input: Input<AnyProtocol, TunnelEvents>): readonly Effect[] {
  switch (input.type) {
    case 'started':
      return [{ type: 'io', port: 'tunnel', command: { type: 'listen', ...args } satisfies TunnelCommand }];
    case 'io':
      return onTunnelEvent(args, input.event);
    case 'stop':
      return [{ type: 'stop' }];
    default:
      return [];
  }
}

function onTunnelEvent({ host, port }: TunnelArgs, event: TunnelEvent): readonly Effect[] {
  if (event.type === 'listening') return [];
  const fields = { host, port, error: event.message };
  return [{ type: 'log', level: 'error', message: 'other machines cannot reach the pods of this one', fields }];
}
