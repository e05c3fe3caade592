/** The option for a network of CNI plugins, and its check. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';

export interface CniOptions {
  /** The folder with the configurations, such as `/etc/cni/net.d`. The first one by name is used. */
  readonly confDir: string;
  /** The folder with the plugins. Default: where packages install them. */
  readonly binDir?: string;
}

/** Returns the options with absolute paths, or what is wrong with them. */
export function checkCniOptions({ confDir, binDir }: CniOptions): CniOptions | string {
  for (const [name, folder] of Object.entries({ confDir, binDir })) {
    if (folder === undefined && name === 'binDir') continue;
    const isFolder = typeof folder === 'string' && statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true;
    if (!isFolder) return `cni.${name} must be a folder, not ${JSON.stringify(folder)}`;
  }
  return { confDir: resolve(confDir), ...(binDir === undefined ? {} : { binDir: resolve(binDir) }) };
}
