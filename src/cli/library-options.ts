/** Turns the options of the CLI into those of the library. Options from a config file have that form already. */

import { clusterOptions } from '../cluster/options/core/table.ts';
import type { EtcdOptions } from '../cluster/options/etcd-options.ts';
import type { ClusterOptions } from '../cluster/options/options.ts';
import { documentCharactersMax } from '../cluster/options/yaml-file.ts';
import { readTextFile } from '../platform/io/files/text-file.ts';
import { CommandError } from './command-error.ts';
import type { EtcdRequest, StartRequest } from './core/start-request.ts';
import { readEtcdOptions } from './etcd-files.ts';
import { type SavedOptions, transientOptions } from './saved-options.ts';

/** Resolves with the options for `Cluster.start`, with the content of the files that they name. */
export async function libraryOptions(kept: SavedOptions, request: StartRequest): Promise<ClusterOptions> {
  const { registry, dataDirectory, etcd, stagesFile, ...others } = { ...kept, ...transientOptions(request) };
  const inLibrary = Object.entries(others).filter(([name]) => Object.hasOwn(clusterOptions, name));
  return {
    ...(Object.fromEntries(inLibrary) as typeof others),
    ...(registry === undefined ? {} : { registry: typeof registry === 'number' ? { port: registry } : registry }),
    ...(dataDirectory === null ? {} : { dataDirectory }),
    ...(etcd === undefined ? {} : { etcd: await etcdOptions(etcd) }),
    ...(stagesFile === undefined ? {} : { stages: await readStages(stagesFile) }),
  };
}

async function etcdOptions(etcd: EtcdRequest | EtcdOptions): Promise<EtcdOptions> {
  return 'servers' in etcd ? readEtcdOptions(etcd) : etcd;
}

function readStages(path: string): Promise<string> {
  return readTextFile(path, documentCharactersMax).catch((error: Error) => {
    throw new CommandError(`cannot read the --stages file: ${error.message}`);
  });
}
