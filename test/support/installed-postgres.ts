/** Finds what the image `postgres` needs of the machine. See installed.ts. */
import { join } from 'node:path';
import { machineVariables } from '../../src/additions/containers/programs/environment.ts';
import { findInstallation, type Installation } from '../../src/additions/node-pods/servers/postgres/installation.ts';
import { findPackaged } from './installed.ts';
import { has } from './needs.ts';

function find(): Installation | null {
  try {
    return findInstallation(machineVariables(), null);
  } catch {
    return null;
  }
}

const found = has('linux') ? find() : null;
/** Debian keeps the programs outside of the PATH. */
export const postgresFolder = found?.folder ?? '/usr/lib/postgresql';
const isComplete = (): boolean =>
  findPackaged(join(postgresFolder, 'postgres'), 'postgresql') !== null &&
  findPackaged('cc', 'build-essential') !== null;

/** Null if its tests must be skipped. */
export const installedPostgres = has('linux') && isComplete() ? found : null;
