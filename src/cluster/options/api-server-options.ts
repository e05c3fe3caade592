/** The option `apiServer`: what kube-apiserver takes as flags, for programs that start a cluster in its place. */

import {
  accepting,
  argumentProblem,
  type Check,
  exactFields,
  listOf,
  numberWithin,
  oneOf,
  recordOf,
  secret,
  text,
  textMatching,
  trueOrFalse,
  wholeNumber,
} from '../../base/argument-checks.ts';
import { isAddressV4 } from '../../base/ip-address.ts';
import { checkAuditPolicy } from '../../control-plane/apiserver/objects/audit/policy.ts';
import {
  admissionPlugins,
  type FlagSettings,
  optionalPlugins,
} from '../../control-plane/apiserver/objects/flag-settings.ts';
import type { TokenUser } from '../../control-plane/apiserver/objects/settings.ts';
import { checkServiceRanges } from '../../control-plane/apiserver/objects/storage/service-ranges.ts';
import { checkFeatureSettings } from '../../kubernetes/kinds/features/check-settings.ts';
import { ineffectiveGates } from '../../kubernetes/kinds/features/effective-gates.ts';
import type { AcceptedKey, TokenKey } from '../../kubernetes/ports/crypto-port.ts';
import { apiReadTimeoutMs } from '../../kubernetes/protocol/apiserver.ts';
import type { OperatingSystem, PemReader } from './environment.ts';
import { needed } from './environment.ts';

export interface ApiServerOptions extends FlagSettings {
  /** The address at which the cluster listens. Default: `127.0.0.1`. */
  readonly host?: string;
  /** The serving certificate and its key, as PEM. Default: a certificate signed by the cluster's own CA. */
  readonly certificate?: string;
  readonly key?: string;
  /** Additional CAs for client certificates, as PEM. The cluster's own CA is always accepted. */
  readonly clientAuthorities?: string;
  /** The private key that signs the tokens of service accounts, as PEM. Default: a key of the cluster. */
  readonly tokenKey?: string;
  /** Additional keys that verify service account tokens, as PEM strings. */
  readonly acceptedTokenKeys?: readonly string[];
  /** Additional bearer tokens, and their users. */
  readonly tokens?: readonly TokenUser[];
  /** The first two octets of the Service IP range, such as `10.0`. Default: a range of the cluster's own. */
  readonly serviceNetwork?: string;
  /**
   * A folder that caches the cluster's certificates for later clusters, because generating them takes about 100 ms.
   * Default: each cluster without a data directory generates its own.
   */
  readonly certificateFolder?: string;
}

export interface CheckedApiServer {
  readonly host: string | null;
  readonly serving: { readonly certificate: string; readonly key: string } | null;
  /** Empty if there are none. */
  readonly clientAuthorities: string;
  readonly tokenKey: TokenKey | null;
  readonly acceptedKeys: readonly AcceptedKey[];
  readonly tokens: readonly TokenUser[];
  readonly serviceNetwork: string | null;
  readonly certificateFolder: string | null;
  readonly flags: FlagSettings;
}

const seconds = wholeNumber(0, Number.MAX_SAFE_INTEGER);
const pem = secret(text('the contents of a PEM file'));

const fields: Readonly<Record<keyof ApiServerOptions, Check>> = {
  host: text('an address'),
  certificate: pem,
  key: pem,
  clientAuthorities: pem,
  tokenKey: pem,
  acceptedTokenKeys: secret(listOf(pem)),
  tokens: secret(listOf(exactFields({ token: text(), user: text(), groups: listOf(text()) }, { uid: text() }))),
  serviceNetwork: textMatching(/^\d{1,3}\.\d{1,3}$/, 'the first two octets of an IPv4 address, such as 10.0'),
  certificateFolder: text('the path of a folder'),
  isAlone: trueOrFalse,
  disabledAdmission: listOf(oneOf(...admissionPlugins)),
  allowsAll: trueOrFalse,
  refusesAnonymous: trueOrFalse,
  tokenIssuer: text(),
  apiAudiences: listOf(text()),
  emulatedVersion: text(),
  binaryVersion: text(),
  featureGates: recordOf(trueOrFalse),
  runtimeConfig: recordOf(trueOrFalse),
  refusesPrivileged: trueOrFalse,
  enabledAdmission: listOf(oneOf(...optionalPlugins)),
  serviceRanges: listOf(text()),
  nodePortRange: accepting('the first and the last port, such as [30000, 32767]', isPortRange),
  notReadyTolerationSeconds: seconds,
  unreachableTolerationSeconds: seconds,
  advertiseAddress: accepting('an IPv4 address', (value) => typeof value === 'string' && isAddressV4(value)),
  omitsEndpoints: trueOrFalse,
  requestTimeoutMs: wholeNumber(1, apiReadTimeoutMs),
  shutdownDelayMs: wholeNumber(0, 86_400_000),
  goawayChance: numberWithin('a probability from 0 to 0.02', { minimum: 0, maximum: 0.02 }),
  audit: exactFields({ file: text('the path of a file'), policy: checkAuditPolicy }),
  warnings: listOf(text()),
};

export const apiServerShape: Check = exactFields({}, fields);

/** Returns the settings, or a string that says what is wrong. */
export function checkApiServerOptions(
  options: ApiServerOptions,
  os: OperatingSystem | null,
): CheckedApiServer | string {
  const wrong = argumentProblem('apiServer', apiServerShape, options);
  if (wrong !== null) return wrong;
  const { host, certificate, key, clientAuthorities, tokenKey, acceptedTokenKeys, tokens, ...others } = options;
  const { serviceNetwork, certificateFolder, ...flags } = others;
  if ((certificate === undefined) !== (key === undefined)) {
    return 'apiServer.certificate and apiServer.key must be set together';
  }
  const problem = checkFeatureSettings(flags) ?? checkServiceRanges(flags.serviceRanges);
  if (problem !== null) return problem;
  const auditProblem = flags.audit && os?.dataFileProblem(flags.audit.file);
  if (auditProblem) return `apiServer.audit.file: ${auditProblem}`;
  const reader = (): PemReader => needed(os, 'a key or certificate').pem;
  try {
    return {
      host: host ?? null,
      serving: certificate === undefined || key === undefined ? null : checkedServing(certificate, key, reader()),
      clientAuthorities: clientAuthorities ? checkedAuthorities(clientAuthorities, reader()) : '',
      tokenKey: tokenKey === undefined ? null : named('tokenKey', () => reader().readTokenKey(tokenKey)),
      acceptedKeys: (acceptedTokenKeys ?? []).flatMap((keys) =>
        named('acceptedTokenKeys', () => reader().readAcceptedKeys(keys)),
      ),
      tokens: tokens ?? [],
      serviceNetwork: serviceNetwork ?? null,
      certificateFolder: certificateFolder ?? null,
      flags: completedFlags(flags, os),
    };
  } catch (error) {
    return (error as Error).message;
  }
}

function completedFlags(flags: FlagSettings, os: OperatingSystem | null): FlagSettings {
  const { audit } = flags;
  const gates = ineffectiveGates(flags).join(', ');
  return {
    ...(gates === '' ? {} : { warnings: [`feature gates ignored by threemaster: ${gates}`] }),
    ...flags,
    ...(audit === undefined
      ? {}
      : { audit: { ...audit, file: needed(os, 'apiServer.audit').absolutePath(audit.file) } }),
  };
}

function isPortRange(value: unknown): boolean {
  const isPorts = listOf(wholeNumber(1, 65_535))(value) === null;
  const [first = 0, last = 0, ...rest] = isPorts ? (value as readonly number[]) : [];
  return first > 0 && first <= last && rest.length === 0;
}

function checkedServing(certificate: string, key: string, reader: PemReader): NonNullable<CheckedApiServer['serving']> {
  named('certificate', () => reader.checkCertificate(certificate));
  const isOwn = named('key', () => reader.isKeyOf(certificate, key));
  if (!isOwn) throw new Error('apiServer.key does not match apiServer.certificate');
  return { certificate, key };
}

function checkedAuthorities(authorities: string, reader: PemReader): string {
  named('clientAuthorities', () => reader.checkCertificate(authorities));
  return authorities;
}

/** Runs `read`, and names the option in its error. */
function named<Result>(name: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw new Error(`apiServer.${name} cannot be read: ${(error as Error).message}`, { cause: error });
  }
}
