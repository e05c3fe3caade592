/** The option for a network of CNI plugins, and its check. */
import type { OperatingSystem } from './environment.ts';

export interface CniOptions {
  /** The folder with the configurations, such as `/etc/cni/net.d`. The first one by name is used. */
  readonly confDir: string;
  /** The folder with the plugins. Default: where packages install them. */
  readonly binDir?: string;
}

/** Returns the options with absolute paths, or what is wrong with them. */
export function checkCniOptions({ confDir, binDir }: CniOptions, os: OperatingSystem): CniOptions | string {
  for (const [name, folder] of Object.entries({ confDir, binDir })) {
    if (folder === undefined && name === 'binDir') continue;
    const isFolder = typeof folder === 'string' && os.fileType(folder) === 'folder';
    if (!isFolder) return `cni.${name} must be a folder, not ${JSON.stringify(folder)}`;
  }
  return { confDir: os.absolutePath(confDir), ...(binDir === undefined ? {} : { binDir: os.absolutePath(binDir) }) };
}
