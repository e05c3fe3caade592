// A look-aside cache: a write deletes the cached value, and a read that misses fills it from the database.
// Bug: the cache accepts a fill that began before the deletion, and then serves the old value.
import { randomUUID } from 'node:crypto';
import { call, hasBug, journal, serve } from './serving.mjs';

const roles = {
  app() {
    serve({
      async '/write'({ key, version }) {
        await call('http://db/put', { key, version });
        await call('http://cache/delete', { key });
        return true;
      },
      async '/read'({ key }) {
        const { version, lease } = await call('http://cache/get', { key });
        if (version !== undefined) return { version };
        const row = await call('http://db/get', { key });
        await call('http://cache/fill', { key, lease, version: row.version });
        return row;
      },
    });
  },
  cache() {
    const entries = new Map();
    serve({
      '/get'({ key }) {
        if (!entries.has(key)) entries.set(key, { lease: randomUUID() });
        return entries.get(key);
      },
      '/fill'({ key, lease, version }) {
        if (hasBug || entries.get(key)?.lease === lease) entries.set(key, { version });
      },
      '/delete': ({ key }) => entries.delete(key),
    });
  },
  db() {
    const rows = new Map();
    const commit = journal(({ key, version }) => rows.set(key, Math.max(version, rows.get(key) ?? 0)));
    serve({ '/put': (row) => commit(row), '/get': ({ key }) => ({ version: rows.get(key) ?? 0 }) });
  },
};

await roles[process.env.ROLE]();
