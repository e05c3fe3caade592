/**
 * Responds to the health checks of load balancers, which ask a node whether it has endpoints of a Service.
 * Models kubernetes pkg/proxy/healthcheck/service_health.go.
 */
import { createServer, type Server } from 'node:http';
import type { HealthCheck } from '../../../kubernetes/ports/forward-port.ts';

export class HealthListener {
  readonly #server: Server;
  check: HealthCheck;

  constructor(check: HealthCheck, listening: () => void, failed: (code: string) => void) {
    this.check = check;
    this.#server = createServer((_request, response) => {
      const { namespace, name, localEndpoints } = this.check;
      const body = { service: { namespace, name }, localEndpoints, serviceProxyHealthy: true };
      response.writeHead(localEndpoints > 0 ? 200 : 503, {
        'Content-Type': 'application/json',
        'X-Content-Type-Options': 'nosniff',
        'X-Load-Balancing-Endpoint-Weight': String(localEndpoints),
      });
      response.end(JSON.stringify(body, null, '\t'));
    });
    this.#server.on('error', (error: NodeJS.ErrnoException) => failed(error.code ?? error.message));
    this.#server.listen(check.port, check.host, listening);
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
