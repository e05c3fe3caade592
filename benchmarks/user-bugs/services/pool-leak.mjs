// An API keeps a pool of four connections to a database, with a query timeout of 15 s.
// Bug: a query that times out never gives its slot back, so the API stays down after the database has recovered.
import net from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasBug, serve } from './serving.mjs';

const roles = {
  api() {
    const idle = new Set();
    let freeSlots = 4;
    const isExhausted = () => freeSlots === 0;
    function connection() {
      for (const socket of idle) if (idle.delete(socket) && !socket.destroyed) return socket;
      return net.connect(5432, 'db').on('error', () => {});
    }
    async function query(text) {
      for (let waitedMs = 0; isExhausted(); waitedMs += 100) {
        if (waitedMs >= 5000) throw new Error('the pool is exhausted');
        await sleep(100);
      }
      freeSlots -= 1;
      const socket = connection();
      const outcome = await new Promise((resolve) => {
        const timer = setTimeout(() => settle({ error: 'timeout' }), 15_000);
        const onClose = () => settle({ error: 'closed' });
        const onLine = (line) => settle({ row: line });
        let received = '';
        const onData = (chunk) => (received += chunk).endsWith('\n') && onLine(received.trim());
        function settle(result) {
          clearTimeout(timer);
          socket.off('close', onClose).off('data', onData);
          resolve(result);
        }
        socket.on('close', onClose).on('data', onData).write(`${text}\n`);
      });
      if (outcome.error) socket.destroy();
      else idle.add(socket);
      if (!hasBug || outcome.error !== 'timeout') freeSlots += 1;
      if (outcome.error) throw new Error(outcome.error);
      return outcome.row;
    }
    serve({ '/user': ({ id }) => query(`select ${id}`) });
  },
  db() {
    net
      .createServer((socket) => {
        createInterface({ input: socket })
          .on('error', () => {})
          .on('line', (line) => setTimeout(() => socket.write(`row for ${line}\n`), 5));
        socket.on('error', () => {});
      })
      .listen(5432);
  },
};

await roles[process.env.ROLE]();
