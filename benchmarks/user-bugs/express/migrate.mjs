// Each replica applies the pending migrations when it starts. The database is at version 1.
// Bug: no lock is taken, so two replicas that start together both convert the prices to cents.
import { setTimeout as sleep } from 'node:timers/promises';
import { pool, transaction } from './database.mjs';
import { express, hasBug, log, serve } from './serving.mjs';

const migrations = [{ version: 2, sql: 'UPDATE prices SET amount = amount * 100' }];

const migrate = () =>
  transaction(async (client) => {
    if (!hasBug) await client.query('SELECT pg_advisory_xact_lock(1)');
    const [{ current }] = (await client.query('SELECT max(version) AS current FROM migrations')).rows;
    for (const { version, sql } of migrations.filter(({ version }) => version > current)) {
      await client.query(sql);
      await client.query('INSERT INTO migrations VALUES ($1)', [version]);
    }
  });

while (await migrate().catch((error) => (log(error), true))) await sleep(1000);

serve(
  express().get('/prices/:product', async ({ params: { product } }, response) => {
    response.json((await pool.query('SELECT amount FROM prices WHERE product = $1', [product])).rows[0].amount);
  }),
);
