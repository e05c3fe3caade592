// How the services on Express use PostgreSQL.
import { log, published } from './serving.mjs';

export const pg = published('pg');
export const database = {
  connectionString: 'postgres://postgres:sesame@db',
  connectionTimeoutMillis: 5000,
  query_timeout: 5000,
};
export const pool = new pg.Pool(database).on('error', log).on('connect', (client) => client.on('error', log));

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await work(client);
    await client.query('COMMIT');
    client.release();
  } catch (error) {
    client.release(error); // closes the connection, which rolls back
    throw error;
  }
}
