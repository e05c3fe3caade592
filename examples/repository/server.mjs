// A service with a graceful shutdown. docs/guides/repository.md tests whether its Dockerfile lets that run.
import { createServer } from 'node:http';

const server = createServer((_request, response) => setTimeout(() => response.end('ok'), 200));
server.listen(process.env.PORT);

process.on('SIGTERM', () => {
  server.prependListener('request', (_request, response) => response.setHeader('connection', 'close'));
  setTimeout(() => server.close(), server.keepAliveTimeout + 1000);
});
