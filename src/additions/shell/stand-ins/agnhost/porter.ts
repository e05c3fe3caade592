/**
 * `agnhost porter`: serves the values of variables such as SERVE_PORT_80 at these ports. Models
 * test/images/agnhost/porter.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AsyncCall } from '../async-tool.ts';
import { bindDatagrams } from '../datagrams.ts';
import { type Closing, respond, serve, serveUntilEnd } from '../http-serving.ts';
import type { Log } from '../log.ts';
import { selfSigned } from '../self-signed.ts';
import { command, identityOf } from './command.ts';
import { bool } from './flags.ts';
import { contentTypeOf, goJson } from './go.ts';

const variable = /^SERVE_(?:(TCP|UDP|TLS|SCTP)_)?PORT_(\d+)$/;

export const porter = command({
  summary: 'Serves what variables such as SERVE_PORT_80 hold',
  flags: { 'json-response': bool(false, 'Answer with JSON that tells the method as well') },
  async run(call, { 'json-response': isJson }, log) {
    const servers: Closing[] = [];
    for (const [name, value] of Object.entries(call.env)) {
      const [, protocol = 'TCP', port] = variable.exec(name) ?? [];
      if (port !== undefined) servers.push(...(await open(call, log, { protocol, port: Number(port), value, isJson })));
    }
    return serveUntilEnd(call, servers);
  },
});

interface Served {
  readonly protocol: string;
  readonly port: number;
  readonly value: string;
  readonly isJson: boolean;
}

/** If a port cannot be opened, the error is logged, and the other ports are still served. */
async function open(call: AsyncCall, log: Log, { protocol, port, value, isJson }: Served): Promise<readonly Closing[]> {
  const say = ({ method }: IncomingMessage, _url: URL, response: ServerResponse): void =>
    isJson
      ? respond(response, 200, goJson({ Method: method, Body: value }), 'application/json')
      : respond(response, 200, value, contentTypeOf(value));
  try {
    if (protocol === 'SCTP') throw new Error('there is no SCTP under the runtime "worker"');
    if (protocol === 'UDP') {
      const socket = await bindDatagrams(call.container, port);
      socket.on('message', (_message, from) => socket.send(value, from.port, from.address));
      log.print(`Started UDP server on port ${port}`);
      return [socket];
    }
    return [await serve(call.container, port, say, protocol === 'TLS' ? await identity(call) : undefined)];
  } catch (error) {
    log.print(`server on port "${port}" failed: ${(error as Error).message}`);
    return [];
  }
}

/** Reads the certificate in $CERT_FILE and $KEY_FILE. Without them, creates a self-signed one. */
function identity(call: AsyncCall): ReturnType<typeof identityOf> {
  const { CERT_FILE: certificate, KEY_FILE: key } = call.env;
  if (certificate === undefined && key === undefined) return Promise.resolve(selfSigned(call.container));
  return identityOf(call, certificate ?? '', key ?? '');
}
