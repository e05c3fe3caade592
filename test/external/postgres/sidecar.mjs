// Logs in with a wrong password, at localhost and at the address of its pod.
import { query } from './database.mjs';

const logIn = (host) => query('SELECT current_user', { host, password: 'wrong' }).catch(({ code }) => code);
setInterval(async () => console.log(`${await logIn('localhost')} ${await logIn(process.env.IP)}`), 1000);
