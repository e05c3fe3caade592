/**
 * Fills new secrets of type kubernetes.io/service-account-token with a token that does not expire, the root certificate
 * of the cluster, and the namespace. Deviates: the API server fills the secret when it is created. In Kubernetes, a
 * controller does this later; see docs/reference/differences.md. Models kubernetes
 * pkg/controller/serviceaccount/tokens_controller.go.
 */

import { encodeBase64 } from '../../../base/base64.ts';
import { utf8 } from '../../../base/bytes.ts';
import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { annotationsOf, nameOf, namespaceOf, type ObjectMeta, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Secret } from '../../../kubernetes/kinds/secret/strategy.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { apiAudiencesOf } from '../access/tokens/claims.ts';
import { issueToken } from '../access/tokens/issue-token.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { findAccount } from './service-account.ts';

const tokenType = 'kubernetes.io/service-account-token';
const accountAnnotation = 'kubernetes.io/service-account.name';
const uidAnnotation = 'kubernetes.io/service-account.uid';
/** The longest possible lifetime of a token. The token becomes invalid when the secret or the account is deleted. */
const lifetimeSeconds = 2 ** 32;

/** Fills a secret. Does nothing if its service account does not exist. */
export function* fillTokenSecret(environment: AdmissionEnvironment, secret: Secret): Flow<void> {
  const accountName = annotationsOf(secret)[accountAnnotation] ?? '';
  if (secret.type !== tokenType || accountName === '') return;
  const namespace = namespaceOf(secret);
  const account = yield* findAccount(environment, namespace, accountName);
  const uid = annotationsOf(secret)[uidAnnotation] ?? '';
  if (account === undefined || (uid !== '' && uid !== uidOf(account))) return;
  const metadata = secret.metadata as Mutable<ObjectMeta>;
  metadata.annotations = { ...metadata.annotations, [uidAnnotation]: uidOf(account) };
  const subject = {
    namespace,
    serviceaccount: { name: accountName, uid: uidOf(account) },
    secret: { name: nameOf(secret), uid: uidOf(secret) },
  };
  const { token } = yield* issueToken(environment, subject, apiAudiencesOf(environment.settings), lifetimeSeconds);
  const filled = { 'ca.crt': environment.settings.rootCertificate, namespace, token };
  const encoded = Object.entries(filled).map(([key, text]) => [key, encodeBase64(utf8(text))] as const);
  (secret as Mutable<Secret>).data = { ...secret.data, ...Object.fromEntries(encoded) };
}
