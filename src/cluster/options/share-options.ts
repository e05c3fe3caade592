/** The option `shareWithPods`: the folders, files and ports of this machine that pods can use. */
import type { Shares } from '../../kubernetes/ports/programs-port.ts';
import { needed, type OperatingSystem } from './environment.ts';

/** Splits `PATH:NODE_PATH`. The colon of a Windows drive is no separator. */
const mapping = /^(?!\w:[\\/][^:]*$)(.+):([\\/][^:]*)$/;

/** Returns the shares with absolute paths, or what is wrong with them. */
export function checkShares(share: readonly (string | number)[], system: OperatingSystem | null): Shares | string {
  const paths: Shares['paths'][number][] = [];
  for (const given of share.filter((each) => typeof each === 'string')) {
    const os = needed(system, 'shareWithPods');
    const [, own = given, nodePath] = mapping.exec(given) ?? [];
    const source = os.pathOf(own);
    if (os.fileType(source) === null)
      return `shareWithPods: ${source} does not exist. Expected a port such as 5432, or an existing path as PATH or PATH:NODE_PATH, such as ./data:/data`;
    paths.push({ source, nodePath: nodePath ?? source });
  }
  return { paths, ports: share.filter((each) => typeof each === 'number') };
}
