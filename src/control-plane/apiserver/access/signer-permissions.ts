/**
 * To approve or sign a CertificateSigningRequest, a user needs the permission to `approve` or `sign` for its signer, in
 * addition to the permission to write the subresource. Models kubernetes
 * plugin/pkg/admission/certificates/{approval,signing}.
 */

import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import type { CertificateSigningRequest } from '../../../kubernetes/kinds/certificatesigningrequest/types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import type { Call } from '../objects/calls/call.ts';
import type { HandlerResult } from '../objects/calls/handler-result.ts';
import { decide, isMaster } from './authorization.ts';
import type { AccessEnvironment } from './environment.ts';

type Handler<Environment> = (environment: Environment, call: Call) => Flow<HandlerResult>;

/** Returns a handler that first checks the user's permission to the signer, by the signer's name or its domain. */
export function asSigner<Environment extends AccessEnvironment>(
  verb: 'approve' | 'sign',
  handler: Handler<Environment>,
): Handler<Environment> {
  return function* (environment, call) {
    const { user, served, request } = call;
    const entry = isMaster(user) ? undefined : environment.cache.get(served.stored, '', request.name);
    if (entry !== undefined) {
      const { signerName } = (entry.object as CertificateSigningRequest).spec;
      if (!(yield* mayUse(environment, call, verb, signerName))) {
        const message = `user not permitted to ${verb} requests with signerName ${JSON.stringify(signerName)}`;
        throw forbidden(served.info, request.name, message);
      }
    }
    return yield* handler(environment, call);
  };
}

function* mayUse(environment: AccessEnvironment, { user }: Call, verb: string, signerName: string): Flow<boolean> {
  const domain = signerName.slice(0, signerName.indexOf('/'));
  for (const name of [signerName, `${domain}/*`]) {
    const attributes = {
      type: 'resource',
      verb,
      group: 'certificates.k8s.io',
      resource: 'signers',
      subresource: '',
      namespace: '',
      name,
    } as const;
    if ((yield* decide(environment, user, attributes)).isAllowed) return true;
  }
  return false;
}
