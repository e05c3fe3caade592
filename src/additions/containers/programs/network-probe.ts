/** Runs the network probes of kubelets with real connections. Models kubernetes pkg/probe/{http,tcp,grpc}. */
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import { concatBytes, utf8 } from '../../../base/bytes.ts';
import type { ProbeAction } from '../../../kubernetes/ports/programs-port.ts';
import { Deadline } from '../../../platform/io/http/deadline.ts';
import { boundAddress } from '../../../platform/io/sockets/addresses.ts';
import { type ProbeVerdict, probeHttp } from './http-probe.ts';

/** Runs a probe within `timeoutMs`. Never rejects. `address` is the address of the pod. */
export function probeNetwork(
  probe: ProbeAction,
  address: string | null,
  timeoutMs: number,
  own = boundAddress(address),
): Promise<ProbeVerdict> {
  // The address of the pod is replaced with the one at which its programs really listen.
  const host = probe.type === 'grpc' || probe.host === '' || probe.host === address ? own : probe.host;
  switch (probe.type) {
    case 'http':
      return probeHttp(probe, host, timeoutMs);
    case 'tcp':
      return probeTcp(host, probe.port, timeoutMs);
    case 'grpc':
      return probeGrpc(host, probe.port, probe.service, timeoutMs);
  }
}

function probeTcp(host: string, port: number, timeoutMs: number): Promise<ProbeVerdict> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const timer = new Deadline(timeoutMs, () => {
      socket.destroy();
      resolve(failed(`dial tcp ${host}:${port}: i/o timeout`));
    });
    socket.once('connect', () => {
      timer.cancel();
      socket.destroy();
      resolve({ isSuccessful: true, message: '' });
    });
    socket.once('error', (error) => {
      timer.cancel();
      resolve(failed(described(error, host, port)));
    });
  });
}

const serving = 1;
/** A health service responds with a few bytes. */
const replyBytesMax = 10 * 1024;

/** Calls the standard health service. The two messages are so short that they are encoded by hand. */
function probeGrpc(host: string, port: number, service: string, timeoutMs: number): Promise<ProbeVerdict> {
  return new Promise((resolve) => {
    const session = connectHttp2(`http://${host}:${port}`);
    const finish = (verdict: ProbeVerdict): void => {
      timer.cancel();
      session.destroy();
      resolve(verdict);
    };
    const timer = new Deadline(timeoutMs, () => {
      finish(failed(`timeout: failed to connect service "${host}:${port}" within ${timeoutMs}ms`));
    });
    session.on('error', (error) => finish(failed(described(error, host, port))));
    const stream = session.request({
      ':method': 'POST',
      ':path': '/grpc.health.v1.Health/Check',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const parts: Buffer[] = [];
    let status = '0';
    stream.on('response', (headers) => (status = String(headers['grpc-status'] ?? status)));
    stream.on('trailers', (trailers) => (status = String(trailers['grpc-status'] ?? status)));
    let length = 0;
    stream.on('data', (bytes: Buffer) => {
      length += bytes.length;
      if (length <= replyBytesMax) parts.push(bytes);
      else finish(failed(`service unhealthy: the response has more than ${replyBytesMax} bytes`));
    });
    stream.on('error', (error) => finish(failed(described(error, host, port))));
    stream.on('end', () => {
      const reply = Buffer.concat(parts).subarray(framePrefixBytes);
      if (status !== '0') finish(failed(`service unhealthy: rpc error: code = ${status}`));
      else if (reply[0] === 0x08 && reply[1] === serving) finish({ isSuccessful: true, message: '' });
      else finish(failed(`service unhealthy (responded with "${reply[1] ?? 0}")`));
    });
    stream.end(healthRequest(service));
  });
}

const framePrefixBytes = 5;

function healthRequest(service: string): Uint8Array {
  const name = utf8(service);
  const length: number[] = [];
  // Numbers have seven bits in each byte, and another bit if more follow.
  for (let rest = name.length; rest > 0; rest >>>= 7) length.push((rest & 0x7f) | (rest > 0x7f ? 0x80 : 0));
  const body = name.length === 0 ? name : concatBytes([new Uint8Array([0x0a, ...length]), name]);
  const prefix = new Uint8Array(framePrefixBytes);
  new DataView(prefix.buffer).setUint32(1, body.length);
  return concatBytes([prefix, body]);
}

function failed(message: string): ProbeVerdict {
  return { isSuccessful: false, message };
}

function described({ code, message }: NodeJS.ErrnoException, host: string, port: number): string {
  return code === 'ECONNREFUSED' ? `dial tcp ${host}:${port}: connect: connection refused` : message;
}
