/** Finds a port that is free for UDP and TCP. It is used for a server whose port must be known before it listens. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** This is outside of the range from which operating systems choose ports for clients. */
const firstPort = 10_053;
const attemptsMax = 100;

/** Resolves with the first free port, beginning with `preferred`. 0 means 10053. */
export function freeNamesPort(host: string, preferred: number): Promise<number> {
  return freePortFrom(host, preferred === 0 ? firstPort : preferred);
}

/** Resolves with the first free port, beginning with `first`; with `first` if many in a row are taken. */
export async function freePortFrom(host: string, first: number): Promise<number> {
  for (let port = first; port < first + attemptsMax; port += 1) if (await isFree(host, port)) return port;
  return first;
}

async function isFree(host: string, port: number): Promise<boolean> {
  const server = createServer();
  const socket = createSocket('udp4');
  try {
    server.listen(port, host);
    socket.bind(port, host);
    await Promise.all([once(server, 'listening'), once(socket, 'listening')]);
    return true;
  } catch {
    return false;
  } finally {
    await Promise.all([new Promise((resolve) => server.close(resolve)), closed(socket)]);
  }
}

function closed(socket: ReturnType<typeof createSocket>): Promise<void> {
  return new Promise((resolve) => {
    socket.close(() => resolve());
  });
}
