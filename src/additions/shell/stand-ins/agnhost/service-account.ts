/**
 * The commands of agnhost that use the service account of their pod. Models test/images/agnhost: inclusterclient,
 * openidmetadata.
 */
import { createHash, createPublicKey, verify, type webcrypto } from 'node:crypto';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import type { Log } from '../log.ts';
import { command } from './command.ts';
import { int, text } from './flags.ts';
import { goJson } from './go.ts';
import { accessOf, askCluster, type ClusterAccess } from './in-cluster.ts';

export const inClusterClient = command({
  summary: 'Asks its cluster again and again whether it is well',
  flags: { 'poll-interval': int(30, 'Seconds between two questions') },
  async run(call, { 'poll-interval': seconds }, log) {
    log.info('main.go:61', 'started');
    const access = await accessOf(call);
    for (;;) {
      await delay(seconds * 1_000, { signal: call.over });
      log.info('main.go:81', 'calling /healthz');
      // A digest shows whether the token has changed, without revealing it.
      const mark = createHash('sha256')
        .update(`salt|Bearer ${await access.token()}`)
        .digest('base64url');
      log.info('main.go:101', `authz_header=${mark}`);
      const failure = await healthOf(call, access);
      if (failure === null) continue;
      log.info('main.go:84', 'status=failed', 'E');
      log.info('main.go:85', `error checking /healthz: ${failure}`, 'E');
    }
  },
});

async function healthOf(call: AsyncCall, access: ClusterAccess): Promise<string | null> {
  try {
    const { status, body } = await askCluster(call, access, '/healthz');
    return status === 200 ? null : `${status} ${body.toString('utf8')}`;
  } catch (error) {
    return (error as Error).message;
  }
}

interface Claims {
  readonly iss: string;
  readonly aud: string | readonly string[];
  readonly exp: number;
}

export const issuerDiscovery = command({
  summary: 'Checks a token against what the cluster publishes of its issuer',
  flags: {
    'token-path': text('', 'File of the token'),
    audience: text('', 'For whom the token has to be'),
  },
  async run(call, { 'token-path': path, audience }, log) {
    const token = (await call.fs.readText(path)).trim();
    log.print('OK: Got token');
    log.print('validating with in-cluster discovery');
    try {
      await check(call, log, token, audience);
      return 0;
    } catch (error) {
      log.print(`failed to validate with in-cluster discovery: ${(error as Error).message}`);
      return 1;
    }
  },
});

async function check(call: AsyncCall, log: Log, token: string, audience: string): Promise<void> {
  const [head = '', body = '', signature = ''] = token.split('.');
  const { kid, alg } = partOf(head) as { readonly kid?: string; readonly alg?: string };
  const claims = partOf(body) as Claims;
  log.print(`OK: got issuer ${claims.iss}`);
  log.print(`Full, not-validated claims: \n${goJson(claims)}`);
  const access = await accessOf(call);
  const read = async (path: string): Promise<unknown> => {
    const { status, body: said } = await askCluster(call, access, path);
    if (status !== 200) throw new Error(`${path}: ${status} ${said.toString('utf8')}`);
    return JSON.parse(said.toString('utf8'));
  };
  const metadata = (await read('/.well-known/openid-configuration')) as {
    readonly issuer: string;
    readonly jwks_uri: string;
  };
  if (metadata.issuer !== claims.iss)
    throw new Error(
      `oidc: issuer did not match the issuer returned by provider, expected "${claims.iss}" got "${metadata.issuer}"`,
    );
  log.print(`OK: Constructed OIDC provider for issuer ${claims.iss}`);
  const { keys } = (await read(new URL(metadata.jwks_uri).pathname)) as {
    readonly keys: readonly (webcrypto.JsonWebKey & { readonly kid?: string })[];
  };
  const key = keys.find((each) => each.kid === kid);
  if (key === undefined) throw new Error(`failed to verify signature: no key ${kid ?? ''}`);
  const publicKey = createPublicKey({ key, format: 'jwk' });
  const isSigned = verify(
    'sha256',
    Buffer.from(`${head}.${body}`),
    alg?.startsWith('ES') === true ? { key: publicKey, dsaEncoding: 'ieee-p1363' } : publicKey,
    Buffer.from(signature, 'base64url'),
  );
  if (!isSigned) throw new Error('failed to verify signature: failed to verify id token signature');
  if (![claims.aud].flat().includes(audience))
    throw new Error(`oidc: expected audience "${audience}" got ${goJson([claims.aud].flat())}`);
  if (claims.exp * 1_000 < Date.now()) throw new Error('oidc: token is expired');
  log.print('OK: Validated signature on JWT');
  log.print('OK: Got valid claims from token!');
  log.print(`Full, validated claims: \n${goJson(claims)}`);
}

function partOf(text: string): unknown {
  return JSON.parse(Buffer.from(text, 'base64url').toString('utf8'));
}
