/**
 * Implements the GrpcClient port, through which an actor calls an external etcd, with @grpc/grpc-js. There is one
 * connection for each endpoint, opened on first use.
 */
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import {
  type ChannelOptions,
  Client,
  type ClientDuplexStream,
  type ClientUnaryCall,
  connectivityState,
  credentials,
  logVerbosity,
  Metadata,
  type ServiceError,
  setLogVerbosity,
  status,
} from '@grpc/grpc-js';
import { unreachable } from '../../../base/assert.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { GrpcClientCommand, GrpcClientEvent, GrpcCredentials } from '../../../runtime/ports/grpc-client-port.ts';

type CallCommand = Extract<GrpcClientCommand, { type: 'call' }>;
type OpenCommand = Extract<GrpcClientCommand, { type: 'open' }>;
type OpenCall = Pick<ClientUnaryCall | ClientDuplexStream<Uint8Array, Uint8Array>, 'cancel'>;

/** How long a connection may take to open. */
const connectMs = 2_000;
const reasonMs = 100;
const options: ChannelOptions = {
  'grpc.max_receive_message_length': -1,
  'grpc.max_send_message_length': -1,
  // Ignores `http_proxy` and similar variables, as kube-apiserver does for etcd.
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  // etcd disconnects clients that send more than one keepalive ping in five seconds.
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
};

// Otherwise the library would write to the output of the user's program.
setLogVerbosity(logVerbosity.NONE);

export function openGrpcClient(
  emit: (event: GrpcClientEvent) => void,
  _self: unknown,
  { credentials }: { readonly credentials: GrpcCredentials },
): Port<GrpcClientCommand> {
  const client = new GrpcClient(credentials, emit);
  return { handle: (command) => client.handle(command), close: () => client.close() };
}

export class GrpcClient {
  readonly #credentials: GrpcCredentials;
  readonly #emit: (event: GrpcClientEvent) => void;
  readonly #clients = new Map<string, Client>();
  /** Null while the connection of a call is not open yet. */
  readonly #calls = new Map<number, OpenCall | null>();

  constructor(own: GrpcCredentials, emit: (event: GrpcClientEvent) => void) {
    this.#credentials = own;
    this.#emit = emit;
  }

  handle(command: GrpcClientCommand): void {
    switch (command.type) {
      case 'call':
        return this.#begin(command, (client) => this.#call(client, command));
      case 'open':
        return this.#begin(command, (client) => this.#open(client, command));
      case 'cancel': {
        const open = this.#calls.get(command.call);
        this.#calls.delete(command.call);
        open?.cancel();
        return;
      }
      default:
        return unreachable(command);
    }
  }

  close(): void {
    this.#calls.clear();
    for (const client of this.#clients.values()) client.close();
  }

  /**
   * Runs `send` once the endpoint is connected. If it cannot connect, the call fails as not sent, so the caller can
   * safely retry it at another member.
   */
  #begin({ call, endpoint }: CallCommand | OpenCommand, send: (client: Client) => OpenCall): void {
    const client = this.#clientOf(endpoint);
    this.#calls.set(call, null);
    whenConnected(client, Date.now() + connectMs, (isConnected) => {
      if (!this.#calls.has(call)) return;
      if (isConnected) this.#calls.set(call, send(client));
      else reasonOf(client, (details) => this.#fail(call, { code: status.UNAVAILABLE, details }, false));
    });
  }

  #call(client: Client, { call, method, bytes, timeoutMs }: CallCommand): OpenCall {
    const deadline = Date.now() + timeoutMs;
    return client.makeUnaryRequest(method, toBuffer, asItIs, bytes, { deadline }, (error, reply) => {
      if (error !== null) this.#fail(call, error, true);
      else if (this.#calls.delete(call)) this.#emit({ type: 'replied', call, bytes: reply ?? new Uint8Array(0) });
    });
  }

  #open(client: Client, { call, method, bytes, metadata }: OpenCommand): OpenCall {
    const headers = new Metadata();
    for (const [name, value] of Object.entries(metadata)) headers.set(name, value);
    const stream = client.makeBidiStreamRequest<Uint8Array, Uint8Array>(method, toBuffer, asItIs, headers);
    stream.on('data', (message: Uint8Array) => {
      if (this.#calls.has(call)) this.#emit({ type: 'received', call, bytes: message });
    });
    stream.on('error', (error: ServiceError) => this.#fail(call, error, true));
    stream.on('end', () => this.#fail(call, { code: status.OK, details: 'the server has ended the stream' }, true));
    stream.write(bytes);
    return stream;
  }

  #fail(call: number, { code, details }: Pick<ServiceError, 'code' | 'details'>, isSent: boolean): void {
    if (this.#calls.delete(call)) this.#emit({ type: 'failed', call, code, message: details, isSent });
  }

  #clientOf(endpoint: string): Client {
    const known = this.#clients.get(endpoint);
    if (known !== undefined) return known;
    const { protocol, hostname, host } = new URL(endpoint);
    const client =
      protocol === 'https:'
        ? new Client(host, this.#secureFor(hostname), { ...options, ...nameOverride(hostname) })
        : new Client(host, credentials.createInsecure(), options);
    this.#clients.set(endpoint, client);
    return client;
  }

  #secureFor(hostname: string): ReturnType<typeof credentials.createSsl> {
    const { ca, cert, key } = this.#credentials;
    const pem = (text: string): Buffer | null => (text === '' ? null : Buffer.from(text));
    return credentials.createSsl(pem(ca), pem(key), pem(cert), {
      // `_name` may be the placeholder from `nameOverride`, so the certificate is checked against the real host.
      checkServerIdentity: (_name, certificate) => checkServerIdentity(withoutBrackets(hostname), certificate),
    });
  }
}

/** Node.js warns if the TLS server name (SNI) is an IP address, so a placeholder name is sent instead. */
function nameOverride(hostname: string): ChannelOptions {
  return isIP(withoutBrackets(hostname)) === 0 ? {} : { 'grpc.ssl_target_name_override': 'etcd' };
}

function withoutBrackets(hostname: string): string {
  return hostname.replace(/^\[|\]$/g, '');
}

/** Calls `done` with true when there is a connection, or with false as soon as an attempt has failed. */
function whenConnected(client: Client, endMs: number, done: (isConnected: boolean) => void): void {
  const channel = client.getChannel();
  const state = channel.getConnectivityState(true);
  if (state === connectivityState.READY) return done(true);
  if (state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) return done(false);
  channel.watchConnectivityState(state, endMs, (error) => {
    if (error === undefined) whenConnected(client, endMs, done);
    else done(false);
  });
}

/** Finds out why connecting failed. grpc-js only reports that in the error of a call, so this sends a Status call. */
function reasonOf(client: Client, done: (reason: string) => void): void {
  const deadline = Date.now() + reasonMs;
  const method = '/etcdserverpb.Maintenance/Status';
  client.makeUnaryRequest(method, toBuffer, asItIs, new Uint8Array(0), { deadline }, (error) => {
    const [, reason] = /Last error: (.*?)(\. Resolution note.*)?$/s.exec(error?.details ?? '') ?? [];
    done(reason ?? 'it does not respond');
  });
}

function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function asItIs(bytes: Buffer): Uint8Array {
  return bytes;
}
