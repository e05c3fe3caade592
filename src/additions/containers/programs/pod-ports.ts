/**
 * Opens the host ports of `worker` and `process` pods. These pods have no namespaces, so their host ports are all that
 * their sandboxes consist of.
 */

import type { SandboxSpec } from '../../../kubernetes/ports/programs-port.ts';
import { hostPortBindings } from '../../../node/network/host-ports.ts';
import { HostPorts } from '../../../platform/io/forwarding/host-ports.ts';

export class PodPorts {
  readonly #ports = new HostPorts();
  readonly #boundAddress: (address: string | null) => string;

  constructor(boundAddress: (address: string | null) => string) {
    this.#boundAddress = boundAddress;
  }

  /** Listens for a pod. The pod also starts if its host ports are not available. */
  open(sandbox: string, spec: SandboxSpec): Promise<void> {
    const bindings = hostPortBindings(spec.portMappings, this.#boundAddress(spec.address), this.#boundAddress(null))
      .filter(({ host, port, endpoint }) => host !== endpoint.host || port !== endpoint.port)
      .map((binding) => ({ ...binding, isRequired: false }));
    return this.#ports.open(sandbox, bindings);
  }

  close(sandbox: string): void {
    this.#ports.close(sandbox);
  }

  closeAll(): void {
    this.#ports.closeAll();
  }
}
