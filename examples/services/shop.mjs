/** Two ordinary services in one file. The shop charges the bank for each order, and retries until that succeeds. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ledger = '/data/ledger';
const charges = () => (existsSync(ledger) ? readFileSync(ledger, 'utf8').split('\n').filter(Boolean) : []);
// The bug: a restart empties this set. It should begin with `charges()`.
const charged = new Set();

const routes = {
  async 'POST /orders'(id) {
    const charge = () => fetch('http://bank/charges', { method: 'POST', body: id, signal: AbortSignal.timeout(500) });
    while (!(await charge().catch(() => null))?.ok) await sleep(100);
  },
  'POST /charges'(id) {
    if (!charged.has(id)) appendFileSync(ledger, `${id}\n`, { flush: true });
    charged.add(id);
  },
  'GET /charges': charges,
};

createServer(async (request, response) => {
  const body = await text(request).catch(() => null);
  const route = routes[`${request.method} ${request.url}`];
  if (body !== null) response.end(JSON.stringify(await route(body)));
}).listen(80);
