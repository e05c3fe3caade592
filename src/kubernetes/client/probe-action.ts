/**
 * Converts an `httpGet`, `tcpSocket` or `grpc` probe or hook into the request that the container runtime executes.
 * Models kubernetes pkg/probe and pkg/kubelet/prober/prober.go.
 */
import type { IntOrString } from '../api/int-or-string.ts';
import type { Container, Handler, Probe } from '../kinds/pod/types.ts';
import type { ProbeAction } from '../protocol/runtime.ts';

/** `address` is that of the pod. Returns null for a handler without httpGet, tcpSocket and grpc. */
export function probeActionOf(
  handler: Handler & Pick<Probe, 'grpc'>,
  container: Container,
  address: string,
): ProbeAction | null {
  if (handler.httpGet !== undefined) {
    const { host, port, path = '/', scheme, httpHeaders = [] } = handler.httpGet;
    return {
      type: 'http',
      host: host === undefined || host === '' ? address : host,
      port: portNumber(port, container),
      path,
      isTls: scheme === 'HTTPS',
      headers: httpHeaders,
    };
  }
  if (handler.tcpSocket !== undefined) {
    const { host, port } = handler.tcpSocket;
    return { type: 'tcp', host: host === undefined || host === '' ? address : host, port: portNumber(port, container) };
  }
  if (handler.grpc !== undefined) return { type: 'grpc', port: handler.grpc.port, service: handler.grpc.service ?? '' };
  return null;
}

/** Says what a probe tries, such as `GET /healthz at port 80`. */
export function probeText({ exec, httpGet, tcpSocket, grpc }: Probe): string {
  if (httpGet !== undefined) return `GET ${httpGet.path ?? '/'} at port ${httpGet.port}`;
  return exec?.command?.join(' ') ?? `a connection to port ${(tcpSocket ?? grpc)?.port}`;
}

function portNumber(port: IntOrString, container: Container): number {
  if (typeof port === 'number') return port;
  return container.ports?.find(({ name }) => name === port)?.containerPort ?? Number(port);
}
