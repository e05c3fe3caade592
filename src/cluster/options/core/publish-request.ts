/** Parses `--publish 8080:web:80`, which publishes a Service on a port of this machine. */

export interface PublishOptions {
  /** The local port. Default, and for 0: any free port. */
  readonly port?: number;
  /** Default: 127.0.0.1, which other machines cannot reach. */
  readonly address?: string;
  /** The port of the Service, as a number or name. Default: its first port. */
  readonly servicePort?: number | string;
  /** Default: `default`. */
  readonly namespace?: string;
}

export interface PublishRequest {
  /** Absent for loopback. */
  readonly address?: string;
  readonly port: number;
  readonly namespace?: string;
  readonly service: string;
  /** A number or a name. Absent for the first port. */
  readonly servicePort?: string;
}

const form = /^(?:(\d+\.\d+\.\d+\.\d+):)?(\d{1,5}):(?:([a-z0-9-]+)\/)?([a-z0-9-]+)(?::([a-z0-9-]+))?$/;

/** Parses `[ADDRESS:]PORT:[NAMESPACE/]SERVICE[:PORT]`. Returns undefined for any other text. */
export function readPublishRequest(text: string): PublishRequest | undefined {
  const [, address, port, namespace, service, servicePort] = form.exec(text) ?? [];
  if (service === undefined || Number(port) > 65_535) return undefined;
  return {
    port: Number(port),
    service,
    ...(address === undefined ? {} : { address }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(servicePort === undefined ? {} : { servicePort }),
  };
}
