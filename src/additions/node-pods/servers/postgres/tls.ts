/** Answers the SSLRequest of a client for a server with `ssl=on`. The server itself always gets plain text. */
import { posix } from 'node:path';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import type { RelayOptions } from '../lockstep/relay.ts';
import { type ImageInput, lastValue } from './image-options.ts';
import { startCodeOf, startCodes } from './messages.ts';

const requestBytes = 8;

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
  return (socket, accept) => {
    let first = Buffer.alloc(0);
    const close = (): void => void socket.destroy();
    const take = (bytes: Buffer): void => {
      first = Buffer.concat([first, bytes]);
      if (first.length < requestBytes) return;
      const code = startCodeOf(first);
      // libpq asks for GSSAPI first if its user has a ticket.
      if (code === startCodes.gss) {
        first = first.subarray(requestBytes);
        return void socket.write('N');
      }
      socket.off('error', close).off('end', close).off('data', take);
      if (code === startCodes.tls) socket.write('S');
      else socket.pause().unshift(first);
      const isEncrypted = code === startCodes.tls && secureContext !== null;
      accept(isEncrypted ? new TLSSocket(socket, { isServer: true, secureContext }) : socket.resume());
    };
    socket.on('error', close).on('end', close).on('data', take);
  };
}
