/**
 * Authenticates bootstrap tokens, with which machines join a cluster. Each is a Secret in kube-system. Models
 * kubernetes plugin/pkg/auth/authenticator/token/bootstrap.
 */
import { decodeBase64 } from '../../../../base/base64.ts';
import { utf8Text } from '../../../../base/bytes.ts';
import { equalSecrets } from '../../../../base/sha256.ts';
import { parseTimestamp } from '../../../../base/time.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { User } from '../../objects/calls/user.ts';
import { awaitBarrier } from '../../objects/storage/store-client.ts';
import type { AccessEnvironment } from '../environment.ts';

interface TokenSecret {
  readonly metadata: { readonly deletionTimestamp?: string };
  readonly type?: string;
  readonly data?: Readonly<Record<string, string>>;
}

const form = /^(?<id>[a-z0-9]{6})\.(?<secret>[a-z0-9]{16})$/;
const groupForm = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

/** Returns the user of a bootstrap token; undefined if `token` has another format, or is unknown, wrong or expired. */
export function* authenticateBootstrapToken(environment: AccessEnvironment, token: string): Flow<User | undefined> {
  const { id = '', secret = '' } = form.exec(token)?.groups ?? {};
  if (id === '') return undefined;
  // The token may have just been made at another API server.
  if (findSecret(environment, id) === undefined) yield* awaitBarrier(environment);
  const found = findSecret(environment, id);
  if (found?.type !== 'bootstrap.kubernetes.io/token' || found.metadata.deletionTimestamp !== undefined)
    return undefined;
  const read = (name: string): string => utf8Text(decodeBase64(found.data?.[name] ?? ''));
  const expiration = read('expiration');
  const isExpired = expiration !== '' && (parseTimestamp(expiration) ?? 0) <= environment.stamp.wallMs;
  const isValid =
    read('token-id') === id &&
    equalSecrets(read('token-secret'), secret) &&
    read('usage-bootstrap-authentication') === 'true';
  if (!isValid || isExpired) return undefined;
  const extra = read('auth-extra-groups')
    .split(',')
    .filter((group) => groupForm.test(group));
  return {
    name: `system:bootstrap:${id}`,
    groups: ['system:bootstrappers', ...new Set(extra), 'system:authenticated'],
  };
}

function findSecret({ cache, catalog }: AccessEnvironment, id: string): TokenSecret | undefined {
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'secrets' });
  return cache.get(stored, 'kube-system', `bootstrap-token-${id}`)?.decode() as TokenSecret | undefined;
}
