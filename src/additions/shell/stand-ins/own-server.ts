/** Finds the real server whose image the container of this thread has. */
import { workerData } from 'node:worker_threads';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { type ServerFacts, servers } from '../../../kubernetes/ports/server-catalog.ts';

export function ownServer(): ServerFacts | null {
  return servers.find(({ name }) => name === (workerData as ContainerStartup | null)?.server?.name) ?? null;
}
