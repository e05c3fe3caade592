/** Answers the SSLRequest of a client for a server with `ssl=on`. The server itself always gets plain text. */
import type { Socket } from 'node:net';
import { posix } from 'node:path';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import type { RelayOptions } from '../lockstep/relay.ts';
import { type ImageInput, lastValue } from './image-options.ts';
import { startCodeOf, startCodes } from './messages.ts';

/** Returns undefined without `ssl=on`. In simulation, TLS sends plain text, so no certificate is needed. */
export async function tlsOf(
  { files, warn }: ImageInput,
  settings: readonly string[],
  dataPath: string,
  isSimulated: boolean,
): Promise<RelayOptions['upgrade']> {
  if (!/^(?:on|t|y|1)/i.test(lastValue(settings, 'ssl') ?? '')) return undefined;
  if (isSimulated) return upgradeWith(null);
  const read = async (setting: string, name: string): Promise<Buffer> =>
    Buffer.from(await files.readFile(posix.resolve('/', dataPath, lastValue(settings, setting) ?? name)));
  try {
    const cert = await read('ssl_cert_file', 'server.crt');
    return upgradeWith(createSecureContext({ cert, key: await read('ssl_key_file', 'server.key') }));
  } catch (error) {
    warn(`ssl=on is ignored: mount its ssl_cert_file and ssl_key_file (${(error as Error).message})`);
    return undefined;
  }
}

function upgradeWith(secureContext: SecureContext | null): NonNullable<RelayOptions['upgrade']> {
  const upgrade = (socket: Socket, accept: (socket: Socket) => void): void => {
    const close = (): void => void socket.destroy();
    socket.on('error', close).once('end', close);
    socket.once('data', (first: Buffer) => {
      socket.off('error', close).off('end', close);
      const code = startCodeOf(first);
      // libpq asks for GSSAPI first if its user has a ticket.
      if (code === startCodes.gss) {
        socket.write('N');
        return upgrade(socket, accept);
      }
      if (code === startCodes.tls) socket.write('S');
      if (code === startCodes.tls && secureContext !== null)
        return accept(new TLSSocket(socket, { isServer: true, secureContext }));
      if (code !== startCodes.tls) socket.pause().unshift(first);
      accept(socket);
      return void socket.resume();
    });
  };
  return upgrade;
}
