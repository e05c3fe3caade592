// Two workers add items to one document under a lock with a lease of 15 s.
// Bug: the store ignores the fencing token, so a worker whose lease has expired overwrites newer items.
import { setTimeout as sleep } from 'node:timers/promises';
import { call, hasBug, journal, serve } from './serving.mjs';

const LEASE_MS = 15_000;

const roles = {
  worker() {
    serve({
      async '/add'({ item }) {
        let token;
        for (let tries = 0; !(token = await call('http://locks/acquire')); tries++) {
          if (tries === 200) throw new Error('the lock is busy');
          await sleep(100);
        }
        try {
          const items = await call('http://store/read', { token });
          await sleep(50); // renders the document
          const write = () => call('http://store/write', { token, items: [...items, item] });
          // After a pause, `fetch` of some Node.js versions still uses a connection that the store has closed.
          await write().catch((error) => (error.cause?.code === 'UND_ERR_SOCKET' ? write() : Promise.reject(error)));
          return true;
        } finally {
          await call('http://locks/release', { token }).catch(() => {});
        }
      },
    });
  },
  locks() {
    let lock = { token: 0, isHeld: false };
    let since = 0;
    const commit = journal((next) => ([lock, since] = [next, performance.now()]));
    serve({
      '/acquire'() {
        if (lock.isHeld && performance.now() < since + LEASE_MS) return 0;
        commit({ token: lock.token + 1, isHeld: true });
        return lock.token;
      },
      '/release'({ token }) {
        if (token === lock.token) commit({ token, isHeld: false });
      },
    });
  },
  store() {
    const state = { token: 0, items: [] };
    const commit = journal((next) => Object.assign(state, next));
    function fence(token) {
      if (!hasBug && token < state.token) throw new Error('stale token');
      if (token > state.token) commit({ token });
    }
    serve({
      '/read': ({ token }) => (fence(token), state.items),
      '/write': ({ token, items }) => (fence(token), commit({ items })),
      '/items': () => state.items,
    });
  },
};

await roles[process.env.ROLE]();
