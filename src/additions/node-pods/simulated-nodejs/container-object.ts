/**
 * Builds the `Container` object that the default export of a pod's module is called with, for a pod in a simulation.
 * Its interface is in src/additions/node-pods/container/container.ts.
 */
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import { resolveInPod } from '../container/pod-names.ts';
import { notSimulated } from './not-simulated.ts';

/** Must be called in the container's process. */
export function containerObject({ args, hostname, user, tty, ...spec }: ProgramSpec, address: string): object {
  let onSignal: (() => void) | null = null;
  return {
    args: [...args],
    env: process.env,
    hostname,
    user,
    address,
    tty,
    hasOwnNetwork: spec.address !== null,
    workingDirectory: spec.workingDirectory || '/',
    stdout: process.stdout,
    stderr: process.stderr,
    exit: (code = 0): never => process.exit(code),
    onSignal(handler: (() => void) | null): void {
      if (onSignal !== null) process.off('SIGTERM', onSignal);
      if (handler !== null) process.on('SIGTERM', handler);
      onSignal = handler;
    },
    onResize(): void {},
    resolve: (host: string): string => resolveInPod(host, { hostname, address }),
    async listen(server: Server, port: number): Promise<number> {
      await once(server.listen(port, '0.0.0.0'), 'listening');
      return (server.address() as AddressInfo).port;
    },
    get fs(): never {
      throw notSimulated('container.fs', 'use node:fs');
    },
    get stdin(): never {
      throw notSimulated('container.stdin');
    },
    sharedMemory: (): Promise<never> => Promise.reject(notSimulated('container.sharedMemory')),
  };
}
