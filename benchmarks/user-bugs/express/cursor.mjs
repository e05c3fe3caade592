// A shop writes each order with an outbox row, and a relay polls the outbox to create shipments.
// Bug: the relay reads `id > last`, so it skips a row whose transaction commits after that of a higher id.
import { setTimeout as sleep } from 'node:timers/promises';
import { pool, transaction } from './database.mjs';
import { express, hasBug, log, serve } from './serving.mjs';

async function unread({ id, tx }) {
  if (hasBug) return pool.query('SELECT id, tx, name FROM outbox WHERE id > $1 ORDER BY id LIMIT 100', [id]);
  // Reads in the order of transactions, and only below the oldest one that is still open.
  const sql =
    'SELECT id, tx, name FROM outbox WHERE (tx, id) > ($1::xid8, $2::bigint) AND tx < pg_snapshot_xmin(pg_current_snapshot()) ORDER BY tx, id LIMIT 100';
  return pool.query(sql, [tx, id]);
}

async function poll() {
  const [checkpoint] = (await pool.query('SELECT id, tx FROM checkpoint')).rows;
  const { rows } = await unread(checkpoint);
  if (rows.length === 0) return;
  await transaction(async (client) => {
    for (const { name } of rows) await client.query('INSERT INTO shipments VALUES ($1) ON CONFLICT DO NOTHING', [name]);
    await client.query('UPDATE checkpoint SET id = $1, tx = $2', [rows.at(-1).id, rows.at(-1).tx]);
  });
}

const roles = {
  shop() {
    serve(
      express().post('/orders/:name', async ({ params: { name } }, response) => {
        await transaction(async (client) => {
          await client.query('INSERT INTO orders VALUES ($1)', [name]);
          await client.query('INSERT INTO outbox (name) VALUES ($1)', [name]);
        });
        response.end();
      }),
    );
  },
  async relay() {
    for (;;) {
      await poll().catch(log);
      await sleep(500);
    }
  },
};

await roles[process.env.ROLE]();
