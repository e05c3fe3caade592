/**
 * Keeps the list of Services that `cluster.publish` has published on local ports. The machine's proxy actor gets this
 * list in its arguments, and listens at the ports.
 */
import type { PublishedPort } from '../../node/network/service-routes.ts';
import type { PublishOptions } from '../options/core/publish-request.ts';
import type { OperatingSystem } from '../options/environment.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { listenHost } from '../topology/names.ts';

export type { PublishOptions };

/** A Service that is published on a local port. */
export interface Published {
  readonly address: string;
  readonly port: number;
  /** Closes the port. Open connections continue. */
  withdraw(): Promise<void>;
}

export class PublishedPorts {
  readonly #tellProxy: () => Promise<void>;
  #ports: readonly PublishedPort[] = [];

  /** `tellProxy` is called after each change of `all`. */
  constructor(tellProxy: () => Promise<void>) {
    this.#tellProxy = tellProxy;
  }

  all(): readonly PublishedPort[] {
    return this.#ports;
  }

  /**
   * Publishes a Service. The Service can be created later. Rejects with ClusterOptionsError if the port is not
   * available.
   */
  async publish(service: string, options: PublishOptions, os: OperatingSystem): Promise<Published> {
    const { port: asked = 0, address: host = listenHost, servicePort = '', namespace = 'default' } = options;
    // The proxy itself listens only when the Service has an endpoint.
    const port = await os.listenablePort(host, asked).catch(({ message }: Error) => {
      const remedy = message.includes('EACCES') ? 'choose a port from 1024 up' : 'choose another port or address';
      throw new ClusterOptionsError(`a Service cannot be published at ${host}:${asked}: ${message}; ${remedy}`);
    });
    const published = { host, port, service: `${namespace}/${service}`, servicePort: String(servicePort) };
    this.#ports = [...this.#ports, published];
    await this.#tellProxy();
    const withdraw = async (): Promise<void> => {
      this.#ports = this.#ports.filter((each) => each !== published);
      await this.#tellProxy();
    };
    return { address: host, port, withdraw };
  }
}
