/** Reads the credentials and the impersonation headers of a request. The API server authenticates the credentials. */

import { unauthorized } from '../../../../kubernetes/api/status-errors.ts';
import type { HttpRequest } from '../../../../kubernetes/ports/listener-port.ts';
import type { Credentials, Impersonation, ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';

export type Identity = Pick<ResourceRequest, 'credentials' | 'impersonation' | 'auditHeaders'>;

const extraHeader = 'impersonate-extra-';

/**
 * Returns credentials and impersonation. Throws StatusError Unauthorized if the listener has rejected the client
 * certificate.
 */
export function identityOf(http: HttpRequest): Identity {
  const credentials = credentialsOf(http);
  const impersonation = impersonationOf(http);
  const identity = impersonation === undefined ? { credentials } : { credentials, impersonation };
  const { 'audit-id': id = '', 'x-forwarded-for': forwardedFor = '', 'x-real-ip': realIp = '' } = http.headers;
  return id || forwardedFor || realIp ? { auditHeaders: { id, forwardedFor, realIp }, ...identity } : identity;
}

function credentialsOf(http: HttpRequest): Credentials {
  const authorization = http.headers['authorization'];
  const bearer = authorization === undefined ? null : /^Bearer +(\S+)$/i.exec(authorization.trim());
  if (bearer !== null) return { type: 'bearer', token: bearer[1] as string };
  if (http.isCertificateFalse === true) throw unauthorized();
  return http.certificate === null ? { type: 'anonymous' } : { type: 'certificate', ...http.certificate };
}

/** Returns the impersonated user; undefined if there is none, as in nearly all requests. */
function impersonationOf({ lists }: HttpRequest): Impersonation | undefined {
  if (lists === undefined) return undefined;
  const extra = Object.entries(lists).flatMap(([name, values]) =>
    name.startsWith(extraHeader) ? [[unescapeKey(name.slice(extraHeader.length)), values] as const] : [],
  );
  const user = lists['impersonate-user']?.[0] ?? '';
  const uid = lists['impersonate-uid']?.[0] ?? '';
  const groups = lists['impersonate-group'] ?? [];
  const isAsked = user !== '' || uid !== '' || groups.length > 0 || extra.length > 0;
  return isAsked ? { user, uid, groups, extra: Object.fromEntries(extra) } : undefined;
}

function unescapeKey(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}
