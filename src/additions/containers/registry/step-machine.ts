/**
 * The actor that is the cluster's built-in image registry, as a pure step machine. It has its port open the folder and
 * then the listener, and passes all HTTP requests to `Registry`, which decides the responses.
 */

import type { RegistryArgs } from '../../../cluster/actor-args/registry.ts';
import type { BlobServerCommand, BlobServerEvent } from '../../../kubernetes/ports/blob-server-port.ts';
import type { GatewayAddress, ListenFailure } from '../../../kubernetes/protocol/gateway.ts';
import type { RegistryProtocol } from '../../../kubernetes/protocol/registry.ts';
import type { IncarnationContext, StepMachine } from '../../../runtime/actor/actor.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { Input } from '../../../runtime/actor/input.ts';
import { Registry } from '../images/registry.ts';

interface RegistryState {
  readonly args: RegistryArgs;
  readonly registry: Registry;
  address: GatewayAddress | ListenFailure | null;
  /** Requests for the registry's address that arrived before the address was known. */
  readonly waiting: number[];
}

/** The events of the ports. */
interface RegistryEvents {
  readonly blobs: BlobServerEvent;
}

export const registryMachine: StepMachine<RegistryArgs, RegistryState, RegistryProtocol, RegistryEvents> = {
  init,
  step,
};

function init(args: RegistryArgs, { random }: IncarnationContext): RegistryState {
  return { args, registry: new Registry(args, random), address: null, waiting: [] };
}

function step(state: RegistryState, input: Input<RegistryProtocol, RegistryEvents, RegistryArgs>): readonly Effect[] {
  switch (input.type) {
    case 'started':
      return [toPort({ type: 'load' })];
    case 'io':
      return onPortEvent(state, input.event);
    case 'ask':
      if (state.address !== null) return [{ type: 'reply', request: input.request, body: state.address }];
      state.waiting.push(input.request);
      return [];
    case 'stop':
      return [{ type: 'stop' }];
    default:
      return [];
  }
}

function onPortEvent(state: RegistryState, event: BlobServerEvent): readonly Effect[] {
  switch (event.type) {
    case 'loaded': {
      const { host, port } = state.args;
      return [...state.registry.handle(event), { type: 'listen', host, port } as const].map(toPort);
    }
    case 'listening':
      return settle(state, { host: event.host, port: event.port });
    case 'loadFailed':
    case 'listenFailed': {
      const fields = { error: event.message };
      return [
        { type: 'log', level: 'error', message: 'the registry cannot serve', fields },
        ...settle(state, { failure: event.message }),
      ];
    }
    default:
      return state.registry.handle(event).map(toPort);
  }
}

/** Responds to the waiting requests for the registry's address. */
function settle(state: RegistryState, address: GatewayAddress | ListenFailure): readonly Effect[] {
  state.address = address;
  return state.waiting.splice(0).map((request) => ({ type: 'reply', request, body: address }));
}

function toPort(command: BlobServerCommand): Effect {
  return { type: 'io', port: 'blobs', command };
}
