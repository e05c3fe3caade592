import type { RelayCommand } from '../../src/kubernetes/ports/relay-port.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';

/** Returns the effect that sends a command to the TCP relay, which does the load balancer's I/O. */
export function relay(command: RelayCommand): Effect {
  return { type: 'io', port: 'tcp', command };
}
