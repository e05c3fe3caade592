/** Reads the files that the flags of kube-apiserver name. */
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checkFeatureSettings } from '../../../src/kubernetes/kinds/features/check-settings.ts';
import type { ServerRequest } from '../../../src/tools/cli/envtest/server-request.ts';
import type { ApiServerOptions } from '../../cluster/options/api-server-options.ts';
import { readTextFile } from '../../io/text-file.ts';
import { CommandError } from '../command-error.ts';

/** The files in `--cert-dir`, with the names of kube-apiserver. */
const certificateName = 'apiserver.crt';
const keyName = 'apiserver.key';

/** The certificate that a server shows, and its key. */
export interface ServingCertificate {
  readonly certificate: string;
  readonly key: string;
}

/** Returns the settings for the API servers. Throws CommandError if a file cannot be read. */
export async function settingsOf(request: ServerRequest, isAlone: boolean): Promise<ApiServerOptions> {
  const { clientCaFile, tokenKeyFile, acceptedKeyFiles, tokenAuthFile, tokenIssuer, apiAudiences } = request;
  const problem = checkFeatureSettings(request.features);
  if (problem !== null) throw new CommandError(problem);
  const serving = await servingFiles(request);
  return {
    isAlone,
    host: request.host,
    ...serving,
    ...(clientCaFile === undefined ? {} : { clientAuthorities: await read('client-ca-file', clientCaFile) }),
    ...(tokenKeyFile === undefined ? {} : { tokenKey: await read('service-account-signing-key-file', tokenKeyFile) }),
    acceptedTokenKeys: await Promise.all(acceptedKeyFiles.map((file) => read('service-account-key-file', file))),
    tokens: tokenAuthFile === undefined ? [] : usersOf(await read('token-auth-file', tokenAuthFile)),
    ...(tokenIssuer === undefined ? {} : { tokenIssuer }),
    ...(apiAudiences.length === 0 ? {} : { apiAudiences }),
    allowsAll: request.allowsAll,
    refusesAnonymous: request.refusesAnonymous,
    disabledAdmission: request.disabledAdmission as NonNullable<ApiServerOptions['disabledAdmission']>,
    serviceNetwork: request.serviceNetwork,
    ...request.features,
  };
}

/** Returns nothing if there are no files yet. Then the server uses a certificate of its own. */
async function servingFiles(request: ServerRequest): Promise<ServingCertificate | undefined> {
  const { certFile, keyFile, certFolder } = request;
  if (certFile !== undefined && keyFile !== undefined) {
    return { certificate: await read('tls-cert-file', certFile), key: await read('tls-private-key-file', keyFile) };
  }
  const [certificate, key] = [join(certFolder, certificateName), join(certFolder, keyName)];
  if (!existsSync(certificate) || !existsSync(key)) return undefined;
  return { certificate: await read('cert-dir', certificate), key: await read('cert-dir', key) };
}

/**
 * Writes the server's own certificate to the folder of `--cert-dir`, as kube-apiserver does, so that clients can trust
 * it. Does nothing if the user has given one.
 */
export async function leaveCertificate(request: ServerRequest, own: ServingCertificate): Promise<void> {
  if (request.certFile !== undefined || existsSync(join(request.certFolder, certificateName))) return;
  await mkdir(request.certFolder, { recursive: true });
  await writeFile(join(request.certFolder, certificateName), own.certificate);
  await writeFile(join(request.certFolder, keyName), own.key, { mode: 0o600 });
}

function read(flag: string, file: string): Promise<string> {
  return readTextFile(file).catch((error: Error) => {
    throw new CommandError(`--${flag}: ${error.message}`);
  });
}

/** Reads lines in the form `token,user,uid,"group,group"`. */
function usersOf(text: string): NonNullable<ApiServerOptions['tokens']> {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== '');
  return lines.map((line) => {
    const [token = '', user = '', , groups = ''] = line.match(/"[^"]*"|[^,]+/g) ?? [];
    if (token === '' || user === '') {
      throw new CommandError('--token-auth-file: each line must be token,user,uid or token,user,uid,"group,group"');
    }
    const named = groups.replaceAll('"', '').split(',');
    return { token: bare(token), user: bare(user), groups: named.map((each) => each.trim()).filter(Boolean) };
  });
}

function bare(field: string): string {
  return field.trim().replace(/^"(.*)"$/, '$1');
}
