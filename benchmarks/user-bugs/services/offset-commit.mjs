// A consumer handles the messages of a batch concurrently, and commits its offset to the broker.
// Bug: it commits the offset of each message that is done, although earlier ones are not.
import { setTimeout as sleep } from 'node:timers/promises';
import { call, hasBug, journal, serve } from './serving.mjs';

const roles = {
  broker() {
    const messages = [];
    let committed = 0;
    const commit = journal(({ id, offset }) => (id ? messages.push(id) : (committed = Math.max(committed, offset))));
    serve({
      '/publish': ({ id }) => (commit({ id }), true),
      '/poll': () => ({ from: committed, ids: messages.slice(committed, committed + 10) }),
      '/commit': ({ offset }) => commit({ offset }),
    });
  },
  async consumer() {
    async function handle(id) {
      await sleep(10 + Math.random() * 90); // renders the mail
      while (!(await call('http://mailer/send', { id }).catch(() => false))) await sleep(1000);
    }
    while (true)
      try {
        const { from, ids } = await call('http://broker/poll');
        const done = ids.map(() => false);
        await Promise.all(
          ids.map(async (id, index) => {
            await handle(id);
            done[index] = true;
            const count = hasBug ? index + 1 : [...done, false].indexOf(false);
            await call('http://broker/commit', { offset: from + count });
          }),
        );
        if (ids.length < 10) await sleep(500);
      } catch (error) {
        console.error(error.message);
        await sleep(1000);
      }
  },
  mailer() {
    const sent = new Set();
    const commit = journal((id) => sent.add(id));
    serve({ '/send': ({ id }) => (commit(id), true), '/sent': () => [...sent] });
  },
};

await roles[process.env.ROLE]();
