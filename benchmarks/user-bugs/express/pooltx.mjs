// A ban changes the account and records the action, in one transaction.
// Bug: BEGIN, the writes and COMMIT go through `pool.query`, so each can land on another connection.
import { setTimeout as sleep } from 'node:timers/promises';
import { pool, transaction } from './database.mjs';
import { express, hasBug, serve } from './serving.mjs';

async function transactionOnPool(work) {
  await pool.query('BEGIN');
  try {
    await work(pool);
    await pool.query('COMMIT');
  } catch (error) {
    await pool.query('ROLLBACK');
    throw error;
  }
}

serve(
  express().post('/bans/:account', async ({ params: { account } }, response) => {
    await (hasBug ? transactionOnPool : transaction)(async (db) => {
      await db.query('UPDATE accounts SET banned = true WHERE name = $1', [account]);
      await sleep(30); // disconnects the player
      await db.query('INSERT INTO actions (account) VALUES ($1)', [account]);
    });
    response.end();
  }),
);
