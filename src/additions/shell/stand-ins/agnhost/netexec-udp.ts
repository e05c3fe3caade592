/** The UDP server of `agnhost netexec`, with which Kubernetes' e2e tests check UDP traffic to pods and Services. */
import type { Socket } from 'node:dgram';
import type { AsyncCall } from '../async-tool.ts';
import { bindDatagrams } from '../datagrams.ts';
import type { Log } from '../log.ts';
import { addressOf } from './command.ts';

/** Responds to `hostname`, `echo TEXT`, `clientip` and `envvar NAME`. Other messages are only logged. */
export async function serveDatagrams(call: AsyncCall, port: number, log: Log): Promise<Socket> {
  const socket = await bindDatagrams(call.container, port);
  log.print(`Started UDP server on port  ${port}`);
  socket.on('message', (message, from) => {
    const [name = '', ...words] = message.toString('utf8').trim().split(' ');
    const text = words.join(' ');
    const client = addressOf({ remoteAddress: from.address, remotePort: from.port });
    const replies: Readonly<Record<string, () => string>> = {
      hostname: () => call.container.hostname,
      echo: () => text.toLowerCase(),
      clientip: () => client,
      envvar: () => call.env[text] ?? '',
    };
    const command = name.toLowerCase();
    const reply = Object.hasOwn(replies, command) ? replies[command]?.() : undefined;
    log.print(
      reply === undefined
        ? `Unknown UDP command received from ${client}: ${command}`
        : `Answering ${command} of UDP client ${client}`,
    );
    if (reply !== undefined) socket.send(reply, from.port, from.address);
  });
  return socket;
}
