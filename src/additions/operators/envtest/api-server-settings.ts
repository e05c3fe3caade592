/**
 * Converts the flags that envtest has passed to our `kube-apiserver` into the option `apiServer` of a cluster, and
 * reads the certificates, keys and policies that they name. hosted-cluster.ts calls it.
 */

import { existsSync } from 'node:fs';
import { appendFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { defaultServiceNetwork } from '../../../base/service-network.ts';
import { CommandError } from '../../../cli/command-error.ts';
import type { ApiServerOptions } from '../../../cluster/options/api-server-options.ts';
import type { AuditSettings } from '../../../control-plane/apiserver/objects/audit/audit-log.ts';
import { readAuditPolicy } from '../../../control-plane/apiserver/objects/audit/policy.ts';
import { checkServiceRanges } from '../../../control-plane/apiserver/objects/storage/service-ranges.ts';
import { checkFeatureSettings } from '../../../kubernetes/kinds/features/check-settings.ts';
import { ineffectiveGates } from '../../../kubernetes/kinds/features/effective-gates.ts';
import { readTextFile } from '../../../platform/io/files/text-file.ts';
import { warningText } from './core/ineffective-flags.ts';
import type { ServerRequest } from './core/server-request.ts';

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
  const problem = checkFeatureSettings(request.features) ?? checkServiceRanges(request.serviceRanges);
  if (problem !== null) throw new CommandError(problem);
  const { nodePortRange, advertiseAddress, auditPolicyFile, auditLogFile } = request;
  const ineffective = [
    ...request.ineffective,
    ...ineffectiveGates(request.features).map((gate) => `--feature-gates=${gate}`),
  ];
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
    enabledAdmission: request.enabledAdmission as NonNullable<ApiServerOptions['enabledAdmission']>,
    ...serviceSettings(request.serviceRanges),
    ...(nodePortRange === undefined ? {} : { nodePortRange }),
    notReadyTolerationSeconds: request.notReadyTolerationSeconds,
    unreachableTolerationSeconds: request.unreachableTolerationSeconds,
    ...(advertiseAddress === undefined ? {} : { advertiseAddress }),
    omitsEndpoints: request.omitsEndpoints,
    ...(auditPolicyFile && auditLogFile ? { audit: await auditSettings(auditPolicyFile, auditLogFile) } : {}),
    warnings: ineffective.length === 0 ? [] : [warningText(ineffective)],
    ...request.features,
    ...request.serving,
  };
}

/** Returns the settings for ranges of Services. The name server and load balancers are in the IPv4 network. */
export function serviceSettings(serviceRanges: readonly string[]): ApiServerOptions {
  const network = serviceRanges.map((range) => /^\d+\.\d+/.exec(range)?.[0]).find(Boolean);
  return { serviceRanges, serviceNetwork: network ?? defaultServiceNetwork };
}

/** Reads the policy, and creates the log with its folder. */
async function auditSettings(policyFile: string, file: string): Promise<AuditSettings> {
  const policy = readAuditPolicy(await read('audit-policy-file', policyFile));
  if (typeof policy === 'string')
    throw new CommandError(`loading audit policy file: ${policy}: from file ${policyFile}`);
  try {
    await mkdir(dirname(file), { recursive: true });
    await appendFile(file, '', { mode: 0o600 });
  } catch (error) {
    throw new CommandError(`--audit-log-path: ${(error as Error).message}`);
  }
  return { file, policy };
}

/** Returns nothing if there are no files yet. Then the server uses a certificate of its own. */
async function servingFiles(request: ServerRequest): Promise<ServingCertificate | undefined> {
  const { certFile, keyFile, certFolder } = request;
  if (certFile !== undefined && keyFile !== undefined) {
    return { certificate: await read('tls-cert-file', certFile), key: await read('tls-private-key-file', keyFile) };
  }
  const certificate = join(certFolder, certificateName);
  const key = join(certFolder, keyName);
  if (!existsSync(certificate) || !existsSync(key)) return undefined;
  return { certificate: await read('cert-dir', certificate), key: await read('cert-dir', key) };
}

/**
 * Writes the server's own certificate to the folder of `--cert-dir`, as kube-apiserver does, so that clients can trust
 * it. Does nothing if the user has given one.
 */
export async function leaveCertificate(request: ServerRequest, own: ServingCertificate): Promise<void> {
  if (request.certFile !== undefined || existsSync(join(request.certFolder, certificateName))) return;
  if (existsSync(join(request.certFolder, keyName))) {
    throw new CommandError(
      `--cert-dir: ${request.certFolder} has ${keyName} but no ${certificateName}; supply both, or use another folder`,
    );
  }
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
    const [token = '', user = '', uid = '', groups = ''] = line.match(/(?<=^|,)\s*(?:"[^"]*"|[^,]*)/g) ?? [];
    if (token === '' || user === '') {
      throw new CommandError('--token-auth-file: each line must be token,user,uid or token,user,uid,"group,group"');
    }
    const named = groups.replaceAll('"', '').split(',');
    return {
      token: bare(token),
      user: bare(user),
      ...(bare(uid) === '' ? {} : { uid: bare(uid) }),
      groups: named.map((each) => each.trim()).filter(Boolean),
    };
  });
}

function bare(field: string): string {
  return field.trim().replace(/^"(.*)"$/, '$1');
}
