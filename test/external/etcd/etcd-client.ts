/** A plain gRPC client of etcd's API, with the project's own tables of messages. */
import { readFileSync } from 'node:fs';
import { Client, type ClientDuplexStream, credentials } from '@grpc/grpc-js';
import type { EtcdAccess } from '../../../src/index.ts';
import type { Draft, MessageType } from '../../../src/store/etcd/codec.ts';

const timeoutMs = 10_000;

export class EtcdClient {
  readonly #client: Client;

  /** Without `own`, key and certificate are those of `access`. */
  constructor(
    endpoint: string,
    { caFile, keyFile, certFile }: EtcdAccess,
    own = { key: readFileSync(keyFile), certificate: readFileSync(certFile) },
  ) {
    const secure = credentials.createSsl(readFileSync(caFile), own.key, own.certificate);
    this.#client = new Client(endpoint.replace('https://127.0.0.1', 'localhost'), secure);
  }

  /** Resolves with the response; rejects with its status. `method` may name its package. */
  call<Request, Response>(
    method: string,
    request: readonly [MessageType<Request>, Draft<Request>],
    response: MessageType<Response>,
  ): Promise<Response> {
    const [type, message] = request;
    const deadline = Date.now() + timeoutMs;
    const write = (draft: Draft<Request>): Buffer => Buffer.from(type.encode(draft));
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(pathOf(method), write, response.decode, message, { deadline }, (error, reply) => {
        if (reply === undefined) reject(error);
        else resolve(reply);
      });
    });
  }

  stream<Request, Response>(
    method: string,
    request: MessageType<Request>,
    response: MessageType<Response>,
  ): ClientDuplexStream<Draft<Request>, Response> {
    const write = (draft: Draft<Request>): Buffer => Buffer.from(request.encode(draft));
    return this.#client.makeBidiStreamRequest(pathOf(method), write, response.decode);
  }

  close(): void {
    this.#client.close();
  }
}

function pathOf(method: string): string {
  return method.includes('.') ? `/${method}` : `/etcdserverpb.${method}`;
}
