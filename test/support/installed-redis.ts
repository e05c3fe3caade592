/** Finds what the images `redis` and `valkey/valkey` need of the machine. See installed.ts. */
import { execFileSync } from 'node:child_process';
import { findPackaged, findProgram } from './installed.ts';
import { has } from './needs.ts';

function find(): { readonly image: string; readonly version: string; readonly client: string } | null {
  const isValkey = findProgram('valkey-server', '', { PATH: process.env['PATH'] }) !== null;
  const name = isValkey ? 'valkey' : 'redis';
  const server = findPackaged(`${name}-server`);
  const client = findPackaged(`${name}-cli`, `${name}-tools`);
  if (server === null || client === null || findPackaged('cc', 'build-essential') === null) return null;
  const [, version = ''] = /v=(\S+)/.exec(execFileSync(server, ['--version'], { encoding: 'utf8' })) ?? [];
  return { image: isValkey ? 'valkey/valkey' : 'redis', version, client };
}

/** Null if its tests must be skipped. If PATH has Valkey, they use that. */
export const installedRedis = has('linux') ? find() : null;
