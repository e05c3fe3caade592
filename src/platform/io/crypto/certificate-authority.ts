/**
 * Implements the Certificates port, through which an actor has certificates signed, with real keys. Its worker thread
 * starts with the first request, because most clusters never need it.
 */

import type {
  Authority,
  CertificateArgs,
  CertificateCommand,
  CertificateEvent,
  IssuedCertificate,
} from '../../../kubernetes/ports/certificate-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { WorkerPool } from '../pools/worker-pool.ts';
import type { IssueTask } from './certificate-work.ts';
import { unseal } from './sealed-text.ts';

export function openCertificateAuthority(
  emit: (event: CertificateEvent) => void,
  _self: unknown,
  { authority }: CertificateArgs,
): Port<CertificateCommand> {
  const pool = new WorkerPool('#workers/certificates', 1);
  return {
    handle({ id, sealedKey, ...order }) {
      pool
        .run<IssueTask, IssuedCertificate>('issue', { authority: opened(authority, sealedKey), order })
        .catch((error: unknown): IssuedCertificate => ({ type: 'unreadable', message: String(error) }))
        .then((issued) => emit({ id, ...issued }));
    },
    close: () => pool.close(),
  };
}

/** Returns the CA with its private key. On a machine that has joined, the key arrives encrypted, as `sealedKey`. */
function opened(authority: Authority, sealedKey: string | undefined): Authority {
  if (sealedKey === undefined) return authority;
  return { ...authority, key: unseal(sealedKey, Buffer.from(authority.secret ?? '', 'base64')) };
}
