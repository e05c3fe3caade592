/** Reads this machine's DNS resolver settings, such as its name servers. The cluster passes them to its nodes. */

import { getServers } from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { type ResolverSettings } from '../../../kubernetes/ports/resolver-settings.ts';
import { parseResolverFile } from '../../../node/names/resolver-file.ts';
import { system } from '../../system/system.ts';

/** Returns the settings in resolv.conf. Windows does not have this file, but tells Node.js its name servers. */
export function machineResolver(): ResolverSettings {
  try {
    return parseResolverFile(readFileSync('/etc/resolv.conf', 'utf8'));
  } catch {
    // resolv.conf cannot name a port, so servers of the form `address:port` are left out.
    const servers = system.hasPosixShell ? [] : getServers().filter((server) => isIP(server) !== 0);
    return { ...parseResolverFile(''), servers };
  }
}
