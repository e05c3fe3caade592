/** Returns the CLI's home folder, which has the files of all its clusters; see home.ts. */
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

export function homePath(environment: NodeJS.ProcessEnv = process.env): string {
  const chosen = environment['THREEMASTER_HOME'];
  return resolve(chosen === undefined || chosen === '' ? join(homedir(), '.threemaster') : chosen);
}

/** Returns the folder with the sockets of the clusters that wait for envtest. */
export function socketFolder(): string {
  return join(homePath(), '.envtest');
}
