// Logs the beginning of the reply of the Redis at HOST to a PING.
import { command } from './store.mjs';

const ping = () => command(process.env.HOST, 'PING').catch(({ message }) => message.slice(0, 6));
setInterval(async () => console.log(await ping()), 200);
