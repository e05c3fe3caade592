/** Reads the files with the certificates for an etcd that the command line names. */

import type { EtcdOptions } from '../cluster/options/etcd-options.ts';
import { readTextFile } from '../platform/io/files/text-file.ts';
import { CommandError } from './command-error.ts';
import type { EtcdRequest } from './core/start-request.ts';

/** Throws CommandError if a file cannot be read. */
export async function readEtcdOptions({
  servers,
  caFile,
  certFile,
  keyFile,
  prefix,
}: EtcdRequest): Promise<EtcdOptions> {
  const read = (file: string): Promise<string> =>
    readTextFile(file).catch((error: Error) => {
      throw new CommandError(`cannot read an etcd TLS file: ${error.message}`);
    });
  return {
    endpoints: servers,
    ...(prefix === undefined ? {} : { prefix }),
    ...(caFile === undefined ? {} : { ca: await read(caFile) }),
    ...(certFile === undefined ? {} : { cert: await read(certFile) }),
    ...(keyFile === undefined ? {} : { key: await read(keyFile) }),
  };
}
