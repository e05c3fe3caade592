// Billing charges a card when the balance is low, and then credits the balance.
// Bug: each attempt has a new idempotency key, so a recharge whose credit has failed is charged again.
import { randomUUID } from 'node:crypto';
import { call, hasBug, journal, serve } from './serving.mjs';

const roles = {
  billing() {
    serve({
      async '/usage'() {
        const account = await call('http://balances/debit', { amount: 10 });
        if (account.balance >= 20) return true;
        const number = account.recharges + 1;
        await call('http://cards/charge', { key: hasBug ? randomUUID() : `recharge-${number}` });
        await call('http://balances/credit', { number, amount: 100 });
        return true;
      },
    });
  },
  balances() {
    const account = { balance: 100, recharges: 0 };
    const commit = journal((next) => Object.assign(account, next));
    serve({
      '/debit'({ amount }) {
        commit({ balance: account.balance - amount });
        return account;
      },
      '/credit'({ number, amount }) {
        if (number === account.recharges + 1) commit({ balance: account.balance + amount, recharges: number });
      },
      '/account': () => account,
    });
  },
  cards() {
    const keys = new Set();
    const commit = journal((key) => keys.add(key));
    serve({ '/charge': ({ key }) => commit(key), '/count': () => keys.size });
  },
};

await roles[process.env.ROLE]();
