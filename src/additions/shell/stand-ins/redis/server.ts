/**
 * A stand-in for `redis-server`, which `worker` pods run if the real one is not available. It is an in-memory store
 * with the most common commands, and saves its data only with `appendonly yes`.
 */
import { createServer, type Socket } from 'node:net';
import type { AsyncCall, AsyncTool } from '../async-tool.ts';
import { type Closing, listenAt, serveUntilEnd } from '../http-serving.ts';
import { Log } from '../log.ts';
import { AppendOnlyFile } from './append-only-file.ts';
import { Database } from './database.ts';
import { Decoder, encode, Failure } from './resp.ts';
import { Session, type Shared } from './session.ts';
import { Settings } from './settings.ts';

/** If more unread data waits for a client, it is disconnected. */
const waitingBytesMax = 32 * 1024 * 1024;

export const redisServer: AsyncTool = async (call) => {
  const settings = await settingsOf(call);
  const port = Number(settings.get('port'));
  const log = new Log({ stderr: call.stdout });
  const { promise: ended, resolve } = Promise.withResolvers<number>();
  const end = (): void => resolve(0);
  const sockets = new Set<Socket>();
  const shared: Shared = {
    databases: Array.from({ length: Number(settings.get('databases')) }, () => new Database()),
    settings,
    sessions: new Set(),
    startedMs: Date.now(),
    port,
    shutDown: end,
  };
  const kept = settings.get('appendonly') === 'yes' ? await keepData(call, shared) : null;
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    attend(socket, shared);
  });
  await listenAt(call.container, server, { port, addresses: settings.get('bind').split(/\s+/) });
  log.write(`1:M ${new Date().toUTCString().slice(5, 25)} * Ready to accept connections tcp\n`);
  // Connections of clients have no natural end, so they are closed.
  const closing: Closing = {
    close: (done) => {
      server.close(done);
      for (const socket of sockets) socket.destroy();
    },
  };
  const code = await serveUntilEnd(call, [closing], ended);
  await kept?.close();
  await log.written();
  return code;
};

/** Replays the append-only file of an earlier run, and appends all further changes to it. */
async function keepData({ fs }: AsyncCall, shared: Shared): Promise<AppendOnlyFile> {
  const session = new Session(
    shared,
    () => {},
    () => {},
  );
  const password = shared.settings.get('requirepass');
  if (password !== '') session.handle(['AUTH', password]);
  const folder = shared.settings.get('dir');
  await fs.mkdir(folder, { recursive: true });
  const file = await AppendOnlyFile.open(fs, folder, (words) => session.handle(words));
  shared.keep = (...change) => file.add(...change);
  return file;
}

/** Reads the settings. Options of the command take precedence over lines in the configuration file. */
async function settingsOf({ args, fs }: AsyncCall): Promise<Settings> {
  const [file = '-'] = args;
  const text = file.startsWith('-') ? '' : await fs.readText(file);
  const lines = text.split('\n').flatMap((line) => {
    const [, name, value = ''] = /^\s*([^\s#]\S*)\s*(.*?)\s*$/.exec(line) ?? [];
    return name === undefined ? [] : [[name.toLowerCase(), value.replace(/^"(.*)"$/, '$1')] as const];
  });
  // `--save 60 1`: an option has all words up to the next option.
  const options = args
    .slice(file.startsWith('-') ? 0 : 1)
    .join('\0')
    .split(/(?:^|\0)--/)
    .flatMap((words) => {
      const [, name = '', value = ''] = /^([^\0=]*)(?:[\0=]([^]*))?$/.exec(words) ?? [];
      return name === '' ? [] : [[name.toLowerCase(), value.replaceAll('\0', ' ')] as const];
    });
  return new Settings([...lines, ...options]);
}

function attend(socket: Socket, shared: Shared): void {
  const decoder = new Decoder();
  const send = (text: string): void => {
    socket.write(text, 'latin1');
    if (socket.writableLength > waitingBytesMax) socket.destroy();
  };
  const session = new Session(shared, send, () => socket.end());
  shared.sessions.add(session);
  socket.setNoDelay(true);
  // A client that disconnects is not an error of the server.
  socket.on('error', () => {});
  socket.on('close', () => shared.sessions.delete(session));
  socket.on('data', (bytes: Buffer) => {
    try {
      decoder.push(bytes);
      for (let message = decoder.next(); message !== undefined; message = decoder.next()) {
        if (!Array.isArray(message)) throw new Failure('ERR Protocol error: a command is a list of words');
        session.handle(message.map(String));
      }
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      socket.end(encode(error, 2), 'latin1');
    }
  });
}
