/**
 * Tells which real server, such as PostgreSQL or Redis, this thread's container runs because of its image. For any
 * other image, `ownServer` returns null.
 */
import { workerData } from 'node:worker_threads';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { type ServerFacts, servers } from '../../../kubernetes/ports/server-catalog.ts';

export function ownServer(): ServerFacts | null {
  return servers.find(({ name }) => name === (workerData as ContainerStartup | null)?.server?.name) ?? null;
}
