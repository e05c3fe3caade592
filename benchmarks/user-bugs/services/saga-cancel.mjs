// An order reserves stock. If that fails or takes 10 s, the saga cancels the reservation.
// Bug: a cancellation for an unknown order leaves no trace, so a reservation that arrives later is held for ever.
import { setTimeout as sleep } from 'node:timers/promises';
import { call, hasBug, journal, serve } from './serving.mjs';

const roles = {
  orders() {
    const orders = new Map();
    const commit = journal(({ id, status }) => orders.set(id, status));
    async function compensate(id) {
      while (!(await call('http://stock/cancel', { id }, 10_000).catch(() => false))) await sleep(1000);
      commit({ id, status: 'cancelled' });
    }
    for (const [id, status] of orders) if (status === 'started') compensate(id);
    serve({
      async '/order'({ id }) {
        commit({ id, status: 'started' });
        try {
          await call('http://stock/reserve', { id }, 10_000);
        } catch (error) {
          compensate(id);
          throw error;
        }
        commit({ id, status: 'confirmed' });
        return true;
      },
      '/orders': () => Object.fromEntries(orders),
    });
  },
  stock() {
    const reservations = new Map();
    const commit = journal(({ id, status }) => reservations.set(id, status));
    serve({
      '/reserve'({ id }) {
        if (reservations.get(id) === 'cancelled') throw new Error('cancelled');
        commit({ id, status: 'held' });
      },
      '/cancel'({ id }) {
        if (!hasBug || reservations.has(id)) commit({ id, status: 'cancelled' });
        return true;
      },
      '/held': () => [...reservations].filter(([, status]) => status === 'held').map(([id]) => id),
    });
  },
};

await roles[process.env.ROLE]();
