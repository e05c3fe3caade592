/**
 * The documents with which other programs can verify tokens: OpenID Connect Discovery 1.0 and a JSON Web Key Set (RFC
 * 7517, 7518). Models kubernetes pkg/serviceaccount/openidmetadata.go.
 */
import type { TokenKey } from '../../../../kubernetes/ports/crypto-port.ts';
import type { ApiServerSettings } from '../../objects/settings.ts';
import { issuerOf } from './claims.ts';

export const configurationPath = '/.well-known/openid-configuration';
export const keysPath = '/openid/v1/jwks';
export const keySetContentType = 'application/jwk-set+json';

const curves = { ES256: 'P-256', ES384: 'P-384', ES512: 'P-521' } as const;

export function issuerConfiguration(settings: Pick<ApiServerSettings, 'address' | 'tokenKey' | 'flags'>): object {
  return {
    issuer: issuerOf(settings),
    jwks_uri: `https://${settings.address}${keysPath}`,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: [settings.tokenKey.algorithm ?? 'ES256'],
  };
}

export function keySet({ id, x, y, n, e, algorithm = 'ES256' }: TokenKey): object {
  const shape = algorithm === 'RS256' ? { kty: 'RSA' } : { kty: 'EC' };
  const numbers = algorithm === 'RS256' ? { n, e } : { crv: curves[algorithm], x, y };
  return { keys: [{ use: 'sig', ...shape, kid: id, alg: algorithm, ...numbers }] };
}
