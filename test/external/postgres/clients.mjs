// Each client moves an amount within a transaction, rolls another one back, and prints what it then reads.
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable } from 'drizzle-orm/pg-core';
import knex from 'knex';
import pg from 'pg';
import { PgBoss } from 'pg-boss';
import postgres from 'postgres';
import { DataTypes, Sequelize } from 'sequelize';

const url = 'postgres://shop:sesame@db/shop';
const fail = () => Promise.reject(new Error('rolled back'));

async function both(transaction, insert) {
  await transaction((session) => insert(session, 1));
  await transaction((session) => insert(session, 2).then(fail)).catch(() => {});
}

const clients = {
  async pg() {
    const pool = new pg.Pool({ connectionString: url, max: 1 });
    const query = (...words) => pool.query(...words);
    for (const [amount, end] of Object.entries({ 1: 'COMMIT', 2: 'ROLLBACK' })) {
      await query('BEGIN');
      await query('INSERT INTO amounts VALUES ($1)', [amount]);
      await query(end);
    }
    return (await query('DELETE FROM amounts RETURNING amount')).rows;
  },
  async postgres() {
    const db = postgres(url);
    await both(db.begin, (session, amount) => session`INSERT INTO amounts VALUES (${amount})`);
    return db`DELETE FROM amounts RETURNING amount`;
  },
  async knex() {
    const db = knex({ client: 'pg', connection: url });
    await both(db.transaction.bind(db), (session, amount) => session('amounts').insert({ amount }));
    return db('amounts').delete(['amount']);
  },
  async drizzle() {
    const db = drizzle(url);
    const amounts = pgTable('amounts', { amount: integer() });
    await both(db.transaction.bind(db), (session, amount) => session.insert(amounts).values({ amount }));
    return db.delete(amounts).where(sql`true`).returning();
  },
  async sequelize() {
    const db = new Sequelize(url, { logging: false });
    const Amount = await db.define('Amount', { amount: DataTypes.INTEGER }).sync();
    await both(db.transaction.bind(db), (transaction, amount) => Amount.create({ amount }, { transaction }));
    return Amount.findAll({ attributes: ['amount'] });
  },
  async 'pg-boss'() {
    const boss = await new PgBoss(url).start();
    await boss.createQueue('amounts');
    await boss.send('amounts', { amount: 1 }, { startAfter: 5 });
    return new Promise((resolve) => boss.work('amounts', async (jobs) => resolve(jobs.map(({ data }) => data))));
  },
};

for (const [name, run] of Object.entries(clients)) console.log(name, JSON.stringify(await run()));
process.exit();
