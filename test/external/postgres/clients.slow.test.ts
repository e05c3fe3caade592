/** Published clients work unmodified, and a seed repeats their run. PUBLISHED is as in ../published.slow.test.ts. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedPostgres } from '../../support/installed-postgres.ts';
import { deploy } from './database.mjs';

const installed = process.env['PUBLISHED'];
const clients = ['pg', 'postgres', 'knex', 'drizzle', 'sequelize', 'pg-boss'];

test.runIf(installed && installedPostgres)(clients.join(', '), { timeout: 600_000 }, async () => {
  const folder = temporaryProject({ 'clients.mjs': readFileSync(new URL('clients.mjs', import.meta.url), 'utf8') });
  symlinkSync(join(installed, 'node_modules'), join(folder, 'node_modules'), 'junction');
  const run = async (): Promise<string> => {
    const images = { clients: join(folder, 'clients.mjs') };
    await using cluster = await Cluster.start({
      masters: 1,
      nodes: 1,
      runtime: 'worker',
      images,
      simulated: { seed: 1 },
    });
    const scripts = { 'a.sql': 'CREATE TABLE amounts (amount int, id uuid DEFAULT gen_random_uuid())' };
    await deploy(cluster, { scripts, env: { POSTGRES_HOST_AUTH_METHOD: '' } });
    const spec = { restartPolicy: 'Never', containers: [{ name: 'clients', image: 'clients' }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'clients' }, spec });
    await cluster.waitFor('pod/clients', ({ status }) => ['Succeeded', 'Failed'].includes(status?.phase));
    expect(await cluster.podLog('pod/clients')).toBe(clients.map((name) => `${name} [{"amount":1}]\n`).join(''));
    return cluster.traceHash();
  };
  expect(await run()).toBe(await run());
});
