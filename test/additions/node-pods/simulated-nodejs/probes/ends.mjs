/** Each is a whole process, of which the exit code and the output count. */

import { createSocket } from 'node:dgram';
import { rm } from 'node:fs';
import { connect, createServer } from 'node:net';
import { host, listening } from './tools.mjs';

const fail = () => {
  throw new Error('planted');
};
const sayExit = () => process.on('exit', (code) => console.log('exit', code));

export default {
  'empty loop': () => void setTimeout(sayExit, 5),
  unref: () => void [setInterval(fail, 60_000).unref(), createServer().listen(0, host).unref()],
  exitCode: () => void (sayExit().exitCode = 4),
  exit: () => void setTimeout(() => console.log(sayExit().exit(3), 'too late')),
  beforeExit: () => void process.once('beforeExit', () => setTimeout(console.log, 5, 'more work')),
  exception: () => void setTimeout(fail, 1, sayExit()),
  rejection: () => void Promise.reject(new Error('planted')),
  'handled exception': () =>
    void setTimeout(
      fail,
      1,
      process.on('uncaughtException', ({ message }) => console.log(message)),
    ),
  'handled rejection': () =>
    void Promise.reject(process.on('unhandledRejection', (...args) => console.log(args.join())) && 'reason'),
  'error in an exit listener': () => void process.on('exit', fail).on('exit', () => console.log('too late')),
  'error in an exit listener with exitCode': () => void (process.on('exit', fail).exitCode = 4),
  'handled error in an exit listener': () =>
    void process.on('exit', fail).on('uncaughtException', ({ message }) => console.log(message)),
  'error in an exit listener after an exception': () => void setTimeout(fail, 1, sayExit().on('exit', fail)),
  'endless await': () => new Promise(() => {}),
  'rm without a callback': () =>
    void sayExit()
      .on('uncaughtException', ({ name }) => console.log(name))
      .nextTick(rm, `${process.env.FOLDER}/absent`, { recursive: true, force: true }),
  'fatal signal': () => void setTimeout(fail, 60_000, sayExit().kill(process.pid, 'SIGTERM')),
  async 'sockets that do not read'() {
    const server = createServer((peer) => server.close() && peer.end('unread'));
    connect({ host, port: await listening(server) }).end('unread');
    createSocket('udp4');
    sayExit();
  },
  'timer without a reference in beforeExit': () =>
    void process.on('beforeExit', () => console.log('once', setTimeout(fail, 1_000).unref().hasRef())),
  'captured exception': () =>
    void setTimeout(
      fail,
      1,
      process.setUncaughtExceptionCaptureCallback(({ message }) => console.log(message)),
    ),
};
