/**
 * Gets a certificate for a machine that joins, with a CertificateSigningRequest. The machine makes the key itself, and
 * nobody else sees it.
 */
import type { RequestOptions } from 'node:https';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { KeyedCertificate } from '../../../cluster/topology/identity.ts';
import { machineSigner } from '../../../control-plane/controllers/certificatesigning/signers.ts';
import type { CertificateSigningRequest } from '../../../kubernetes/kinds/certificatesigningrequest/types.ts';
import { Deadline, realTime } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import { ask } from './ask.ts';

const path = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
/** Longer than it takes another master to become the leader. */
const maxWaitMs = 60_000;

/** `options` has the credentials of the machine. Throws ClusterOptionsError if the cluster does not sign. */
export async function requestCertificate(
  server: string,
  options: RequestOptions,
  addresses: readonly string[],
): Promise<KeyedCertificate> {
  const { makeMachineRequest } = await import('../../data-directory/certificates.ts');
  const { request, key } = await makeMachineRequest(addresses);
  const spec = {
    signerName: machineSigner,
    usages: ['digital signature', 'client auth', 'server auth'],
    request: Buffer.from(request).toString('base64'),
  };
  const metadata = { generateName: 'threemaster-machine-' };
  const body = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest', metadata, spec };
  const created = await ask<CertificateSigningRequest>(server, path, options, body);
  const issued = ({ status, object }: typeof created): string | null => {
    const refusal = status >= 400 ? object : object.status?.conditions?.find(({ type }) => type !== 'Approved');
    if (refusal !== undefined) throw unsigned(server, refusal.message ?? `it responded with ${status}`);
    return object.status?.certificate || null;
  };
  const read = async (): Promise<string | null> =>
    issued(await ask<CertificateSigningRequest>(server, `${path}/${created.object.metadata.name}`, options));
  const certificate = issued(created) ?? (await waitUntil(new Deadline(realTime, maxWaitMs), read));
  if (certificate !== null) return { certificate: Buffer.from(certificate, 'base64').toString(), key };
  throw unsigned(server, `no certificate within ${maxWaitMs / 1_000} s; the certificate controllers must be running`);
}

function unsigned(server: string, reason: string): ClusterOptionsError {
  return new ClusterOptionsError(`${server} does not sign the certificate of this machine: ${reason}`);
}
