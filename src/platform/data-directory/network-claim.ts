/**
 * Keeps two clusters on one Linux machine from using the same pod, node or Service networks, which are derived from the
 * cluster id. Otherwise a connection to a Service of one could reach the other. A running cluster claims each of its
 * networks by listening on an abstract Unix socket, which the kernel releases when the process ends.
 */
import { randomUUID } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { networksOf } from '../../cluster/topology/networks.ts';
import { system } from '../system/system.ts';

export interface NetworkClaim {
  readonly clusterId: string;
  readonly release: () => void;
}

const attemptsMax = 200;

/**
 * Claims the networks of a cluster as far as they are free. Without an id, chooses one whose networks are all free, as
 * long as the machine has such networks.
 */
export async function claimNetworks(knownId?: string): Promise<NetworkClaim> {
  for (let attempt = 1; ; attempt += 1) {
    const clusterId = knownId ?? randomUUID();
    const { hasAddresses, ...networks } = networksOf(clusterId, system.hasLoopbackNetwork);
    const claims = await Promise.all((hasAddresses ? Object.values(networks) : []).map(claim));
    const release = (): void => {
      for (const server of claims) if (server !== 'taken') server.close();
    };
    if (knownId !== undefined || attempt === attemptsMax || !claims.includes('taken')) return { clusterId, release };
    release();
  }
}

/** If the system allows no such sockets, the result is a server that does not listen. */
function claim(network: string): Promise<Server | 'taken'> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE' ? 'taken' : server));
    server.listen({ path: `\0threemaster-network-${network}`, exclusive: true }, () => resolve(server));
  });
}
