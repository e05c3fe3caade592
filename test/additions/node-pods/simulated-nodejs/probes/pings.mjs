/** Prints the duration and the payload of a ping. */
import { once } from 'node:events';
import { connect, createServer } from 'node:http2';
import { host, listening } from './tools.mjs';

const session = connect(`http://${host}:${await listening(createServer())}`);
await once(session, 'connect');
session.ping((_, durationMs, payload) => {
  console.log(`${durationMs} ${payload.toString('hex')}`);
  process.exit();
});
