/** Without arguments a server. With the address of one, a client that measures the CPU time of the process. */
import { once } from 'node:events';
import { Agent, createServer as createHttpServer, get } from 'node:http';
import { connect, createServer } from 'node:net';

/** Returns the microseconds of one call, after as many calls that warm up. */
async function cost(count, call) {
  for (let index = 0; index < count; index += 1) await call();
  const before = process.cpuUsage();
  for (let index = 0; index < count; index += 1) await call();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}

export default async function main({ args: [host], fs }) {
  if (host === undefined) {
    createHttpServer((_, response) => response.end('hello')).listen(8080);
    return void createServer((socket) => socket.pipe(socket)).listen(8081);
  }
  const request = (agent) =>
    new Promise((done) => get({ host, port: 8080, agent }, (reply) => reply.on('end', done).resume()));
  const kept = new Agent({ keepAlive: true });
  const socket = connect({ host, port: 8081, noDelay: true });
  const figures = {
    'an HTTP request on a new connection': await cost(1_500, () => request(false)),
    'an HTTP request on an open connection': await cost(5_000, () => request(kept)),
    'a round trip of one byte': await cost(10_000, () => socket.write('x') && once(socket, 'data')),
  };
  await fs.writeFile('/dev/termination-log', JSON.stringify(figures));
  return 0;
}
