/**
 * Checks that the PostgreSQL on this machine is deterministic in simulation. It detects a build that gets the time,
 * random bytes or process IDs in a way that the preloaded lockstep library does not intercept.
 */

import type { TemporaryFolder } from '../lockstep/folders.ts';
import type { Build } from './command.ts';
import { unavailable } from './errors.ts';
import { mirror } from './mirror.ts';
import { PrivateServer } from './private-server.ts';

const statements = [
  'SELECT random(), gen_random_uuid()',
  'SELECT now(), clock_timestamp(), pg_postmaster_start_time()',
  'SELECT pg_backend_pid()',
  'CREATE TABLE sample AS SELECT txid_current(), pg_sleep(2)::text',
  "SELECT *, 'sample'::regclass::oid, pg_current_wal_lsn(), clock_timestamp() FROM sample",
];

/** Runs the same statements on two copies of `template`. Throws ServerUnavailableError if their replies differ. */
export function checkDeterminism(build: Build, template: string, temporary: TemporaryFolder): void {
  const data = temporary.add();
  const run = (): readonly string[] => {
    mirror(template, data.path);
    return PrivateServer.use({ build, data, settings: [], wallMs: 0, seed: 1 }, (server) => {
      server.connect('postgres', 'postgres');
      return statements.map((sql) => JSON.stringify(server.query(sql)));
    });
  };
  const first = run();
  const differing = statements[run().findIndex((reply, index) => reply !== first[index])];
  if (differing !== undefined)
    throw unavailable(
      `needs a deterministic server, but PostgreSQL ${build.version} in ${build.folder} gave two results for "${differing}"`,
      "set PG_CONFIG to the pg_config of another build, such as Debian's or conda-forge's",
    );
}
