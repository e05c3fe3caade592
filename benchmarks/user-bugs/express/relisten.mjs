// Each replica serves settings from memory, and reloads them on a NOTIFY.
// Bug: the connection with the LISTEN is never opened again, so the cache stays stale after the database restarts.
import { setTimeout as sleep } from 'node:timers/promises';
import { database, pg, pool } from './database.mjs';
import { express, hasBug, log, serve } from './serving.mjs';

let cache;
const isLoaded = () => cache !== undefined;
const listensAgain = () => !hasBug || !isLoaded();

/** Listens until the connection fails. */
async function listen() {
  const client = new pg.Client(database).on('error', log);
  let isStale = true;
  client.on('notification', () => (isStale = true));
  try {
    await client.connect();
    await client.query('LISTEN settings');
    for (let tick = 1; ; tick++) {
      if (isStale) {
        isStale = false;
        const { rows } = await client.query('SELECT name, value FROM settings');
        cache = Object.fromEntries(rows.map(({ name, value }) => [name, value]));
      } else if (tick % 20 === 0) await client.query('SELECT 1');
      await sleep(250);
    }
  } finally {
    client.end().catch(log);
  }
}

(async () => {
  do await listen().catch((error) => (log(error), sleep(1000)));
  while (listensAgain());
})();
while (!isLoaded()) await sleep(100);

serve(
  express()
    .get('/settings', (_request, response) => response.json(cache))
    .put('/settings/:name/:value', async ({ params: { name, value } }, response) => {
      await pool.query('INSERT INTO settings VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = $2', [
        name,
        value,
      ]);
      response.end();
    }),
);
