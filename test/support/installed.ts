/**
 * Finds the programs that some tests need. Without its program, a test is skipped. With `REQUIRE_PROGRAMS=yes`, which
 * .ci/run sets, it fails instead, so that a green run has run it.
 */

import { accessSync, constants } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';

/** Users often do not have these folders in their PATH. */
const systemFolders = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

/**
 * Returns the path of a program, given its name or its full path. Returns null if it is missing and not required.
 * `remedy` says how to install it.
 */
export function findProgram(name: string, remedy: string, variables = process.env): string | null {
  const folders = [...(variables['PATH'] ?? '').split(delimiter).filter(isAbsolute), ...systemFolders];
  const found = (isAbsolute(name) ? [name] : folders.map((folder) => join(folder, name))).find(isProgram);
  if (found === undefined && variables['REQUIRE_PROGRAMS'] === 'yes') {
    throw new Error(`${name} is missing, and with REQUIRE_PROGRAMS=yes its tests are not skipped: run "${remedy}"`);
  }
  return found ?? null;
}

/** Returns the path of a program from a package of Debian, like `findProgram`. */
export function findPackaged(name: string, debianPackage = name): string | null {
  return findProgram(name, `apt-get install ${debianPackage}`);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
